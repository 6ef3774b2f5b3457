/** Builds the requests that the clients of a scarcity run send. */

import {
  CreateMode,
  OPEN_ACL_UNSAFE,
  OpCode,
  writeCreateRequest,
  writeSetACLRequest,
  writeStringVector,
} from '@zabra/protocol';
import type { Message } from './raw-client.ts';

/** The parent of everything that fills the server, and a znode as large as a request allows. */
export const HEAP = '/heap';
export const LARGE = '/large';

export function create(
  path: string,
  bytes: number,
  flags: number = CreateMode.PERSISTENT,
): Message {
  const request = { path, data: new Uint8Array(bytes), acl: OPEN_ACL_UNSAFE, flags };
  return [OpCode.create, (w) => writeCreateRequest(w, request)];
}

export function setData(path: string, bytes: number): Message {
  return [OpCode.setData, (w) => [w.string(path), w.bytes(new Uint8Array(bytes)), w.int(-1)]];
}

/** Leaves the znode open to all. */
export function setAcl(path: string, bytes: number): Message {
  const acl = [...OPEN_ACL_UNSAFE, { perms: 1, scheme: 'digest', id: 'user:'.padEnd(bytes, 'p') }];
  return [OpCode.setACL, (w) => writeSetACLRequest(w, { path, acl, version: -1 })];
}

export function erase(path: string, version = -1): Message {
  return [OpCode.delete, (w) => [w.string(path), w.int(version)]];
}

export function read(opcode: number, path: string, watches = false): Message {
  return [opcode, (w) => [w.string(path), w.bool(watches)]];
}

export function several(opcode: number, parts: readonly Message[]): Message {
  return [
    opcode,
    (w) => {
      for (const [type, write] of parts) void [w.int(type), w.bool(false), w.int(-1), write(w)];
      void [w.int(-1), w.bool(true), w.int(-1)];
    },
  ];
}

export function watchTree(path: string): Message {
  return [OpCode.addWatch, (w) => [w.string(path), w.int(1)]];
}

export function setWatches(paths: readonly string[]): Message {
  return [
    OpCode.setWatches,
    (w) => {
      w.zxid(0);
      for (const list of [[], paths, []]) writeStringVector(w, list);
    },
  ];
}
