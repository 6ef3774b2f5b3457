/**
 * Implements a whole server as one state machine. The class combines storage (`log`), the
 * replicated state (`ops`), consensus (`zab`) and the client port. It loads the data at startup,
 * runs standalone or as an ensemble member, and shuts down.
 *
 * The class uses no sockets, files, clocks or threads. The real event loop (`io/loop.ts`) and the
 * simulator can therefore run the same code. The inputs of the class are method calls, and its
 * outputs are the queues in `ready`. `api/ready.ts` describes the order of the calls.
 */

import { formatHostPort, type Id } from '@zabra/protocol';
import { EXIT_WRITE } from '../log/storage-types.ts';
import { restoreGuarded } from '../ops/restore-guard.ts';
import { AdminAdapter } from './admin-adapter.ts';
import type { LiveConfig } from './api/commands.ts';
import type { PeerStatus } from './api/peer-status.ts';
import type { LinkKind, ListenKind, Output, Ready, SaslAnswer } from './api/ready.ts';
import type { RestoreResult, RestoreUpload } from './api/restore.ts';
import { Clients } from './clients/clients.ts';
import { type PeerSeed, ServerContext } from './context/server-context.ts';
import type { TlsStats } from './context/server-stats.ts';
import { foreignAddressHint } from './foreign-address.ts';
import { GracefulShutdown } from './graceful-shutdown.ts';
import { IdleSleep } from './idle-sleep.ts';
import { StandaloneServer } from './leader/standalone-server.ts';
import { checkStandaloneStart, standaloneGapText } from './standalone-start.ts';
import { MemorySaver } from './memory-saver.ts';
import type { MemoryLimit } from './overload/budget.ts';
import type { DiskSpaces } from './overload/disk-policy.ts';
import { EnsembleMember } from './roles/ensemble-member.ts';
import { SnapshotScheduler } from './snapshot-scheduler.ts';
import type { MetricRow } from './view/metrics.ts';
import { PeerView } from './view/peer-view.ts';

/** Bytes of history read from disk in one turn while loading; some milliseconds of work. */
const RECOVERY_SLICE_BYTES = 1024 * 1024;
const ELECTION_BIND_RETRY_MS = 1000;
const EXIT_UNEXPECTED = 1;
const EXIT_INVALID_CONFIG = 2;
const EXIT_ELECTION_PORT = 14;

export class Peer {
  readonly ready: Ready;
  readonly admin: AdminAdapter;
  readonly #server: ServerContext;
  readonly #clients: Clients;
  /** Null on a standalone server. */
  readonly #member: EnsembleMember | null;
  /** Null on a member of an ensemble, and until the history is loaded. */
  #standalone: StandaloneServer | null = null;
  readonly #view: PeerView;
  readonly #shutdown: GracefulShutdown;
  readonly #snapshots: SnapshotScheduler;
  readonly #saver: MemorySaver;
  readonly #sleep: IdleSleep;
  #isStopping = false;
  #restored: { readonly token: number; readonly whenOver: () => void } | null = null;
  #stopToken = 0;
  #syncedZxid = 0;
  #electionBindRetriesLeft: number;
  /** -1 while no retry is due. */
  #electionBindAtMs = -1;

