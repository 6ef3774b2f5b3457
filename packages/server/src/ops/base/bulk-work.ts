/**
 * BulkWork detects that a large operation, such as deleting many znodes, is about to block the
 * event loop. The server can then warn the other members, so that they do not consider it dead
 * (ADR 34). Operations declare their work in advance. One unit of work is the time to delete one
 * znode, a few microseconds.
 */

/** The amount of work that makes a turn long: some tens of milliseconds on an idle CPU. */
export const LONG_TURN_WORK = 10_000;
/** This many names are listed, znodes visited or watches removed in the time of one unit. */
const VISITS_PER_UNIT = 16;
/** This many bytes are copied, checksummed and sent in the time of one unit. */
const BYTES_PER_UNIT = 1024;
/** Transactions up to this size are not counted as bulk work. */
const ORDINARY_BYTES_MAX = 1 << 20;
/** The clock is read once for this many operations. */
const OPERATIONS_PER_CHECK = 8;

export class BulkWork {
  /** Called at most once per turn, in the middle of an operation. It must not access the state. */
  onLongTurn: () => void = () => undefined;
  /** Whether the turn has already run long. This catches work that was not declared. */
  isTurnSlow: () => boolean = () => false;
  #work = 0;
  #operationCount = 0;

  onTurn(): void {
    this.#work = 0;
    this.#operationCount = 0;
  }

  /** Call before each part of a multi; `beforeBytes` calls it for requests and transactions. */
  beforeOperation(): void {
    if (++this.#operationCount % OPERATIONS_PER_CHECK !== 0) return;
    if (this.#work < LONG_TURN_WORK && this.isTurnSlow()) this.beforeChanges(LONG_TURN_WORK);
  }

  beforeChanges(count: number): void {
    const before = this.#work;
    this.#work += count;
    if (before < LONG_TURN_WORK && this.#work >= LONG_TURN_WORK) this.onLongTurn();
  }

  beforeVisits(count: number): void {
    if (count >= VISITS_PER_UNIT) this.beforeChanges(Math.floor(count / VISITS_PER_UNIT));
  }

  /** Call before processing a request or transaction of this size. */
  beforeBytes(bytes: number): void {
    this.beforeOperation();
    if (bytes > ORDINARY_BYTES_MAX) this.beforeChanges(Math.floor(bytes / BYTES_PER_UNIT));
  }
}
