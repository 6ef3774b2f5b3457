/**
 * SubTransactions: encodes the sub-transactions of a multi for the transaction log
 * (storage-and-config.md 3.5). It writes their count, followed by the type, length and body of
 * each. One operation, such as a recursive delete, may produce several sub-transactions.
 */

import { JuteWriter, OpCode } from '@zabra/protocol';

/** The size of a part's head: its type and the length of its body. */
export const SUB_HEAD_BYTES = 8;

export class SubTransactions {
  #w = new JuteWriter(8);
  #countOffset = 0;
  #headOffset = 0;
  /** The number of completed parts. */
  count = 0;

  begin(w: JuteWriter): void {
    this.#w = w;
    this.#countOffset = w.reserve(4);
    this.count = 0;
  }

  /** Starts a part, whose body is written next. */
  open(): void {
    this.#headOffset = this.#w.reserve(SUB_HEAD_BYTES);
  }

  close(type: number): void {
    const w = this.#w;
    // Old Java servers drop a multi that contains create2.
    w.patchInt(this.#headOffset, type === OpCode.create2 ? OpCode.create : type);
    w.patchInt(this.#headOffset + 4, w.position - this.#headOffset - SUB_HEAD_BYTES);
    this.count++;
  }

  error(code: number): void {
    this.open();
    this.#w.int(code);
    this.close(OpCode.error);
  }

  /** Rolls back to an earlier position, discarding any open part. */
  reset(position: number, count: number): void {
    this.#w.reset(position);
    this.count = count;
  }

  /** Discards all parts. */
  clear(): void {
    this.reset(this.#countOffset + 4, 0);
  }

  end(): void {
    this.#w.patchInt(this.#countOffset, this.count);
  }
}
