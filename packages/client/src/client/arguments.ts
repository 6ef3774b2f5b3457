/**
 * Validates paths, options, ACLs and data before the client sends a request. Without these checks,
 * the server would either reject an invalid argument with a less helpful error or misinterpret it.
 * The rules for each client method are in `call-rules.ts`. See client-protocol.md 7.2, 8.1 and 18.
 */

import { type Acl, CreateMode as Flags, OpCode, utf8Encode, validatePath } from '@zabra/protocol';
import { type ConnectTarget, parseConnectString } from '../session/connect-string.ts';
import { convert, DATA, OPTIONS, type Rule, TEXT } from '../session/value-rules.ts';
import { ACL, OPTION_RULES } from './call-rules.ts';
import type { CreateMode, Data, ReconfigOptions } from './client-options.ts';
import { misuse, refusal } from './errors.ts';

export type CreateOp =
  | typeof OpCode.create
  | typeof OpCode.create2
  | typeof OpCode.createContainer
  | typeof OpCode.createTTL;

/** The wire representation of a create mode. */
export interface CreateFlags {
  readonly op: CreateOp;
  readonly flags: number;
  /** -1 for none. */
  readonly ttlMs: number;
}

/** @throws BADARGUMENTS unless `fault` is empty */
export function check(op: string, path: string | null, fault: string): void {
  if (fault !== '') throw refusal('BADARGUMENTS', op, path, fault);
}

/** Returns the converted options, for an operation that has no znode path. */
export function checkOptions<Options>(
  op: keyof typeof OPTION_RULES,
  path: string | null,
  given: Options,
): Options {
  return checked(op, path, OPTION_RULES[op], given, OPTIONS);
}

/** Returns the options, converted. */
export function checkCall<Options>(
  op: keyof typeof OPTION_RULES,
  path: string,
  given: Options,
): Options {
  checkPath(op, path);
  return checkOptions(op, path, given);
}

/** Returns the value, converted. @throws BADARGUMENTS */
export function checked<Value>(
  op: string,
  path: string | null,
  rule: Rule,
  given: Value,
  name: string,
): Value {
  const value = convert(rule, given);
  check(op, path, rule(value, name));
  return value;
}

export function checkPath(op: string, path: string): void {
  checkText(op, path, 'path');
  check(op, path, validatePath(path) ?? '');
}

/** Validates the path of a create. A sequential path is checked as if it had its suffix. */
export function checkNewPath(op: string, path: string, mode: CreateMode): void {
  check(op, path, validatePath(mode.sequential === true ? `${path}1` : path) ?? '');
}

export function checkText(op: string, text: unknown, name: string): void {
  const fault = TEXT(text, name);
  if (fault !== '') throw misuse(op, fault);
}

/** Parses a connect string. */
export function connectTarget(op: string, servers: string): ConnectTarget {
  checkText(op, servers, 'servers');
  const target = parseConnectString(servers);
  if (typeof target === 'string') throw refusal('BADARGUMENTS', op, servers, target);
  return target;
}

/** Validates an ACL that is passed as an argument rather than as an option. */
export function checkGivenAcl(op: string, path: string, given: readonly Acl[]): readonly Acl[] {
  const acl = checked(op, path, ACL, given, 'acl');
  checkAcl(op, path, acl);
  return acl;
}

export function checkAcl(op: string, path: string, acl: readonly Acl[]): void {
  if (acl.length === 0) throw refusal('INVALIDACL', op, path, 'the ACL is empty');
}

export function dataBytes(op: string, path: string, data: Data): Uint8Array | null {
  check(op, path, DATA(data, 'the data'));
  return typeof data === 'string' ? utf8Encode(data) : data;
}

/** Null for a list that was not given, which differs from an empty one. */
export function listText(list: ReconfigOptions['leaving']): string | null {
  if (list === undefined) return null;
  return typeof list === 'string' ? list : list.join(',');
}

/** `plainOp` is the opcode for modes that do not require a specific one. */
export function createFlags(path: string, mode: CreateMode, plainOp: CreateOp): CreateFlags {
  const { ephemeral = false, sequential = false, container = false, ttlMs } = mode;
  if (container) {
    const isPlain = !ephemeral && !sequential && ttlMs === undefined;
    const rule = 'a container cannot be ephemeral or sequential or have a time to live';
    check('create', path, isPlain ? '' : rule);
    return { op: OpCode.createContainer, flags: Flags.CONTAINER, ttlMs: -1 };
  }
  if (ttlMs !== undefined) {
    check('create', path, ephemeral ? 'an ephemeral znode cannot have a TTL' : '');
    const flags = sequential ? Flags.PERSISTENT_SEQUENTIAL_WITH_TTL : Flags.PERSISTENT_WITH_TTL;
    return { op: OpCode.createTTL, flags, ttlMs };
  }
  const plain = sequential ? Flags.PERSISTENT_SEQUENTIAL : Flags.PERSISTENT;
  return { op: plainOp, flags: ephemeral ? plain | Flags.EPHEMERAL : plain, ttlMs: -1 };
}
