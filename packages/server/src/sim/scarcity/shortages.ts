/**
 * Checks guarantee 12 of docs/reference/guarantees.md: a write is refused only within a second
 * of a real shortage. The shortages are computed from the disks and the trees themselves, by the
 * table in the manual, and not from the servers' levels or reports.
 */

import { ErrorCode } from '@zabra/protocol';
import { SNAPSHOT_TEMPORARY } from '../../log/file-names.ts';
import { capacityOf } from '../../peer/overload/budget.ts';
import type { Peer } from '../../peer/peer.ts';
import { hasQuorumOfAll } from '../../zab/quorum-verifier.ts';
import { expectThat } from '../checkers/violation.ts';
import type { SimServer } from '../sim-server.ts';
import type { TimingEnsemble } from '../timing/timing-ensemble.ts';
import type { RequestObserver } from './raw-client.ts';
import { RESERVE_PART, type Resources } from './resources.ts';
import type { Scarcity } from './scarcity-plan.ts';

export const NO_NEEDLESS_REFUSAL = 'Nothing is refused without a shortage';
const GRACE_MS = 1000;
/** A write in flight may take this many times its size: in the log, in a snapshot, in blocks. */
const WEIGHT = 3;
const REQUEST_BYTES = 400;
/** For the writes of the pinned clients, which are not observed. */
const RESIDENT_BYTES = 8192;
/** What must be free, by the manual, before memory is no longer full. */
const MEMORY_MARGIN_PART = 1 / 64;
/** A voter that does not serve for this long is missing, and not just between two leaders. */
const ABSENT_MS = 300;
/** On a low disk, space that a purge has freed is known to the server within this time. */
const REPORT_MS = 100;
const SAMPLE_US = 50_000;

export class Shortages implements RequestObserver {
  readonly #fixture: TimingEnsemble;
  readonly #scarcity: Scarcity;
  readonly #resources: Resources;
  #inFlightBytes = RESIDENT_BYTES;
  /** When a voter last lacked memory, or a leader the space for a burst that it had to log. */
  #fatalMs = Number.NEGATIVE_INFINITY;
  /** By sid: when it last lacked disk space, was absent, and served. */
  readonly #fullMs = new Map<number, number>();
  readonly #absentMs = new Map<number, number>();
  readonly #servedMs = new Map<number, number>();
  readonly #lagging = new Set<number>();
  /** By sid, the recent readings of free space that no later one has undercut. */
  readonly #readings = new Map<number, { atMs: number; freeBytes: number }[]>();
  #leaderSids: readonly number[] = [];

  constructor(fixture: TimingEnsemble, scarcity: Scarcity, resources: Resources) {
    this.#fixture = fixture;
    this.#scarcity = scarcity;
    this.#resources = resources;
    this.#sampleRegularly();
  }

  #sampleRegularly(): void {
    this.#sample();
    this.#fixture.clock.after(SAMPLE_US, () => this.#sampleRegularly());
  }

  #sample(): void {
    const fixture = this.#fixture;
    const { nowMs, sids } = fixture;
    const statuses = sids.map((sid) => ({ sid, status: fixture.status(sid) }));
    for (const { sid, status } of statuses) {
      if (status?.serving === true) this.#servedMs.set(sid, nowMs);
      const isAway = nowMs - (this.#servedMs.get(sid) ?? 0) >= ABSENT_MS;
      if (status === null || isAway) this.#absentMs.set(sid, nowMs);
    }
    const zxid = Math.max(...statuses.map(({ status }) => status?.lastProcessedZxid ?? 0));
    for (const sid of this.#lagging) {
      this.#absentMs.set(sid, nowMs);
      if (fixture.status(sid)?.lastProcessedZxid === zxid) this.#lagging.delete(sid);
    }
    const leaders = statuses.filter(({ sid, status }) => status?.leaderSid === sid);
    this.#leaderSids = leaders.map(({ sid }) => sid);
  }

  /** A member that stops, or lags by more than the leader holds in memory, is in no quorum. */
  onEvent(sid: number, message: string): void {
    const lagging = /^Server (\d+) lags by/.exec(message)?.[1];
    if (lagging !== undefined) this.#lagging.add(Number(lagging));
    if (message === 'Stopping') this.#absentMs.set(sid, this.#fixture.nowMs);
  }

  onTurnEnd(server: SimServer<Peer>): void {
    const { nowMs, plan } = this.#fixture;
    const { sid, disk } = server;
    if (sid > plan.voterCount) return;
    const peer = server.machine as Peer;
    const { memoryBytes, ceilingBytes, diskBytes } = this.#scarcity;
    const pendingBytes = WEIGHT * this.#inFlightBytes;
    const capacityBytes = Math.min(capacityOf(memoryBytes), ceilingBytes[sid - 1] as number);
    const usableBytes = capacityBytes * (1 - MEMORY_MARGIN_PART);
    if (peer.storedBytes + pendingBytes >= usableBytes) this.#fatalMs = nowMs;
    const { snapshotBytes, deletionBytes } = peer.state.database;
    const reserveBytes = (diskBytes[sid - 1] as number) * RESERVE_PART;
    // A snapshot in progress is the one that space is kept for, if a purge can follow it.
    const draft = disk.file('snap', SNAPSHOT_TEMPORARY);
    const lastingBytes = draft !== null && plan.autopurgeIntervalMs === 0 ? snapshotBytes : 0;
    const nowBytes = this.#resources.freeBytesOf(server) + (draft?.usedBytes ?? 0) - lastingBytes;
    const freeBytes = this.#lowestOf(sid, nowBytes);
    if (freeBytes - pendingBytes >= snapshotBytes + deletionBytes + reserveBytes) return;
    this.#fullMs.set(sid, nowMs);
    const isBurst = this.#inFlightBytes > reserveBytes / 2;
    if (isBurst && this.#leaderSids.includes(sid)) this.#fatalMs = nowMs;
  }

  /** The lowest free space that the system may not have corrected in a report yet. */
  #lowestOf(sid: number, freeBytes: number): number {
    const { nowMs } = this.#fixture;
    const recent = (this.#readings.get(sid) ?? []).filter(
      (one) => one.atMs > nowMs - REPORT_MS && one.freeBytes < freeBytes,
    );
    this.#readings.set(sid, [...recent, { atMs: nowMs, freeBytes }]);
    return recent[0]?.freeBytes ?? freeBytes;
  }

  onRequest(bytes: number): (code: number) => void {
    const sinceMs = this.#fixture.nowMs - GRACE_MS;
    this.#inFlightBytes += bytes + REQUEST_BYTES;
    return (code) => {
      if (code === ErrorCode.SYSTEMERROR) this.#onRefused(sinceMs);
      this.#inFlightBytes -= bytes + REQUEST_BYTES;
    };
  }

  #onRefused(sinceMs: number): void {
    if (this.#fatalMs >= sinceMs) return;
    this.#sample();
    const { sids, verifier, plan } = this.#fixture;
    const was = (times: Map<number, number>, sid: number): boolean =>
      (times.get(sid) ?? Number.NEGATIVE_INFINITY) >= sinceMs;
    const full = sids.filter((sid) => was(this.#fullMs, sid));
    const isAble = (sid: number): boolean => !full.includes(sid) && !was(this.#absentMs, sid);
    const hasQuorum = plan.voterCount > 1 && hasQuorumOfAll([verifier], isAble);
    const describe = (): string => `the disks that lacked space were those of [${full}]`;
    expectThat(full.length > 0 && !hasQuorum, NO_NEEDLESS_REFUSAL, describe);
  }
}
