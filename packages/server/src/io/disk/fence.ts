/**
 * A Fence reports whether this process may still change a data directory. The process loses that
 * permission when it loses the directory's lock.
 */

export interface Fence {
  /** Null if changes are allowed. Else resolves once they are, or rejects if the lock is lost. */
  check(): Promise<void> | null;
}
