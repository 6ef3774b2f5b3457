/**
 * ApplyResult: the outcome of one transaction, used to build its reply. One object is reused. A
 * reply must be written before the next transaction is applied, because the stat of a single
 * operation is read from the tree at that time. The stats of a multi are captured after each of its
 * operations, as the protocol requires, and stored here.
 */

import { ErrorCode, JuteWriter, OpCode } from '@zabra/protocol';

/** One operation of a multi. */
export interface SubResult {
  /** Type as logged; `error` in a multi that failed. */
  readonly type: number;
  readonly code: number;
  readonly path: string;
  /** Offset of its Stat in `stats`, -1 when it has none. */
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
  /** OK, or why it had no effect; of a multi the first that is not OK. */
  code: number = ErrorCode.OK;
  /**
   * True of a transaction that nobody could have written: its bytes end too soon or its type does
   * not exist. It changed nothing and does not count as processed; a log or a leader that has it is
   * damaged.
   */
  isMalformed = false;
  /** What was created, changed or deleted; empty when there is no such thing. */
  path = '';
  /** Of createSession. */
  timeoutMs = 0;
  /** Of multi; empty otherwise. */
  readonly subResults: SubResult[] = [];
  readonly stats = new JuteWriter(256);

  /** Forgets everything but the header, which the caller is about to fill. */
  reset(): void {
    this.code = ErrorCode.OK;
    this.isMalformed = false;
    this.path = '';
    this.timeoutMs = 0;
    if (this.subResults.length > 0) this.subResults.length = 0;
    this.stats.reset();
  }
}
