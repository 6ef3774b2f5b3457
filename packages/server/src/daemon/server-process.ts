/**
 * Builds a server from its settings, and starts and stops it. It connects the server's logic
 * (`Peer`) to the disk, the event loop, Kerberos and the HTTP ports. Startup errors carry the exit
 * code for the process (storage-and-config.md 15, operations.md 7.4). Signals are handled in
 * `server-main.ts`.
 */

// oxlint-disable import/max-dependencies -- this file wires the parts of a server together
import { randomInt } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { formatHostPort } from '@zabra/protocol';
import { AdminServer } from '../admin/admin-server.ts';
import { adminPreface, adminWorld } from '../admin/admin-world.ts';
import { HealthServer } from '../admin/health-server.ts';
import { closedPortWarning, type HttpAddress } from '../config/admin-settings.ts';
import {
  ConfigError,
  EXIT_HEALTH_PORT,
  EXIT_UNEXPECTED,
  EXIT_WRITE,
  refusal,
} from '../config/config-error.ts';
import {
  type DataDirectories,
  hasHistory,
  initializeMarkerPath,
} from '../config/data-directories.ts';
import { protectionsIn } from '../config/protection-keys.ts';
import type { EdgeSettings, ServerSettings } from '../config/settings.ts';
import { coreCount } from '../host/cpu-limit.ts';
import { systemClock } from '../io/clock.ts';
import { ConfigFiles } from '../io/disk/config-files.ts';
import { type SpaceWatch, watchDiskSpace } from '../io/disk/disk-space.ts';
import { type Fences, FileDisk } from '../io/disk/file-disk.ts';
import { nodeHashes } from '../io/hashes.ts';
import { KerberosAdapter } from '../io/kerberos/kerberos-adapter.ts';
import type { LogSink } from '../io/logging/log-lines.ts';
import { Loop, type LoopParts } from '../io/loop.ts';
import { processTimes } from '../io/process-times.ts';
import { ListedMembers } from '../io/net/listed-members.ts';
import { MemberCard } from '../io/net/member-card.ts';
import { SocketGate } from '../io/net/socket-gate.ts';
import { openFileMax, watchOpenFiles } from '../io/open-files.ts';
import { PageReserve } from '../io/page-reserve.ts';
import { IoThreads } from '../io/threads/io-threads.ts';
import { serverPrefaces } from '../io/tls/quorum-tls.ts';
import { type MemberReport, type ReloadReport, SuperCommand } from '../peer/api/commands.ts';
import type { PeerStatus } from '../peer/api/peer-status.ts';
import { type LogLevel, TURN_INTERVAL_MS } from '../peer/api/ready.ts';
import { AUDIT_SOURCE, auditServer } from '../peer/clients/audit-log.ts';
import { Peer } from '../peer/peer.ts';
import { SLAB_BYTES_MAX } from '../tree/slabs.ts';
import { hasSpareMemory, MemoryWatch, threadMemoryObjection } from './memory-watch.ts';
import { reportFullDisk, reportPort } from './parent-reports.ts';
import { Reloader, type SettingsSource } from './reloader.ts';
import { inlineMore, letYoungGenerationGrow } from './speed-flags.ts';
import { withSpace } from './startup-space.ts';

type Tail<T extends readonly unknown[]> = T extends readonly [unknown, ...infer R] ? R : never;

interface Extra {
  readonly name: 'AdminServer' | 'metrics';
  readonly place: HttpAddress;
  /** Creates the HTTP server. Throws if the files that it needs are unusable. */
  readonly make: () => AdminServer | HealthServer;
}

const MEMBER_KEY_FILE = 'zabra.member-key';
const SEED_MAX = 2 ** 47;
const AUDITED_SUCCESS = ['info', 'success'] as const;
const AUDITED_FAILURE = ['error', 'failure'] as const;
const MIB = 1 << 20;

export class ServerProcess {
  #settings: ServerSettings;
  readonly #log: LogSink;
  readonly #disk: FileDisk;
  readonly #configs: ConfigFiles | null;
  readonly #peer: Peer;
  readonly #loop: Loop;
  readonly #threads: IoThreads | null;
  #kerberos: KerberosAdapter | null = null;
  readonly #health: HealthServer | null;
  /** The Prometheus port and the AdminServer. Their failures do not stop the server. */
  readonly #extras: readonly Extra[];
  #memory: MemoryWatch | null = null;
  #space: SpaceWatch | null = null;
  /** Set when the process is asked to stop, which can be long before `stop`. */
  isStopping = false;
  #hasFoundDiskFull = false;

