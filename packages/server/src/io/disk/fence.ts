/** The permission to change a data directory, which a process loses with its lock. */

export interface Fence {
  /** Null while changes are allowed. Otherwise resolves when they are; rejects if it is lost. */
  check(): Promise<void> | null;
}
