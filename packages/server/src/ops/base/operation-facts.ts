/**
 * Defines the metadata that every operation declares: its opcode, the permissions that it requires,
 * and its error codes. Tests verify this metadata, and docs/internals/protocol.md is generated from
 * it.
 */

import type { CONFIG_PATH, ErrorCode } from '@zabra/protocol';

/** Requires any of these `Perms` bits in the ACL of the named znode or of its parent. */
export interface Permission {
  readonly perms: number;
  readonly on: 'znode' | 'parent' | typeof CONFIG_PATH;
}

export interface OperationFacts {
  /** The `OpCode` used in requests and transactions. */
  readonly opcode: number;
  /** The required permission. `parts` means that each contained operation has its own. */
  readonly permission: Permission | 'parts' | null;
  /** The errors for a decodable request from a live session, in the order of the checks. */
  readonly errors: readonly ErrorCode[];
}
