/** Encodes requests. Every request has the xid 1, except where one is reserved. */

import {
  type Acl,
  CreateMode,
  JuteWriter,
  OPEN_ACL_UNSAFE,
  OpCode,
  writeCreateRequest,
  writeMultiEnd,
} from '@zabra/protocol';

export interface Op {
  readonly opcode: number;
  readonly xid?: number;
  write(w: JuteWriter): void;
}

type Field = string | number | boolean | Uint8Array | readonly string[];

const ZEROS = new Uint8Array(1 << 20);
/** The type of a multi's first result follows the header of the reply. */
const BODY_AT = 16;

/** A request whose body is these fields, in order. */
export function op(opcode: number, ...fields: readonly Field[]): Op {
  return { opcode, write: (w) => fields.forEach((field) => writeField(w, field)) };
}

function writeField(w: JuteWriter, field: Field): void {
  if (typeof field === 'string') w.string(field);
  else if (typeof field === 'number') w.int(field);
  else if (typeof field === 'boolean') w.bool(field);
  else if (field instanceof Uint8Array) w.bytes(field);
  else {
    w.int(field.length);
    for (const text of field) w.string(text);
  }
}

export function create(
  path: string,
  bytes = 0,
  flags: number = CreateMode.PERSISTENT,
  acl: readonly Acl[] = OPEN_ACL_UNSAFE,
): Op {
  const request = { path, data: ZEROS.subarray(0, bytes), acl, flags };
  return { opcode: OpCode.create, write: (w) => writeCreateRequest(w, request) };
}

export const remove = (path: string): Op => op(OpCode.delete, path, -1);

export function setData(path: string, bytes: number): Op {
  return op(OpCode.setData, path, ZEROS.subarray(0, bytes), -1);
}

/** Whether the reply at `at`, which is to a multi, reports a failure. */
export const isFailedMulti = (view: DataView, at: number) => view.getInt32(at + BODY_AT) === -1;

export function multi(ops: readonly Op[], opcode: number = OpCode.multi): Op {
  const write = (w: JuteWriter): void => {
    for (const one of ops) {
      op(0, one.opcode, false, -1).write(w);
      one.write(w);
    }
    writeMultiEnd(w);
  };
  return { opcode, write };
}

export function encode(ops: readonly Op[]): Uint8Array {
  const w = new JuteWriter();
  for (const { opcode, xid = 1, write } of ops) {
    const at = w.reserve(4);
    w.int(xid);
    w.int(opcode);
    write(w);
    w.patchInt(at, w.position - at - 4);
  }
  return w.toBytes();
}
