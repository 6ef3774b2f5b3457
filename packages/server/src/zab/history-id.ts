/**
 * Creates history IDs, which distinguish unrelated transaction logs that use the same zxids. Zxids
 * can repeat because every new ensemble starts at epoch 1. An ensemble that was restored by `zabra
 * recover` may also reuse zxids. An ID of 0 means unknown.
 */

const SIDS = 256;
/** Added by a recovery that may have lost transactions. Times stay below it for five centuries. */
const RECOVERED = 2 ** 52;

export function newHistoryId(wallMs: number, sid: number): number {
  return wallMs * SIDS + (sid % SIDS);
}

/** Files without an id, such as Apache's, may hold what this history has lost. */
export function recoveredHistoryId(wallMs: number, sid: number): number {
  return RECOVERED + newHistoryId(wallMs, sid);
}

/** Returns the time of the lossy recovery that started this history, or null if there was none. */
export function recoveryTimeMs(id: number): number | null {
  return id < RECOVERED ? null : Math.floor((id - RECOVERED) / SIDS);
}
