/**
 * Connects fast leader election to the rest of the server. It builds this server's vote from its
 * stored epoch and last zxid, exchanges votes with the other members, and reports the elected
 * leader. It also starts and stops read-only mode during the election.
 */

import {
  assert,
  formatHostPort,
  type HostPort,
  type Notification,
  ServerState,
  SID_NONE,
} from '@zabra/protocol';
import { isZabra, Version } from '../../zab/declaration.ts';
import { ClaimedEpochs } from '../../zab/election/claimed-epochs.ts';
import type { DeclaredVoter, ElectionHost, MeshHost } from '../../zab/election/election-host.ts';
import { ElectionMesh } from '../../zab/election/election-mesh.ts';
import { FastLeaderElection } from '../../zab/election/fast-leader-election.ts';
import { PreVote, type PreVoteHost, type Term } from '../../zab/election/pre-vote.ts';
import { QuorumProbe } from '../../zab/election/quorum-probe.ts';
import type { ElectionLink } from '../../zab/links.ts';
import type { PreVoteMessage } from '../../zab/pre-vote-message.ts';
import type { EnsembleConfig } from '../../zab/ensemble-config.ts';
import {
  ReportedHistories,
  SINCE_NEVER,
  type ReportedHistory,
} from '../../zab/reported-histories.ts';
import type { QuorumVerifier } from '../../zab/quorum-verifier.ts';
import type { Vote } from '../../zab/vote.ts';
import type { LogLevel } from '../../zab/zab-host.ts';
import { ReadOnlyService } from '../clients/read-only-service.ts';
import { Candidacy, undecidedText } from './candidacy.ts';
import { EmptyVoters } from './empty-voters.ts';
import type { MemberContext } from './member-context.ts';
import { PendingConfig } from './pending-config.ts';
import { ForeignCandidates } from './foreign-candidates.ts';
import { StaticMembers } from './static-members.ts';
import { Permit } from '../context/permit.ts';

/** Names that do not resolve and members that are missing are tried again at least this often. */
const POLL_MAX_MS = 2000;
/** How long an election waits for a quorum's answers, and for the quorum port to open. */
const START_MS_MAX = 200;

export class Campaign implements ElectionHost, MeshHost, PreVoteHost {
  readonly sid: number;
  readonly pollMaxMs: number = POLL_MAX_MS;
  readonly mesh: ElectionMesh;
  /** The epochs claimed by members, which are few. */
  readonly claimedEpochs = new ClaimedEpochs();
  readonly histories = new ReportedHistories();
  readonly preVote = new PreVote(this);
  readonly staticMembers = new StaticMembers();
  readonly permit: Permit;
  /** The members whose last vote showed that they cannot verify secret session passwords. */
  readonly withoutSecret = new Set<number>();
  /** The local history has no client writes and is to be replaced by another member's. */
  isYielding = false;
  /** The role that the member has; null during an election. */
  role: { readonly term: Term; onLooking?(sid: number): void } | null = null;
  readonly #quorumProbe = new QuorumProbe(this);
  readonly #parts: MemberContext;
  readonly #readOnly: ReadOnlyService;
  readonly #election: FastLeaderElection;
  readonly #pending: PendingConfig;
  readonly #emptyVoters: EmptyVoters;
  readonly #candidacy: Candidacy;
  readonly #foreignCandidates: ForeignCandidates;
  /** By sid, the version that a member declared in its last vote. */
  readonly #versions = new Map<number, number>();
  /** A member reported data, or this server has since become leader; see `takeForeignMember`. */
  #hasHistoriesToCheck = false;
  /** A decision not yet acted on. A role never starts inside a call from the election. */
  #decided: Vote | null = null;
  #lookingSinceMs = 0;
  /** The election starts once the quorum port has opened or failed, and a quorum has answered. */
  #isAboutToStart = false;
  /** Whether this server could lead when this round began. */
  #mayLead = true;
  /** The history whose client data this server has reported since it last served; 0 for none. */
  #reportedId = 0;