  /** `onExit` is called once, after the state machine has stopped and its output was sent. */
  constructor(settings: ServerSettings, fences: Fences, log: LogSink, onExit: LoopParts['onExit']) {
    const { peer: config, edge } = settings;
    this.#settings = settings;
    this.#log = log;
    this.#disk = new FileDisk({
      paths: edge.directories,
      writesDirectly: edge.writesDirectly,
      fences,
      onDone: (token, error, isFull) => this.#loop.onDisk(token, error, this.#noteFull(isFull)),
      onLogWrite: (elapsedMs, name) => this.#onLogWrite(elapsedMs, name),
    });
    const onStored = (token: number, error: string | null, isFull?: boolean) =>
      this.#loop.onConfigStored(token, error, this.#noteFull(isFull));
    this.#configs =
      edge.configFile === null ? null : new ConfigFiles(edge.configFile, config.sid, onStored);
    const seed = randomInt(SEED_MAX);
    const gate = new SocketGate(openFileMax(), log);
    const isRoomy = hasSpareMemory(edge.memoryLimitBytes);
    if (isRoomy) inlineMore();
    const reserve = isRoomy ? new PageReserve(SLAB_BYTES_MAX) : null;
    this.#peer = new Peer(
      { config, reader: this.#disk.reader, hashes: nodeHashes, seed, newSlab: reserve?.take },
      systemClock.nowMs(),
      systemClock.wallMs(),
    );
    this.#threads = this.#makeThreads(gate, onExit);
    this.#loop = new Loop({
      machine: this.#peer,
      disk: this.#disk,
      configs: this.#configs,
      sasl:
        edge.kerberos === null
          ? null
          : {
              submit: (step) => this.#kerberos?.submit(step),
              forget: (lane, id) => this.#kerberos?.forget(lane, id),
            },
      clock: systemClock,
      network: {
        ...edge,
        gate,
        prefaces: this.#makePrefaces(),
        threads: this.#threads,
        isMemoryShort: () => this.#memory?.isShort === true,
      },
      afterTurn: (nowMs) => {
        // Handshakes take memory before the state machine sees their connections.
        const { ready, tlsStats } = this.#peer;
        const isIdle = ready.sleepMs > TURN_INTERVAL_MS && tlsStats.handshakes.outstanding === 0;
        this.#memory?.afterTurn(nowMs, isIdle);
        this.#space?.hurry(this.#peer.diskReportDelayMs);
      },
      onEvents: log,
      onExit: this.#reportingFullDisk(onExit),
    });
    this.#health = edge.health === null ? null : this.#makeHealthServer(edge.health, gate);
    this.#extras = this.#makeExtras(gate);
  }

  /**
   * Rejects with a ConfigError if the health port cannot be opened or zoo.cfg cannot be backed up.
   */
  async start(): Promise<void> {
    const { backsUpConfig, directories } = this.#settings.edge;
    const warn = (message: string): void => this.#logLine('warn', 'Peer', message);
    const backUp = () => this.#configs?.backUp();
    if (backsUpConfig) await withSpace(this.#settings, warn, backUp).catch(endWith(EXIT_WRITE));
    await this.#openKerberos();
    const { ready } = this.#peer;
    ready.processTimes = () => processTimes(this.#threads?.busyMs ?? 0);
    ready.processSize = { coreCount: coreCount(), ioThreadCount: this.#threads?.count ?? 0 };
    await watchOpenFiles((count, countMax) => this.#peer.onOpenFiles(count, countMax));
    this.#space = await watchDiskSpace(directories, (spaces) => this.#peer.onDiskSpace(spaces));
    await this.#threads?.started();
    const { memoryLimitBytes } = this.#settings.edge;
    this.#memory = new MemoryWatch(memoryLimitBytes, this.#peer, this.#threads);
    const isServing = () => this.#peer.status().serving;
    removeMarkerInTime(directories, isServing, warn);
    if (this.#health !== null) {
      const port = await this.#health.start().catch(endWith(EXIT_HEALTH_PORT));
      reportPort('health', port);
      const at = `http://${this.#settings.edge.health?.host}:${port}/ready`;
      this.#logLine('info', 'HealthServer', `Serving health checks at ${at}`);
    }
    for (const extra of this.#extras) await this.#startExtra(extra);
    letYoungGenerationGrow(true);
    this.#loop.start();
    this.#audit('serverStart', 'success');
  }

  stop(): void {
    this.#audit('serverStop', 'invoked');
    this.#loop.stop();
  }

  status(): PeerStatus {
    return this.#peer.status();
  }

  /** Serves the reloads that super users ask for, and watches the files. */
  reloadFrom(source: SettingsSource, reloadLog: (edge: EdgeSettings) => void): void {
    const reloader = new Reloader(this.#settings, source, {
      apply: (settings) => {
        reloadLog(settings.edge);
        this.#settings = settings;
        this.#loop.wake();
        return this.#peer.reload(settings.peer);
      },
      onState: (state) => this.#peer.onSettingsState(state),
      onUnasked: () => this.#reload(false),
      log: (level, message) => this.#logLine(level, 'QuorumPeerConfig', message),
    });
    this.#peer.ready.reload = (isPreview): MemberReport => {
      return { ...reloader.reload(isPreview), unlistedSids: this.#peer.unlistedSids };
    };
    reloader.start();
  }

  /** Answers `zabra reload zoo.cfg`; an unknown command gets an empty answer. */
  answerLocally(command: string): string {
    const isPreview = command === SuperCommand.PREVIEW_RELOAD;
    const isKnown = isPreview || command === SuperCommand.RELOAD;
    return isKnown ? JSON.stringify(this.#reload(isPreview)) : '';
  }

  /** Reloads on behalf of the user that owns the process. */
  #reload(isPreview: boolean): ReloadReport {
    const wasAudited = this.#settings.peer.auditEnabled;
    const report = this.#peer.ready.reload(isPreview);
    const { auditEnabled, userName } = this.#settings.peer;
    if (isPreview || !(wasAudited || auditEnabled)) return report;
    const [level, result] = report.error === null ? AUDITED_SUCCESS : AUDITED_FAILURE;
    this.#logLine(level, AUDIT_SOURCE, auditServer(userName, 'reload', result));
    return report;
  }

  setOpenHosts(hosts: readonly string[]): void {
    this.#peer.setOpenHosts(hosts);
  }

  /** A one-line status summary for operators. */
  statusLine(): string {
    const { role, phase, currentEpoch, lastProcessedZxid, ...counts } = this.#peer.status();
    return [
      `${role} in ${phase}`,
      `epoch ${currentEpoch}`,
      `zxid 0x${lastProcessedZxid.toString(16)}`,
      `connections ${counts.connectionCount}`,
      `outstanding requests ${counts.outstandingRequestCount}`,
      `memory ${Math.round(process.memoryUsage.rss() / MIB)} MiB`,
    ].join(', ');
  }

  #makePrefaces(): LoopParts['network']['prefaces'] {
    const { peer, edge } = this.#settings;
    const prefaces = serverPrefaces(edge, this.#log, this.#peer.tlsStats, this.#threads);
    if (!edge.admitsListedOnly) return prefaces;
    const members = () => (this.#peer.status().ensemble ?? peer.ensemble)?.members ?? [];
    const listed = new ListedMembers({
      card: new MemberCard(path.join(edge.directories.snap, MEMBER_KEY_FILE)),
      members: () =>
        members().flatMap(({ sid, addresses }) => {
          return addresses.map(({ host, electionPort: port }) => {
            return { host, port, isOwn: sid === peer.sid };
          });
        }),
      warn: (message) => this.#logLine('warn', 'QuorumPeer', message),
    });
    listed.introduce();
    const { preface } = listed;
    return { ...prefaces, election: preface, quorum: preface, observerMaster: preface };
  }

  #makeThreads(gate: SocketGate, onExit: LoopParts['onExit']): IoThreads | null {
    const { ioThreadCount: count, sharedReads, memoryLimitBytes } = this.#settings.edge;
    if (count === 0) return null;
    const objection = threadMemoryObjection(count, memoryLimitBytes);
    if (objection !== null) throw refusal(objection);
    const onDeath = (reason: string): void => {
      this.#logLine('error', 'NIOServerCnxnFactory', reason);
      onExit({ code: EXIT_UNEXPECTED, reason });
    };
    const threads = new IoThreads({ count, sharedReads, gate, onDeath });
    this.#logLine('info', 'NIOServerCnxnFactory', `I/O threads for client connections: ${count}`);
    return threads;
  }

  async #openKerberos(): Promise<void> {
    const { kerberos } = this.#settings.edge;
    if (kerberos === null) return;
    this.#kerberos = await KerberosAdapter.open(
      kerberos,
      (answer) => this.#loop.onSaslAnswer(answer),
      (message) => this.#logLine('warn', 'Login', message),
    ).catch(({ message }: Error) => {
      throw refusal(`Cannot log in with Kerberos: ${message}`);
    });
  }

  #makeHealthServer(place: HttpAddress, gate: SocketGate): HealthServer {
    const { memoryBytes, metricNames: names, configText } = this.#settings.edge;
    const onError = (message: string): void => this.#logLine('warn', 'HealthServer', message);
    const isStopping = (): boolean => this.isStopping;
    const protections = protectionsIn(configText);
    const options = { ...place, memoryBytes, names, gate, onError, isStopping, protections };
    return new HealthServer(this.#peer, options);
  }

  #makeExtras(gate: SocketGate): Extra[] {
    const { admin, metrics, health, directories } = this.#settings.edge;
    const directory = directories.snap;
    const extras: Extra[] = [];
    if (metrics !== null && metrics.port !== health?.port) {
      const make = () => this.#makeHealthServer(metrics, gate);
      extras.push({ name: 'metrics', place: metrics, make });
    }
    if (admin !== null) {
      const make = () =>
        new AdminServer(this.#peer.admin, adminWorld(this.#settings), {
          ...admin,
          directory,
          preface: adminPreface(admin, this.#log, this.#peer.tlsStats),
          gate,
          warn: (message) => this.#logLine('warn', 'JettyAdminServer', message),
          inform: (message) => this.#logLine('info', 'JettyAdminServer', message),
        });
      extras.push({ name: 'AdminServer', place: admin, make });
    }
    return extras;
  }

  async #startExtra({ name, place, make }: Extra): Promise<void> {
    try {
      const port = await make().start();
      reportPort(name, port);
      const at = formatHostPort({ host: place.host, port });
      this.#logLine('info', 'JettyAdminServer', `Started ${name} on ${at}`);
    } catch (error) {
      const reason = `Cannot start on ${formatHostPort(place)}: ${(error as Error).message}`;
      this.#logLine('warn', 'JettyAdminServer', closedPortWarning(name, reason));
    }
  }

  #audit(...what: Tail<Parameters<typeof auditServer>>): void {
    const { auditEnabled, userName } = this.#settings.peer;
    if (auditEnabled) this.#logLine('info', AUDIT_SOURCE, auditServer(userName, ...what));
  }

  #noteFull(isFull = false): boolean {
    this.#hasFoundDiskFull ||= isFull;
    return isFull;
  }

  #reportingFullDisk(onExit: LoopParts['onExit']): LoopParts['onExit'] {
    return (exit) => {
      if (exit.code === EXIT_WRITE && this.#hasFoundDiskFull) reportFullDisk(exit.reason);
      onExit(exit);
    };
  }

  #logLine(level: LogLevel, source: string, message: string): void {
    this.#log([{ level, thread: 'main', source, message }]);
  }

  #onLogWrite(elapsedMs: number, name: string): void {
    const { edge, peer } = this.#settings;
    if (elapsedMs <= edge.slowLogWriteMs) return;
    this.#peer.onSlowSync();
    const thread = `SyncThread:${peer.sid}`;
    // Operators' alerts match this exact text, including the missing space.
    const message =
      `fsync-ing the write ahead log in ${thread} took ${Math.round(elapsedMs)}ms which will ` +
      'adversely effect operation latency.File size is ' +
      `${this.#disk.reader.sizeBytes('log', name)} bytes. See the ZooKeeper troubleshooting guide`;
    this.#log([{ level: 'warn', thread, source: 'FileTxnLog', message }]);
  }
}

/** Turns the failure of a startup step into a fatal error with this exit code. */
function endWith(code: number): (error: Error) => never {
  return ({ message }) => {
    throw new ConfigError(message, code);
  };
}

/** How often to check whether the `initialize` file can be removed. */
const POLL_MS = 500;

/**
 * Removes the `initialize` file, which allows a server to start without data, once the server has
 * data. It must stay until then, so that a server that crashes in between can start again.
 */
function removeMarkerInTime(
  directories: DataDirectories,
  isServing: () => boolean,
  warn: (message: string) => void,
): void {
  const marker = initializeMarkerPath(directories);
  if (!fs.existsSync(marker)) return;
  const remove = (): void => {
    try {
      fs.rmSync(marker, { force: true });
    } catch (error) {
      // If the file stays, this server could start empty after losing its data.
      warn(`Cannot remove "${marker}", remove it manually: ${(error as Error).message}`);
    }
  };
  if (hasHistory(directories)) {
    remove();
    return;
  }
  const timer = setInterval(() => {
    if (!isServing()) return;
    remove();
    clearInterval(timer);
  }, POLL_MS);
  timer.unref();
}
