/**
 * PeerView: a read-only view of a server for four-letter words, metrics, the health port, tests and
 * the simulator's checkers.
 */

import { counterOf, int64Hex } from '@zabra/protocol';
import type { EnsembleConfig } from '../../zab/ensemble-config.ts';
import type { LearnerHandler } from '../../zab/leader/learner-handler.ts';
import type { ObserverMaster } from '../../zab/leader/observer-master.ts';
import type { PeerConfig } from '../api/peer-config.ts';
import type { PeerStatus, Role } from '../api/peer-status.ts';
import type { Clients } from '../clients/clients.ts';
import type { ServerContext } from '../context/server-context.ts';
import type { ServerStats } from '../context/server-stats.ts';
import type { EnsembleMember } from '../roles/ensemble-member.ts';
import type { AdminView } from './admin-commands.ts';
import { answerWord, TRACE_MASK_DEFAULT, type TraceMask } from './four-letter-words.ts';
import { IntegrityView } from './integrity.ts';
import { LimitMonitor } from './limit-monitor.ts';
import { ListView } from './list-view.ts';
import type { MetricView } from './metric-spec.ts';
import { type MetricRow, readMetrics } from './metrics.ts';
import { showsNamespaces } from './name-privacy.ts';
import { RecentTiming } from './recent-timing.ts';
import { ReportGuard } from './report-guard.ts';
import { type Standby, standbyOf } from './standby.ts';

/** A leader sends at least every half tick. A learner that misses four packets is out of sync. */
const IN_STEP_TICKS = 2;

const VOTER_POD_ID_MAX = 100;

export class PeerView implements AdminView, MetricView {
  readonly server: ServerContext;
  readonly #clients: Clients;
  readonly #member: EnsembleMember | null;
  readonly lists: ListView;
  readonly guard: ReportGuard;
  readonly integrity: IntegrityView;
  readonly limits: LimitMonitor;
  readonly timing: RecentTiming;
  readonly traceMask: TraceMask = { hi: 0, lo: TRACE_MASK_DEFAULT };
  #servingSinceMs = -1;

  constructor(server: ServerContext, clients: Clients, member: EnsembleMember | null) {
    this.server = server;
    this.#clients = clients;
    this.#member = member;
    this.lists = new ListView(server, clients);
    this.integrity = new IntegrityView(server);
    this.limits = new LimitMonitor(server);
    this.timing = new RecentTiming(
      server,
      () => this.observers?.handlers.values() ?? this.#learners,
    );
    this.guard = new ReportGuard(server);
  }

  answer(word: string, tail: Uint8Array): ReturnType<typeof answerWord> {
    return answerWord(word, this, tail);
  }

  yieldLead(): boolean {
    return this.#member?.yieldLead() ?? false;
  }

  requestLead(): boolean {
    return this.#member?.requestLead() ?? false;
  }

  status(): PeerStatus {
    const { config, storage, state, stats } = this.server;
    const recovered = stats.dbInitTimeMs.count > 0;
    const digest = state.digest();
    const member = this.#member;
    const members = member?.membership.committed.members ?? [];
    return {
      sid: config.sid,
      role: this.role,
      phase: this.server.loader.isLoading ? 'recovery' : (member?.phase ?? 'broadcast'),
      serving: this.serving,
      isInSync: this.serving && this.#isLeaderHeard,
      keepsClients: this.#clients.paused.isInTransfer,
      readOnly: this.isReadOnly,
      recovered,
      configVersion: member?.membership.committed.version ?? 0,
      ensemble: member?.membership.committed ?? null,
      hasHighestSid: members.every(({ sid, role }) => role !== 'participant' || sid <= config.sid),
      leaderSid: this.leaderSid,
      unreachable: member?.campaign.mesh.unreachable() ?? [],
      currentEpoch: recovered ? storage.currentEpoch : -1,
      acceptedEpoch: recovered ? storage.acceptedEpoch : -1,
      lastProcessedZxid: state.lastProcessedZxid,
      lastLoggedZxid: recovered ? storage.lastLoggedZxid : 0,
      syncedZxid: recovered ? storage.syncedZxid : 0,
      digest: int64Hex(digest.hi | 0, digest.lo | 0),
      digestMismatchCount: state.digestMismatchCount,
      damage: this.integrity.damage,
      divergence: this.integrity.divergence,
      connectionCount: this.connectionCount,
      sessionCount: this.globalSessionCount,
      localSessionCount: this.localSessionCount,
      outstandingRequestCount: stats.outstandingRequests,
    };
  }