  constructor(parts: MemberContext) {
    const { config, prng } = parts.server;
    const self = parts.membership.own;
    assert(self !== null, `Cannot run as server ${config.sid}: it is not in the ensemble`);
    this.#parts = parts;
    this.#readOnly = new ReadOnlyService(parts.server, parts.clients);
    this.sid = config.sid;
    const options = {
      multiAddress: self.addresses.length > 1,
      connectTimeoutMs: config.electionConnectTimeoutMs,
      helloTimeoutMs: config.syncLimitTicks * config.tickTimeMs,
      authenticates: config.quorumAuth?.learnerRequiresSasl === true,
    };
    this.mesh = new ElectionMesh(this, parts.membership.members, options, prng.fork());
    this.#pending = new PendingConfig(parts);
    this.#election = new FastLeaderElection(this);
    this.#candidacy = new Candidacy(parts);
    this.#foreignCandidates = new ForeignCandidates(parts, this);
    this.permit = new Permit(parts.server);
    this.#emptyVoters = new EmptyVoters(parts, this);
  }

  get isObserver(): boolean {
    return this.#parts.membership.isObserver;
  }

  get term(): Term | null {
    return this.role?.term ?? null;
  }

  get electionAddresses(): readonly HostPort[] {
    return this.#parts.membership.electionAddresses;
  }

  get verifiers(): readonly QuorumVerifier[] {
    return this.#parts.membership.verifiers;
  }

  get memberSids(): readonly number[] {
    return this.#parts.membership.members.map(({ sid }) => sid);
  }

  get ensembleText(): string {
    return this.#parts.membership.voteText;
  }

  get pendingText(): string {
    return this.#election.looking ? this.#pending.text : '';
  }

  get emptyNeedsAllVoters(): boolean {
    return this.#emptyVoters.needsAllVoters;
  }

