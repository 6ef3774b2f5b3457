/**
 * Leading: the surroundings of one reign: it gives the leader its disk, its state and its learners'
 * links, and turns requests of learners into proposals by the order of writes that the reign has.
 */

import { assert, ErrorCode, makeZxid } from '@zabra/protocol';
import type { EnsembleConfig } from '../../zab/ensemble-config.ts';
import type { Hearing } from '../../zab/hearing.ts';
import { Leader } from '../../zab/leader/leader.ts';
import { hasSyncedQuorum } from '../../zab/leader/learner-liveness.ts';
import type { ForwardedRequest } from '../../zab/packet.ts';
import type { Proposal } from '../../zab/proposal.ts';
import type { QuorumVerifier } from '../../zab/quorum-verifier.ts';
import type {
  HistoryStream,
  LeaderHost,
  LearnerOwner,
  SnapshotStream,
  SyncKind,
} from '../../zab/zab-host.ts';
import { QuorumRoom } from '../headroom/quorum-room.ts';
import type { Campaign } from '../member/campaign.ts';
import type { MemberContext } from '../member/member-context.ts';
import { judgeReconfig, type ReconfigContext } from '../member/reconfig-judge.ts';
import { RoleHost } from '../member/role-host.ts';
import { LeaderSequencer } from './leader-sequencer.ts';

export class Leading extends RoleHost implements LeaderHost {
  /** 0 while nobody can give it one. */
  readonly historyId: number;
  readonly leader: Leader;
  /** Null until a quorum follows. */
  order: LeaderSequencer | null = null;
  /** The highest epoch that a member which cannot follow us has promised; 0: there is none. */
  outgrownByEpoch = 0;
  /** Where our log stood on disk when it last came forward, and when that was. */
  #syncedZxid: number;
  #syncedAtMs: number;
  readonly #room = new QuorumRoom(this.server.room, this);

  constructor(parts: MemberContext, campaign: Campaign, onLeft: (reason: string) => void) {
    super(parts, campaign, onLeft, parts.membership.sid);
    this.historyId = campaign.mayNameHistory ? this.server.historyId() : this.storage.historyId;
    this.#syncedZxid = this.storage.syncedZxid;
    this.#syncedAtMs = this.nowMs();
    this.leader = new Leader(this);
  }

  get ensemble(): EnsembleConfig {
    return this.parts.ensemble;
  }

  get verifiers(): readonly QuorumVerifier[] {
    return this.parts.verifiers;
  }

  get ensembleText(): string {
    const { membership } = this.parts;
    return this.leader.established ? membership.committedText : membership.lastSeenText;
  }

  get historyVerifier(): QuorumVerifier | null {
    const { state, disk } = this.server;
    const voters = disk.origin.voters ?? [];
    const isWritten = state.database.tree.writtenSince(disk.lastLoggedZxid) > 0;
    return isWritten && voters.length > 1 ? this.parts.membership.verifierOf(voters) : null;
  }

  isWithoutHistory(sid: number): boolean {
    return this.campaign.histories.isWithout(sid, this.historyId);
  }

  claimedEpochOf(sid: number): number {
    return this.campaign.claimedEpochs.of(sid);
  }

  onDisputed(isDisputed: boolean): void {
    // Followers that agree with us make a quorum, so we may serve.
    this.server.state.agreement.isDisputed = isDisputed && !this.leader.established;
  }

  onOutgrown(acceptedEpoch: number): void {
    this.outgrownByEpoch = Math.max(this.outgrownByEpoch, acceptedEpoch);
  }

  openSnapshot(): SnapshotStream {
    return this.server.state.openStream();
  }

  openHistory(afterZxid: number, untilZxid: number): HistoryStream | null {
    return this.server.disk.openHistory(afterZxid, untilZxid);
  }

