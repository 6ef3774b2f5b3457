/** The interface through which a long export or copy reports its progress and is cancelled. */

export interface WorkProgress {
  /** Cancels the work. The abort reason is the error to report. */
  readonly signal: AbortSignal;
  /** Counts one znode with this much data. Throws once the work is cancelled. */
  onZnode(bytes: number): void;
  /** Reports work other than a znode. Throws once the work is cancelled. */
  onWork(text: () => string): void;
}
