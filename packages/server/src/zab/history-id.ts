/**
 * Creates history IDs. A history ID identifies an ensemble's sequence of transactions, so that
 * servers can tell unrelated transaction logs apart. Zxids are not enough for this purpose: every
 * new ensemble starts at epoch 1, and an ensemble restored by `zabra recover` may reuse zxids. The
 * ID 0 means that the history is unknown.
 */

const SIDS = 256;
/** Flags an ID from a possibly lossy recovery. Time-based IDs stay below it for five centuries. */
const RECOVERED = 2 ** 52;
/** The IDs of restored backups have no time. They take the values of the times before 1972. */
const FINGERPRINTS = 2 ** 43;

export function newHistoryId(wallMs: number, sid: number): number {
  return wallMs * SIDS + (sid % SIDS);
}

/** Flagged, because files without an ID, such as Apache's, may hold the lost transactions. */
export function recoveredHistoryId(wallMs: number, sid: number): number {
  return RECOVERED + newHistoryId(wallMs, sid);
}

/** Members that are restored separately, but to the same state, get the same ID (ADR 68). */
export function restoredHistoryId(fingerprint: number): number {
  return RECOVERED + (fingerprint % FINGERPRINTS);
}

export function isRestoredHistory(id: number): boolean {
  return id >= RECOVERED && id < RECOVERED + FINGERPRINTS;
}

/** Returns the time of the lossy recovery that started this history, or null if there was none. */
export function recoveryTimeMs(id: number): number | null {
  return id < RECOVERED ? null : Math.floor((id - RECOVERED) / SIDS);
}

/**
 * Whether the first history began with a recovery after the second one had begun. A restored backup
 * supersedes nothing: it takes effect only on a quorum of members.
 */
export function supersedes(id: number, otherId: number): boolean {
  return id >= RECOVERED + FINGERPRINTS && id % RECOVERED > otherId % RECOVERED;
}