  metrics(): MetricRow[] {
    const rows = readMetrics(this);
    if (showsNamespaces(this.server)) return rows;
    return rows.filter(({ name }) => !name.endsWith('_per_namespace'));
  }

  /** Once a turn. */
  tick(): void {
    this.limits.tick();
    this.timing.tick(this.serving);
    this.stats.activity.tick(this.server.nowMs());
    if (!this.serving && !this.isReadOnly) this.#servingSinceMs = -1;
    else if (this.#servingSinceMs < 0) this.#servingSinceMs = this.server.nowMs();
  }

  get role(): Role {
    return this.#member === null ? 'standalone' : this.#member.role;
  }

  get config(): PeerConfig {
    return this.server.config;
  }

  get stats(): ServerStats {
    return this.server.stats;
  }

  /** Whether the server serves both reads and writes. False in read-only mode, without a leader. */
  get serving(): boolean {
    const { order } = this.#clients;
    return (order !== null && !order.isReadOnly) || (this.#member?.serving ?? false);
  }

  get whyWaiting(): string | null {
    return this.#member?.whyWaiting ?? null;
  }

  get standby(): Standby | null {
    return this.#member === null ? null : standbyOf(this.#member, this.integrity);
  }

  get whyFull(): string | null {
    return this.server.storage.space.whyFull;
  }

  get #isLeaderHeard(): boolean {
    const silentMs = this.#member?.leaderSilentMs ?? 0;
    return silentMs <= IN_STEP_TICKS * this.config.tickTimeMs;
  }

  get isReadOnly(): boolean {
    return this.#clients.order?.isReadOnly ?? false;
  }

  get mode(): string {
    return this.isReadOnly ? 'read-only' : this.role;
  }

  /** False in read-only mode, as in Apache. */
  get isEnsemble(): boolean {
    return this.#member !== null && !this.isReadOnly;
  }

  get peerState(): string | null {
    const member = this.#member;
    if (member === null || this.isReadOnly) return null;
    const state = PEER_STATES[member.role] ?? member.role;
    const parts = [state];
    if (member.phase !== 'election') parts.push(member.phase);
    const isSynchronising = member.phase === 'synchronization' && member.syncKind !== '';
    if (isSynchronising) parts.push(member.syncKind.toLowerCase());
    return parts.join(' - ');
  }

  get observerMasterSid(): number | null {
    const member = this.#member;
    if (member === null || this.isReadOnly || !member.membership.isObserver) return null;
    return member.learning?.masterSid ?? -1;
  }

  get servesObservers(): boolean {
    return this.role === 'leader' || this.observers !== null;
  }

  get zxid(): number {
    return this.server.state.lastProcessedZxid;
  }

  /** Apache counts the root twice: its map has it under two names. */
  get znodeCount(): number {
    return this.server.state.database.tree.nodes.count + 1;
  }

  get watchCount(): number {
    const { watches } = this.server.state.database;
    return watches.dataWatchCount + watches.childWatchCount;
  }

  /** As Apache counts: the root's path is "/" there and empty here. */
  get approximateDataBytes(): number {
    return this.server.state.database.tree.nodes.contentBytes + 1;
  }

  get globalSessionCount(): number {
    return this.server.state.database.sessions.size;
  }

  get localSessionCount(): number {
    return this.#clients.locals.count;
  }

  get connectionCount(): number {
    return this.#clients.connectionCount;
  }

  get movableCount(): number {
    return this.#clients.proxied.movableCount;
  }

  get uptimeMs(): number {
    return this.#servingSinceMs < 0 ? 0 : this.server.nowMs() - this.#servingSinceMs;
  }

  get quorumSize(): number {
    return this.#member?.membership.voters.length ?? 1;
  }

  get learnerCount(): number {
    return this.#member?.leading?.leader.handlers.size ?? 0;
  }

  get syncedFollowerCount(): number {
    return this.#countSynced(({ isObserver, sid }) => !isObserver && this.#isVoter(sid));
  }

  get syncedObserverCount(): number {
    const { observers } = this;
    if (observers !== null) return observers.syncedCount;
    return this.#countSynced(({ isObserver }) => isObserver);
  }

  get syncedNonVotingCount(): number {
    return this.#countSynced(({ isObserver, sid }) => !isObserver && !this.#isVoter(sid));
  }

  /** Counts synced non-voting followers, except recorders and observer pods (higher ids). */
  get unjoinedCount(): number {
    const isUnjoined = (sid: number): boolean => sid <= VOTER_POD_ID_MAX && !this.#isVoter(sid);
    return this.#countSynced(({ isObserver, sid }) => !isObserver && isUnjoined(sid));
  }

  get unlistedSids(): number[] {
    const sids = new Set([...this.#learners, ...this.observerHandlers()].map(({ sid }) => sid));
    for (const { sid } of this.ensemble?.members ?? []) sids.delete(sid);
    return [...sids];
  }

  get packetsToLearners(): ReadonlyMap<string, number> {
    return new Map(this.#learners.map(({ sid, traffic }) => [String(sid), traffic.sent]));
  }

  get pendingSyncCount(): number {
    return this.#member?.leading?.leader.broadcast?.syncCount ?? 0;
  }

  get epoch(): number {
    return this.#member?.leading?.leader.epoch ?? this.server.storage.currentEpoch;
  }

  get replicationBytes(): number {
    const { committedLog, storage } = this.server;
    const role = this.#member?.leading?.leader ?? this.#member?.learning?.observers?.master;
    const queued = [...(role?.handlers.values() ?? [])].map(({ queuedBytes }) => queuedBytes);
    const backlog = (
      this.#member?.leading?.leader.broadcast ?? this.#member?.learning?.observers?.master
    )?.backlog;
    // Both hold the newest commits, in the same memory.
    const recentBytes = Math.max(committedLog.bytesFrom(0), backlog?.committedBytes ?? 0);
    return queued.reduce((sum, bytes) => sum + bytes, recentBytes + storage.unsyncedBytes);
  }

  get overload(): ServerContext['overload'] {
    return this.server.overload;
  }

  get zxidsLeft(): number {
    return this.config.zxidsPerEpoch - counterOf(this.zxid);
  }

  get dropProbability(): number {
    return this.#clients.dropProbability;
  }

  directoryBytes(directory: 'snap' | 'log'): number {
    const { reader } = this.server;
    let total = 0;
    for (const name of reader.list(directory)) {
      total += Math.max(0, reader.sizeBytes(directory, name));
    }
    return total;
  }

  get ensemble(): EnsembleConfig | null {
    return this.#member?.membership.committed ?? null;
  }

  get leaderSid(): number {
    return this.#member?.leaderSid ?? this.config.sid;
  }

  get phase(): string {
    return this.#member?.phase ?? '';
  }

  get snapshotZxid(): number {
    return this.server.storage.snapshotZxid;
  }

  *observerHandlers(): Generator<LearnerHandler> {
    const { observers } = this;
    const handlers = observers?.handlers ?? this.#member?.leading?.leader.handlers;
    for (const handler of handlers?.values() ?? []) {
      if (handler.isObserver && handler.state === 'broadcast') yield handler;
    }
  }

  /** Null unless this follower serves observers. */
  get observers(): ObserverMaster | null {
    return this.#member?.learning?.observers?.master ?? null;
  }

  #isVoter(sid: number): boolean {
    return this.#member?.membership.voters.includes(sid) ?? false;
  }

  #countSynced(counts: (learner: LearnerHandler) => boolean): number {
    return this.#learners.filter((one) => one.state === 'broadcast' && counts(one)).length;
  }

  get #learners(): LearnerHandler[] {
    return [...(this.#member?.leading?.leader.handlers.values() ?? [])];
  }

  get clientPort(): number {
    return this.#clients.listener.address.port;
  }

  get ensembleText(): string | null {
    return this.#member?.membership.committedText ?? null;
  }

  get electionPort(): number {
    return this.#member?.campaign.electionAddresses[0]?.port ?? -1;
  }

  get quorumPort(): number {
    return this.#member?.membership.own?.addresses[0]?.quorumPort ?? -1;
  }

  get peerType(): number {
    return this.#member?.membership.isObserver === true ? 1 : 0;
  }
}

const PEER_STATES: Readonly<Record<string, string>> = {
  looking: 'looking',
  leader: 'leading',
  follower: 'following',
  observer: 'observing',
};