  /** Why this server waits although a quorum is connected, and what to do; or null. */
  get whyWaiting(): string | null {
    if (this.#parts.server.state.agreement.isUndecided) return undecidedText(this.sid);
    if (!this.#election.looking) return null;
    return this.#emptyVoters.whyWaiting ?? this.#foreignCandidates.whyRefusing;
  }

  get awaitsData(): boolean {
    const { config } = this.#parts.server;
    if (config.initializeMarker || this.permit.isGiven) return false;
    return this.memberSids.some((sid) => this.histories.hasData(sid));
  }

  /** Whether a member is known to run Apache ZooKeeper. */
  get hasApacheMember(): boolean {
    return this.memberSids.some((sid) => this.#versions.get(sid) === Version.APACHE);
  }

  get gapZxid(): number {
    return this.#candidacy.gapZxid;
  }

  get ownHistory(): ReportedHistory {
    const { storage } = this.#parts.server;
    if (this.#emptyVoters.isEmpty) return { id: 0, since: SINCE_NEVER };
    if (storage.damage !== null) return this.#candidacy.damagedHistory(storage.damage.zxidMin);
    return { id: storage.origin.id, since: this.#parts.tail.writtenSince };
  }

  /**
   * Whether the history may be assigned an ID: it is new, or no voter knows it by another ID.
   * Apache leaders do not pass on the ID, so a member that was down may be the only one that has
   * it.
   */
  get mayNameHistory(): boolean {
    const others = this.#parts.membership.voters.filter((sid) => sid !== this.sid);
    return this.#emptyVoters.isEmpty || others.every((sid) => this.histories.knowsNoId(sid));
  }

  /** Enters LOOKING with a vote that covers everything in the log, and nothing more (S1). */
  look(): void {
    const { storage, state, stats } = this.#parts.server;
    const { lastZxid } = this.#parts.tail;
    assert(
      lastZxid === storage.lastLoggedZxid,
      `Cannot vote: zxid ${lastZxid} in memory != logged zxid ${storage.lastLoggedZxid}`,
    );
    stats.lookingCount++;
    this.#lookingSinceMs = this.nowMs();
    this.log('info', 'QuorumPeer', 'LOOKING');
    const { id, since } = this.ownHistory;
    if (since > 0) this.#reportedId ||= id;
    this.histories.onLooking();
    this.#candidacy.onLooking();
    this.#foreignCandidates.onLooking();
    this.#emptyVoters.onLooking();
    if (storage.damage === null && !state.agreement.isInDoubt) this.#readOnly.onLooking();
    this.#pending.onLooking();
    this.#parts.quorumListener.open();
    this.#isAboutToStart = true;
  }

  /** If our history `id` has no client writes, finds a member with data from a foreign one. */
  #foreignMember(id: number): number {
    const { server, tail } = this.#parts;
    if (server.storage.damage !== null) return SID_NONE;
    const foreignSid = this.histories.foreignMember(id, tail.lastZxid);
    const isMember = foreignSid !== SID_NONE && this.memberSids.includes(foreignSid);
    return isMember && tail.writtenSince === 0 ? foreignSid : SID_NONE;
  }

  /**
   * On the leader of history `id`: a member with data for which this server must step down, or
   * SID_NONE. During discovery, `id` may not be on disk yet.
   */
  takeForeignMember(id: number): number {
    if (!this.#hasHistoriesToCheck || this.#parts.server.state.pendingCount > 0) return SID_NONE;
    this.#hasHistoriesToCheck = false;
    return this.#foreignMember(id);
  }

  /** A reconfiguration has named the leader, so there is no election. */
  appoint(leaderSid: number, zxid: number): Vote {
    return this.#election.appoint(leaderSid, zxid, this.#parts.server.storage.currentEpoch);
  }

  tick(): void {
    this.mesh.tick();
    this.#watchCandidacy();
    this.#election.tick();
    this.#readOnly.tick();
    if (this.#parts.server.state.agreement.isUndecided) this.permit.poll();
    if (!this.#election.looking) return;
    this.#candidacy.remind();
    const isPendingOver = this.#pending.isOver;
    if (isPendingOver) this.#pending.forget();
    const isPermitted = this.#emptyVoters.tick();
    if (this.#foreignCandidates.tick() || isPendingOver || isPermitted) this.#startOver();
  }

  /** A server that learners cannot reach must not be elected: they could never join it. */
  #watchCandidacy(): void {
    if (this.#isAboutToStart) {
      const isReady = this.#parts.quorumListener.isDecided && this.#quorumProbe.hasQuorum;
      if (isReady || this.nowMs() - this.#lookingSinceMs >= START_MS_MAX) this.#startOver();
    } else if (this.#election.looking && !this.#mayLead && this.#couldLead) this.#startOver();
  }

  get #couldLead(): boolean {
    return (
      this.#parts.quorumListener.isOpen && this.#candidacy.mayLead && this.#quorumProbe.hasQuorum
    );
  }

  /** A role has ended. No votes are sent until the disk is settled and `look` is called. */
  silence(hasServed: boolean): void {
    this.#decided = null;
    if (!this.isObserver) this.#quorumProbe.askAll();
    this.role = null;
    this.preVote.onRoleOver();
    this.#pending.onRoleOver(hasServed);
    this.mesh.withdrawVotes();
    this.#election.stop();
  }

  /** Returns the election's decision, only once. */
  takeDecision(): Vote | null {
    const vote = this.#decided;
    if (vote === null) return null;
    this.#hasHistoriesToCheck = true;
    this.#decided = null;
    this.#readOnly.end();
    this.#emptyVoters.onDecided(vote);
    this.mesh.withdrawVotes();
    if (vote.leader === this.sid) this.#pending.forget();
    this.#parts.server.stats.electionTimeMs.add(this.nowMs() - this.#lookingSinceMs);
    return vote;
  }

  /** Discovery is over: members that ask are told the new epoch (quorum-protocol.md 3.5). */
  onEpochEstablished(epoch: number): void {
    this.#election.onEpochEstablished(epoch);
    this.histories.onServing();
    this.permit.onEpochEstablished();
    this.preVote.onServing(epoch);
    // A leadership transfer may follow, without an election.
    this.isYielding = false;
    const { server, membership } = this.#parts;
    server.storage.nameVoters(membership.voters);
    // The others remember our last vote, and would step down for data that we no longer have.
    if (this.#reportedId !== 0 && this.#reportedId !== server.storage.historyId) {
      for (const sid of this.mesh.connected()) this.#election.onConnected(sid);
    }
    this.#reportedId = 0;
  }

  stop(): void {
    this.#isAboutToStart = false;
    this.#readOnly.end();
    this.#election.stop();
    this.mesh.stop();
  }

  nowMs(): number {
    return this.#parts.server.nowMs();
  }

  log(level: LogLevel, source: string, message: string): void {
    this.#parts.server.log(level, source, message);
  }

  screen(sid: number, vote: Vote): Vote {
    return this.#foreignCandidates.screen(sid, vote);
  }

  sendVote(toSid: number, vote: Vote): void {
    this.mesh.send(toSid, vote);
  }

  /** The version that the member has declared; 0 for Apache, or if it has not been heard from. */
  versionOf(sid: number): number {
    return this.#versions.get(sid) ?? 0;
  }

  answersPreVotes(sid: number): boolean {
    return sid !== this.sid && isZabra(this.versionOf(sid));
  }

  sendPreVote(toSid: number, message: PreVoteMessage): void {
    if (this.answersPreVotes(toSid)) this.mesh.sendPreVote(toSid, message);
  }

  onPreVote(sid: number, message: PreVoteMessage): void {
    if (!this.memberSids.includes(sid)) return;
    this.#versions.set(sid, Math.max(this.versionOf(sid), Version.V0_5));
    this.preVote.onMessage(sid, message);
    this.#quorumProbe.onMessage(sid, message);
  }

  connect(sid: number): void {
    this.mesh.connect(sid);
  }

  connectAll(): void {
    this.mesh.connectAll();
  }

  onDecided(vote: Vote): void {
    this.#decided = vote;
    this.#parts.server.ready.wantsTurn = true;
  }

  dial(address: HostPort): ElectionLink {
    const { links } = this.#parts;
    const link = links.openMesh(formatHostPort(address));
    links.dial(link, address);
    return link;
  }

  isConnected(sid: number): boolean {
    return this.mesh.isConnected(sid);
  }

  onNotification(sid: number, notification: Notification, declared: DeclaredVoter): void {
    const { version, pendingText, history, gapZxid } = declared;
    const isMember = this.memberSids.includes(sid);
    if (isMember) this.#versions.set(sid, version);
    if (isMember && version < Version.V0_6) this.withoutSecret.add(sid);
    else this.withoutSecret.delete(sid);
    this.#quorumProbe.askAgain(sid);
    this.#pending.onHeard(sid);
    const isLater = notification.electionEpoch > this.#election.round;
    if (isLater && notification.state === ServerState.LOOKING) this.role?.onLooking?.(sid);
    if (this.#election.looking) this.#learn(sid, notification, pendingText);
    if (isMember) {
      this.staticMembers.onVote(sid, notification.config);
      this.#candidacy.onHeard(sid, gapZxid);
      this.claimedEpochs.onVote(sid, notification);
      if (this.histories.onVote(sid, notification, history)) this.#onData();
    }
    const vote = this.#foreignCandidates.screen(sid, notification);
    for (const heard of this.#emptyVoters.countable({ sid, vote, isZabra: version > 0 })) {
      this.#election.onNotification(heard.sid, heard.vote, heard.isZabra);
    }
  }

  #onData(): void {
    this.#hasHistoriesToCheck = true;
    if (!this.#election.looking || this.isYielding) return;
    if (this.#foreignMember(this.#parts.server.storage.origin.id) !== SID_NONE) this.#startOver();
  }

  /** Restarts the round if the notification reveals a newer configuration. */
  #learn(sid: number, notification: Notification, pendingText: string): void {
    const { config, state } = notification;
    const { membership, reconfiguration } = this.#parts;
    const { knownAddresses } = membership;
    const isKnown = knownAddresses.has(sid, this.mesh.addressesOf(sid));
    const isOurs = (told: EnsembleConfig): boolean => isKnown || knownAddresses.hasMemberOf(told);
    const isCommitted = config !== null && reconfiguration.adopt(config, isOurs);
    const isLooking = state === ServerState.LOOKING;
    const isPending = isLooking && this.#pending.onTold(pendingText, notification, isOurs);
    if (isCommitted || isPending) this.#startOver();
  }

  #startOver(): void {
    const { server, quorumListener } = this.#parts;
    const { storage } = server;
    this.#decided = null;
    this.#isAboutToStart = false;
    // A configuration that was adopted in this election may have moved the port.
    if (quorumListener.failure === null) quorumListener.open();
    this.#mayLead = this.#couldLead;
    const foreignSid = this.#foreignMember(storage.origin.id);
    this.isYielding = foreignSid !== SID_NONE;
    if (this.isYielding) {
      this.log(
        'info',
        'QuorumPeer',
        `Preferring server ${foreignSid} as leader: it has client data, and this server has none`,
      );
    }
    const lastZxid = storage.damage?.zxidMax ?? storage.lastLoggedZxid;
    const [zxid, epoch] = this.isYielding ? [0, 0] : [lastZxid, storage.currentEpoch];
    this.#election.start(zxid, epoch, this.#mayLead);
  }

  onConnected(sid: number): void {
    // If that member dialed us, we may never have resolved its name, and it may lead later.
    const member = this.#parts.membership.members.find((other) => other.sid === sid);
    for (const { host } of member?.addresses ?? []) this.#parts.server.ready.lookups.push(host);
    this.#election.onConnected(sid);
    this.preVote.onConnected(sid);
    this.#quorumProbe.askAgain(sid);
  }
}
