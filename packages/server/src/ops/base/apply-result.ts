/**
 * Holds the result of the most recently applied transaction, from which the server builds the reply
 * to the client. The reply must be built before the next transaction is applied, because this
 * object is reused, and because the reply's Stat is read from the live tree. (For a multi, the Stat
 * after each operation is saved here instead.)
 */

import { ErrorCode, JuteWriter, OpCode } from '@zabra/protocol';

/** One operation of a multi. */
export interface SubResult {
  /** Type as logged; `error` in a multi that failed. */
  readonly type: number;
  readonly code: number;
  readonly path: string;
  /** The offset of its Stat in `stats`, or -1 if it has none. */
  readonly statOffset: number;
}

export class ApplyResult {
  sessionHi = 0;
  sessionLo = 0;
  cxid = 0;
  zxid = 0;
  timeMs = 0;
  /** Type of the transaction: one of `OpCode`; `error` for a write that was refused. */
  type: number = OpCode.error;
  /** OK, or why the transaction had no effect. For a multi, the first error. */
  code: number = ErrorCode.OK;
  /**
   * True if the transaction is truncated or has an unknown type. It then changes nothing and does
   * not count as processed, and the log or leader that it came from is damaged.
   */
  isMalformed = false;
  /** The path that was created, changed or deleted, or empty. */
  path = '';
  /** The session timeout of a createSession. */
  timeoutMs = 0;
  /** The results of a multi's operations; empty for other transactions. */
  readonly subResults: SubResult[] = [];
  readonly stats = new JuteWriter(256);

  /** Clears everything except the header, which the caller fills next. */
  reset(): void {
    this.code = ErrorCode.OK;
    this.isMalformed = false;
    this.path = '';
    this.timeoutMs = 0;
    if (this.subResults.length > 0) this.subResults.length = 0;
    this.stats.reset();
  }
}
