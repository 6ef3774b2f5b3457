/**
 * The metadata that every operation declares: its opcode, the permissions that it requires, and its
 * error codes. Tests verify it, and docs/protocol.md is generated from it.
 */

import type { CONFIG_PATH, ErrorCode } from '@zabra/protocol';

/** Any of these bits of `Perms`, by the ACL of that znode: the one named, or its parent. */
export interface Permission {
  readonly perms: number;
  readonly on: 'znode' | 'parent' | typeof CONFIG_PATH;
}

export interface OperationFacts {
  /** As requests and transactions name it: one of `OpCode`. */
  readonly opcode: number;
  /** What the requester must be permitted; `parts`: what each operation inside of it asks for. */
  readonly permission: Permission | 'parts' | null;
  /** The errors for a decodable request from a live session, in the order of the checks. */
  readonly errors: readonly ErrorCode[];
}
