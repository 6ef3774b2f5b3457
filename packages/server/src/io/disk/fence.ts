/**
 * A Fence reports whether this process may still change a data directory. The process loses that
 * permission when it loses the directory's lock.
 */

export interface Fence {
  /** Null while changes are allowed. Otherwise resolves when they are; rejects if it is lost. */
  check(): Promise<void> | null;
}
