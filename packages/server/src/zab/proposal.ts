/**
 * Defines a proposal: a transaction that the leader has sent to its followers for acknowledgement.
 * The bytes of `buffer` from `start` to `end` (exclusive) hold the transaction's header, body and
 * digest, and are never modified.
 */
export interface Proposal {
  readonly zxid: number;
  readonly buffer: Uint8Array;
  readonly start: number;
  readonly end: number;
}
