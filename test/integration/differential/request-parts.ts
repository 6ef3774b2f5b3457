/**
 * Accessors for a program's request: its operations (several for a multi), and their paths, ACLs
 * and flags.
 */

import { OpCode } from '@zabra/protocol';
import type { AclEntry, Field, Request } from './program.ts';

export interface Part {
  readonly opcode: number;
  readonly fields: readonly Field[];
}

const HEADER_FIELDS = 3;
const CREATES: ReadonlySet<number> = new Set([
  OpCode.create,
  OpCode.create2,
  OpCode.createContainer,
  OpCode.createTTL,
]);
const WRITES: ReadonlySet<number> = new Set([
  ...CREATES,
  OpCode.delete,
  OpCode.setData,
  OpCode.setACL,
  OpCode.multi,
  OpCode.reconfig,
]);

export function isCreate(opcode: number): boolean {
  return CREATES.has(opcode);
}

export function isWrite(opcode: number): boolean {
  return WRITES.has(opcode);
}

/** Whether Apache replies from its reader thread, so that the reply may overtake earlier ones. */
export function mayOvertake(opcode: number): boolean {
  return opcode === OpCode.auth || opcode === OpCode.sasl;
}

/** The operations of a multi without its terminator, or else the request itself. */
export function partsOf(request: Request): readonly Part[] {
  const { opcode, fields } = request;
  if (opcode !== OpCode.multi && opcode !== OpCode.multiRead) return [request];
  const parts: Part[] = [];
  let start = 0;
  while (start < fields.length) {
    let end = start + HEADER_FIELDS;
    while (end < fields.length && !isHeader(fields, end)) end++;
    const type = fields[start];
    const done = fields[start + 1];
    if (type?.t === 'int' && done?.t === 'bool' && !done.v) {
      parts.push({ opcode: type.v, fields: fields.slice(start + HEADER_FIELDS, end) });
    }
    start = end;
  }
  return parts;
}

/** Returns the part's path, or null if the path is null or absent. */
export function pathOf({ fields }: Part): string | null {
  const [first] = fields;
  return first?.t === 'path' ? first.v : null;
}

export function aclOf({ fields }: Part): readonly AclEntry[] | null {
  const field = fields.find(({ t }) => t === 'acl');
  return field?.t === 'acl' ? field.v : null;
}

/** Returns the flags of a create, or -1 for any other operation. */
export function flagsOf({ opcode, fields }: Part): number {
  const flags = fields[3];
  return isCreate(opcode) && flags?.t === 'int' ? flags.v : -1;
}

/** Returns all paths in a request, including those in lists. */
export function pathsOf(request: Request): readonly string[] {
  return request.fields.flatMap((field) => {
    if (field.t === 'path') return field.v === null ? [] : [field.v];
    return field.t === 'paths' ? (field.v ?? []) : [];
  });
}

/** All entries of all ACLs of a request. */
export function aclEntriesOf(request: Request): readonly AclEntry[] {
  return partsOf(request).flatMap((part) => aclOf(part) ?? []);
}

/** Whether the encoded request may fail to parse. */
export function isDamaged({ cut, fields }: Request): boolean {
  return cut > 0 || fields.some(({ t }) => t === 'hex');
}

export function hasNullPath(request: Request): boolean {
  return request.fields.some(({ t, v }) => t === 'path' && v === null);
}

function isHeader(fields: readonly Field[], index: number): boolean {
  const kinds = fields.slice(index, index + HEADER_FIELDS).map(({ t }) => t);
  return kinds.join() === 'int,bool,int';
}
