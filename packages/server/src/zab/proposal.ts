/**
 * Defines a proposal, which is a transaction in flight. `buffer[start, end)` holds the
 * transaction's header, body and digest, and is never modified.
 */
export interface Proposal {
  readonly zxid: number;
  readonly buffer: Uint8Array;
  readonly start: number;
  readonly end: number;
}