  constructor(seed: PeerSeed, nowMs: number, wallMs: number) {
    const listener = {
      onStored: (token: number): void => this.#onStored(token),
      onTruncated: (done: boolean): void => this.#member?.onTruncated(done),
    };
    this.#server = new ServerContext(seed, listener, nowMs, wallMs);
    this.ready = this.#server.ready;
    this.#electionBindRetriesLeft = seed.config.electionBindRetries;
    this.#snapshots = new SnapshotScheduler(this.#server);
    this.#clients = new Clients(this.#server, (word, tail) => this.#view.answer(word, tail));
    this.#saver = new MemorySaver(this.#server, () => this.#clients.connections());
    this.#sleep = new IdleSleep(this.#server);
    const { ensemble } = seed.config;
    this.#member =
      ensemble === null ? null : new EnsembleMember(this.#server, this.#clients, ensemble);
    this.#view = new PeerView(this.#server, this.#clients, this.#member);
    this.admin = new AdminAdapter(this.#server, this.#view, this.#snapshots, this);
    this.#shutdown = new GracefulShutdown(this.#server, this.#clients, this.#member, () =>
      this.#onShutdown(),
    );
  }

  /** Opens the ports and begins to load the history. */
  start(): void {
    const server = this.#server;
    this.#clients.listener.open();
    this.#member?.ports.openElection();
    const startedMs = server.nowMs();
    server.loader.reload(() => {
      server.stats.dbInitTimeMs.add(server.nowMs() - startedMs);
      this.#onLoaded();
    });
  }

  /** First call of every turn: a monotonic clock and the wall clock, milliseconds. */
  onClock(nowMs: number, wallMs: number): void {
    this.#server.setClock(nowMs, wallMs);
    this.#clients.leases.onTurn();
    this.#member?.onTurn();
  }

  /** A disk request is complete, or failed. */
  onDisk(token: number, error: string | null, isFull = false): void {
    if (!isFull) this.#server.logTimer.onDisk(token);
    this.#server.storage.onDisk(token, error, isFull);
    this.#checkDisk();
  }

  /** A `StoreConfig` request is on stable storage, or failed. */
  onConfigStored(token: number, error: string | null, isFull = false): void {
    const failure = this.#member?.onConfigStored(token, error, isFull) ?? null;
    if (failure !== null) this.#end(EXIT_WRITE, failure);
  }

  onSaslAnswer(answer: SaslAnswer): void {
    if (answer.lane === 'link') {
      this.#member?.gate.onSaslAnswer(answer);
      return;
    }
    this.#clients.requests.onSaslAnswer(this.#clients.connection(answer.connectionId), answer);
  }

  onListening(kind: ListenKind, host: string, port: number): void {
    this.#member?.ports.onListening(kind, host, port);
    const where = formatHostPort({ host, port });
    this.#server.log('info', 'Peer', `Listening for ${kind} connections on ${where}`);
  }

  onListenFailed(kind: ListenKind, host: string, port: number, reason: string): void {
    const where = formatHostPort({ host: host === '' ? '0.0.0.0' : host, port });
    const hint = foreignAddressHint(host, reason, this.#server.config);
    const message = `Cannot listen for ${kind} connections on ${where}: ${reason}${hint}`;
    if (kind === 'observerMaster') {
      this.#server.log('error', 'ObserverMaster', `${message}. Observers will use other members`);
    } else if (kind === 'quorum') {
      this.#member?.onQuorumListenFailed(host, port, message);
    } else if (kind === 'election' && this.#electionBindRetriesLeft > 0) {
      this.#electionBindRetriesLeft--;
      this.#electionBindAtMs = this.#server.nowMs() + ELECTION_BIND_RETRY_MS;
      this.#server.log('warn', 'Peer', message);
    } else if (kind === 'election' && this.#member?.ports.isElectionPortOpen === true) {
      this.#server.log(
        'error',
        'Peer',
        `${message}. Members can use this server's other addresses`,
      );
    } else if (kind !== 'client' || !this.#clients.listener.onListenFailed(message)) {
      this.#end(kind === 'election' ? EXIT_ELECTION_PORT : EXIT_UNEXPECTED, message);
    }
  }

  /**
   * A client connected; the driver keeps the returned output. `proven` lists the identities in the
   * client's TLS certificate. It is empty without a certificate, and null without TLS.
   */
  onClientOpen(
    remoteHost: string,
    remotePort: number,
    proven: readonly Id[] | null = null,
  ): Output {
    return this.#clients.onOpen(remoteHost, remotePort, proven);
  }

  /** The bytes are consumed or copied before this returns. */
  onClientBytes(id: number, buffer: Uint8Array, start: number, end: number): void {
    this.#clients.onBytes(id, buffer, start, end);
  }

  onClientClosed(id: number, _reason: string): void {
    this.#clients.onClosed(id);
  }

  /** Another server connected to our election or quorum port. */
  onLinkOpen(kind: LinkKind, remoteHost: string, remotePort: number): Output {
    if (this.#member === null) throw new Error('A standalone server accepts no peer connections');
    const remote = formatHostPort({ host: remoteHost, port: remotePort });
    return this.#member.gate.onLinkOpen(kind, remote);
  }

  /** Names the members that have no login, for a pod that must work with them. */
  setOpenHosts(hosts: readonly string[]): void {
    this.#member?.gate.setOpenHosts(hosts);
  }

  onDialed(id: number, address?: string): void {
    this.#member?.gate.onDialed(id, address);
  }

  onLinkBytes(id: number, buffer: Uint8Array, start: number, end: number): void {
    this.#member?.router.onLinkBytes(id, buffer, start, end);
  }

  /** Also called when a dial fails. */
  onLinkClosed(id: number, reason: string): void {
    this.#member?.router.onLinkClosed(id, reason);
  }

  /** For the simulator, which makes a member diverge. */
  get state(): ServerContext['state'] {
    return this.#server.state;
  }

  /** For the TLS listeners to update. */
  get tlsStats(): TlsStats {
    return this.#server.stats;
  }

  /** Updates the process's open file counts for the metrics; -1 is unknown. */
  onOpenFiles(count: number, countMax: number): void {
    this.#server.stats.openFileCount = count;
    this.#server.stats.openFileCountMax = countMax;
  }

  /** Returns how many connections were closed because their logins no longer grant the same. */
  reload(config: LiveConfig): number {
    return this.#clients.reload(config);
  }

  get unlistedSids(): readonly number[] {
    return this.#view.unlistedSids;
  }

  /** `state` is one of `SettingsState`. */
  onSettingsState(state: number): void {
    this.#server.stats.settingsState = state;
  }

  onDiskSpace(spaces: DiskSpaces): void {
    this.#server.overload.onDiskSpace(spaces, this.#server.storage.unsyncedBytes);
  }

  /** How soon `onDiskSpace` should be called again; infinite if the usual interval suffices. */
  get diskReportDelayMs(): number {
    return this.#server.overload.disk.reportDelayMs;
  }

  /** Includes connections that have not finished their TLS handshake. */
  get connectionCount(): number {
    return this.#clients.connectionCount + this.tlsStats.handshakes.outstanding;
  }

  onMemoryLimit(limit: MemoryLimit): void {
    this.#server.overload.ledger.limit = limit;
  }

  get storedBytes(): number {
    return this.#server.overload.ledger.storedBytes;
  }

  /** A running total that grows at least as fast as the server allocates memory. */
  get throughputBytes(): number {
    const { overload, stats } = this.#server;
    return this.#clients.totalWork + overload.writes.appliedCost + stats.bytesReceived;
  }

  /** Moves pending log entries to `ready.disk` unless a write is in flight; see `machine.ts`. */
  flushLog(): void {
    if (!this.#server.loader.isLoading) this.#server.storage.flush(this.#server.nowMs());
  }

  /** Called last in every turn. Runs timers and slices of long tasks, and flushes the log. */
  endTurn(): void {
    const server = this.#server;
    server.awaitSpace();
    // Replayed transactions cannot be refused, so the replay waits for a compaction instead.
    if (!this.#saver.isUrgent) server.loader.step(RECOVERY_SLICE_BYTES);
    if (server.loader.isLoading) server.overload.measure();
    if (this.#electionBindAtMs >= 0 && server.nowMs() >= this.#electionBindAtMs) {
      this.#electionBindAtMs = -1;
      this.#member?.ports.openElection();
    }
    server.overload.tick(this.#member?.uncommittedBytes ?? 0);
    this.#saver.tick();
    this.#member?.tick();
    this.#standalone?.tick();
    this.#clients.listener.tick();
    this.#onSynced();
    this.#clients.endTurn();
    this.#shutdown.tick();
    this.#snapshots.tick(this.#view.serving);
    this.flushLog();
    this.#clients.boundOutputs();
    this.#view.tick();
    server.checkClocks();
    const isInDoubt = this.#member?.learning?.leaseCheck?.isPending === true;
    const { leases, order, paused } = this.#clients;
    leases.endTurn(isInDoubt ? null : (order?.confirmedMs ?? null), paused);
    this.#checkDisk();
    this.#sleep.endTurn(this.#shutdown.hasBegun ? null : this.#clients.order, this.#member);
  }

  /**
   * Shuts down gracefully: answers and closes clients, transfers leadership, syncs the log, and
   * then sets `ready.exit`.
   */
  stop(): void {
    if (this.#shutdown.hasBegun) return;
    this.#server.log('info', 'Peer', 'Stopping');
    this.#shutdown.begin();
  }

  #onShutdown(): void {
    this.#isStopping = true;
    this.#server.storage.space.isAllowed = false;
    this.#standalone?.stop('this server is stopping');
    this.#member?.stop();
    if (this.#server.loader.isLoading) this.#end(0, 'stopped while loading');
    else this.#stopToken = this.#server.storage.close();
    this.ready.wantsTurn = true;
  }

  status(): PeerStatus {
    return this.#view.guard.run('status', () => this.#view.status());
  }

  metrics(): MetricRow[] {
    return this.#view.guard.run('metrics', () => this.#view.metrics());
  }

  /** From Restorer. */
  restore(upload: RestoreUpload, whenOver: (result: RestoreResult) => void): void {
    const onRestored = (): void => whenOver({ state: 'restored', waitingFor: [], error: null });
    if (this.#member === null) this.#restoreStandalone(upload, onRestored);
    else this.#member.restore.begin(upload, whenOver);
  }

  /** Restores at a zxid above any that clients saw. Ends all sessions and sets old files aside. */
  #restoreStandalone({ load, zxid: restoredZxid }: RestoreUpload, whenOver: () => void): void {
    const { state, storage, committedLog, config } = this.#server;
    this.#standalone?.stop('a snapshot is being restored');
    this.#standalone = null;
    const zxid = Math.max(restoredZxid, storage.lastLoggedZxid) + 1;
    restoreGuarded(state, zxid, () => load.install(zxid));
    committedLog.clear();
    const digest = config.digestEnabled ? state.digest() : null;
    const token = storage.installSnapshot(state.openStream(), zxid, digest, 'kept');
    this.#restored = { token, whenOver };
  }

  /** A log sync exceeded the configured warning threshold. */
  onSlowSync(): void {
    this.#server.stats.slowSyncCount++;
  }

  #onLoaded(): void {
    const { storage } = this.#server;
    this.#server.log(
      'info',
      'Peer',
      `Loaded the data from disk up to zxid 0x${storage.lastLoggedZxid.toString(16)}`,
    );
    this.#syncedZxid = storage.syncedZxid;
    if (this.#isStopping) return;
    if (this.#member !== null) {
      this.#member.start();
      return;
    }
    if (!this.#mayBeStandalone()) return;
    this.#standalone = new StandaloneServer(this.#server, this.#clients);
    this.#standalone.start();
  }

  #mayBeStandalone(): boolean {
    const { storage, state, config } = this.#server;
    const { gap } = state.agreement;
    // With snapshot.trust.empty, the operator has accepted that the beginning may be missing.
    if (gap !== null && !(gap.afterZxid === 0 && config.snapshotTrustEmpty)) {
      this.#end(EXIT_UNEXPECTED, standaloneGapText(gap));
      return false;
    }
    const { nodes } = state.database.tree;
    const evaluation = checkStandaloneStart(
      storage.origin.voters,
      nodes,
      state.lastProcessedZxid,
      config.mayGoOnAlone,
    );
    if (evaluation === null) return true;
    if (evaluation.isRefused) this.#end(EXIT_INVALID_CONFIG, evaluation.sentence);
    else this.#server.log('warn', 'Peer', evaluation.sentence);
    return !evaluation.isRefused;
  }

  #onStored(token: number): void {
    if (token === this.#stopToken) this.#end(0, 'stopped');
    else if (token === this.#restored?.token) this.#onRestored(this.#restored.whenOver);
    else this.#member?.onStored(token);
  }

  #onRestored(whenOver: () => void): void {
    this.#restored = null;
    this.#syncedZxid = this.#server.storage.syncedZxid;
    if (!this.#isStopping) {
      this.#standalone = new StandaloneServer(this.#server, this.#clients);
      this.#standalone.start();
    }
    whenOver();
  }

  /** Reports the log's progress to the role. */
  #onSynced(): void {
    if (this.#server.loader.isLoading) return;
    const synced = this.#server.storage.syncedZxid;
    const isProgress = synced > this.#syncedZxid;
    // After a TRUNC or SNAP, the synced zxid may be lower than before.
    this.#syncedZxid = synced;
    if (!isProgress) return;
    this.#member?.onSynced(synced);
    this.#standalone?.onSynced(synced);
  }

  #checkDisk(): void {
    const { failure } = this.#server.storage;
    if (failure !== null) this.#end(failure.code, failure.message);
  }

  #end(code: number, reason: string): void {
    if (this.ready.exit !== null) return;
    if (code !== 0) this.#server.log('error', 'Peer', reason);
    this.ready.exit = { code, reason };
  }
}