  onEstablished(epoch: number): void {
    const { state, disk, config } = this.server;
    const { clients } = this.parts;
    state.lastProcessedZxid = makeZxid(epoch, 0);
    state.agreement.onConfirmed(state.digest());
    state.agreement.dependentEpoch = epoch;
    this.campaign.onEpochEstablished(epoch);
    this.parts.reconfiguration.show();
    state.onLeader(true);
    const { broadcast } = this.leader;
    assert(broadcast !== null, 'A leader that is established proposes');
    this.order = new LeaderSequencer(this.server, clients.orderClient, broadcast);
    this.commits = this.order;
    state.database.reconfigJudge = (request, zxid) => {
      const verdict = judgeReconfig(request, zxid, this.#context);
      if (verdict.code === ErrorCode.OK) return verdict;
      this.log('warn', 'PrepRequestProcessor', `Refusing a reconfiguration: ${verdict.text}`);
      return verdict;
    };
    if (config.leaderServes) this.serveClients(this.order, epoch);
    else this.closeKept('a leader serves no clients here');
    this.log(
      'info',
      'Leader',
      `Leading epoch ${epoch} from zxid ${disk.lastLoggedZxid.toString(16)}`,
    );
    this.order.closeDeadOwners();
  }

  onDraining(isDraining: boolean): void {
    const { kept } = this.parts.clients;
    this.order?.pause(isDraining);
    if (isDraining) kept.begin();
    else kept.goOn();
  }

  onRetiring(): void {
    this.order?.end();
  }

  /** While nobody is served: of an earlier reign, and it may be what a client waits for. */
  override onCommitted(proposal: Proposal): void {
    this.closeKept('transactions of the last reign were not committed yet');
    super.onCommitted(proposal);
  }

  /** What is logged and not committed, oldest first. */
  unapplied(): Iterable<Proposal> {
    return this.leader.broadcast?.outstanding() ?? [];
  }

  onLearnerRequest(learner: LearnerOwner, request: ForwardedRequest): void {
    this.order?.onForwarded(learner, request);
  }

  /**
   * Answered behind the commits of all that the session has asked for elsewhere: a learner knows
   * its requests by session and xid, and a client may begin its xids anew when it moves.
   */
  onRevalidate(
    learner: LearnerOwner,
    sessionHi: number,
    sessionLo: number,
    timeoutMs: number,
    answer: (valid: boolean) => void,
  ): void {
    this.server.stats.revalidateCount++;
    const { hearing } = learner;
    const isClaimed = this.order?.claim(learner, sessionHi, sessionLo, timeoutMs, hearing) ?? false;
    this.leader.sync(() => {
      // A local session that became global just now is known by this time.
      answer(isClaimed && this.server.state.database.sessions.has(sessionHi, sessionLo));
    });
  }

  onKeptSession(
    learner: LearnerOwner,
    sessionHi: number,
    sessionLo: number,
    answer: (isItsOwn: boolean) => void,
  ): void {
    answer(this.order?.isKeptBy(learner, sessionHi, sessionLo) ?? false);
  }

  onTouch(sessionHi: number, sessionLo: number, timeoutMs: number, hearing: Hearing): void {
    this.order?.onTouched(sessionHi, sessionLo, timeoutMs, hearing);
  }

  onSynchronise(kind: SyncKind, isFromLog: boolean): void {
    const others = [...this.leader.handlers.values()].filter(({ state }) => state === 'sync');
    this.server.stats.onSynchronise(kind, isFromLog, Math.max(1, others.length));
  }

  onAcked(sid: number, waitedMs: number): void {
    this.server.stats.onAcked(sid, waitedMs);
  }

  onLearnerGone(_learner: LearnerOwner): void {
    // Its sessions keep their clocks: they move to another member or expire.
  }

  get #context(): ReconfigContext {
    const { standaloneEnabled, multiAddressEnabled, isSecureOnly } = this.server.config;
    const { membership } = this.parts;
    return {
      membership,
      standaloneEnabled,
      multiAddressEnabled,
      isSecureOnly,
      hasSyncedQuorum: (verifier) =>
        hasSyncedQuorum(this.sid, this.leader.handlers.values(), verifier, membership.committed),
    };
  }

  /** The reign is over: whatever still comes in this turn is ordered by nobody. */
  end(): void {
    this.server.state.database.reconfigJudge = null;
    this.order?.end();
    this.order = null;
    this.commits = this;
  }

  tick(): void {
    this.leader.tick();
    if (this.order !== null) this.#room.tick(this.leader.handlers);
    this.order?.tick();
    this.#watchDisk();
  }

  /**
   * Followers make a quorum without us, so commits would go on while our own disk stands still, and
   * our memory would run ahead of it without bound: whoever has a disk that works is to lead.
   */
  #watchDisk(): void {
    const { disk } = this.server;
    const { syncLimitTicks, tickTimeMs } = this.limits;
    const now = this.nowMs();
    if (disk.unsyncedBytes === 0 || disk.syncedZxid !== this.#syncedZxid) {
      this.#syncedZxid = disk.syncedZxid;
      this.#syncedAtMs = now;
      return;
    }
    const stuckMs = now - this.#syncedAtMs;
    if (stuckMs > syncLimitTicks * tickTimeMs)
      this.leave(`our disk is stuck for ${stuckMs} ms (syncLimit)`);
  }
}
