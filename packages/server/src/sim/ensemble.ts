/**
 * Simulates a whole ensemble in one thread: real `Peer` servers on a simulated network and
 * simulated disks, with all checkers attached. The checkers observe only from outside: bytes on the
 * network and the disks, what clients see, and each server's `status()`.
 */

import { assert, type Prng } from '@zabra/protocol';
import type { DiskRequest } from '../log/disk.ts';
import { INTENT_FILE, zxidOfSegmentName, zxidOfSnapshotName } from '../log/file-names.ts';
import { keepsSegment, keepsSnapshot, readIntent } from '../log/intent.ts';
import type { PeerStatus } from '../peer/api/peer-status.ts';
import type { Exit, LogEvent } from '../peer/api/ready.ts';
import type { Peer } from '../peer/peer.ts';
import { type EnsembleConfig, memberOf } from '../zab/ensemble-config.ts';
import { formatEnsembleText, parseEnsembleText } from '../zab/ensemble-text.ts';
import { Checkers } from './checkers/checkers.ts';
import { durableReader } from './checkers/durable-history.ts';
import { makeMembers } from './sim-member.ts';
import type { ServerObserver, SimServer } from './sim-server.ts';
import type { Trace } from './trace.ts';
import { hideDeclarations } from './undeclared.ts';
import { ensembleOf, joinerConfig, sidOf } from './world/member-config.ts';
import type { Plan } from './world/plan.ts';
import type { Endpoint, SimNet } from './world/sim-net.ts';

/** Receives the events that the run may react to. */
export interface EnsembleListener {
  onStarted?(server: SimServer<Peer>): void;
  onTurnEnd?(server: SimServer<Peer>): void;
  onSubmitted?(server: SimServer<Peer>, request: DiskRequest): void;
  onStored?(server: SimServer<Peer>): void;
  onEvent?(server: SimServer<Peer>, event: LogEvent): void;
  onEnded?(server: SimServer<Peer>): void;
}

export class SimEnsemble {
  readonly net: SimNet;
  readonly servers: readonly SimServer<Peer>[];
  readonly checkers: Checkers;
  listener: EnsembleListener | null = null;
  /** Every peer that has run so far. */
  readonly #peers: Peer[] = [];
  readonly #undeclared: readonly number[];
  readonly #keepsNoClients: boolean;
  readonly #trace: Trace;

  constructor(net: SimNet, plan: Plan, prng: Prng, trace: Trace) {
    this.net = net;
    this.checkers = new Checkers(formatEnsembleText(ensembleOf(plan)), plan.localSessions);
    this.checkers.ledger.model.messageBytesMax = plan.settings.juteMaxBufferBytes ?? Infinity;
    this.checkers.durability.hasUndeclared = plan.undeclared.length > 0;
    this.checkers.clientWire.undeclared = plan.undeclared;
    this.checkers.hasIoThreads = plan.hasIoThreads;
    this.#undeclared = plan.undeclared;
    this.#keepsNoClients = plan.settings.keepClientsMs === 0;
    this.#trace = trace;
    this.servers = makeMembers(net, plan, prng, this.#observer(), () => this.#present());
    for (const { sid, disk } of this.servers) {
      this.checkers.durability.addServer(sid, disk);
    }
    net.onSent = (from, bytes) => this.#onSent(from, bytes);
    net.onRead = (at, bytes) => this.checkers.clientWire.onRead(at, bytes);
    net.onClosing = (at) => this.checkers.clientWire.onClosing(at);
  }

  /** The status of each running server, in sid order. */
  statuses(): PeerStatus[] {
    return this.servers.flatMap(({ machine }) => (machine === null ? [] : [machine.status()]));
  }

  /**
   * Cuts a server's power and erases its volume. Skipped while another server is recovering from
   * such a loss, or if too few servers with data would remain, since committed data could be lost.
   */
  loseVolume(server: SimServer<Peer>): void {
    const { durability } = this.checkers;
    if (durability.isBeingBrought || durability.isNeeded(server.sid)) return;
    this.#trace.note(nameOf(server), 'loses its volume');
    server.cutPower();
    server.disk.erase();
    durability.onVolumeLost(server.sid, server.disk);
  }

  /** The sum of a counter over all past and present processes. */
  total(metric: string): number {
    return this.totals([metric])[metric] as number;
  }

  /** Like `total`, for several counters at the cost of one. */
  totals<Name extends string>(metrics: readonly Name[]): Record<Name, number> {
    const sums = new Map<string, number>(metrics.map((name) => [name, 0]));
    for (const { name, value } of this.#peers.flatMap((peer) => peer.metrics())) {
      if (sums.has(name)) sums.set(name, (sums.get(name) as number) + value);
    }
    return Object.fromEntries(sums) as Record<Name, number>;
  }

  /** Writes the current member list to a stopped server's configuration, as an operator would. */
  tell({ sid, configs }: SimServer<Peer>): void {
    const present = this.#present();
    configs.committed = memberOf(present, sid) === null ? joinerConfig(sid, present) : present;
  }

  /** The committed configuration, as an operator would read it from /zookeeper/config. */
  #present(): EnsembleConfig {
    const { config } = parseEnsembleText(this.checkers.configurations.latest.text);
    assert(config !== null, 'Cannot parse the committed configuration');
    return config;
  }

  #onSent(from: Endpoint, bytes: Uint8Array): void {
    const { connection, host, other } = from;
    const isUndeclared = (one: string) => this.#undeclared.includes(sidOf(one));
    if (isUndeclared(host) || isUndeclared(other.host)) hideDeclarations(bytes);
    this.#trace.bytes(`connection ${connection.id}`, from.host, bytes, 0, bytes.length);
    this.checkers.onSent(from, sidOf, bytes);
  }

  #observer(): ServerObserver<Peer> {
    const { checkers } = this;
    return {
      onStarted: (server) => {
        this.#trace.note(nameOf(server), 'starts');
        this.#peers.push(server.machine as Peer);
        checkers.onStarted(server.sid, server.lifeCount);
        this.listener?.onStarted?.(server);
      },
      onTurnEnd: (server) => {
        const { sid, machine } = server;
        checkers.clientWire.onTurnEnd(sid, this.net.clock.nowUs);
        if (machine === null) return;
        const status = machine.status();
        checkers.onStatus(sid, status);
        const isBetween = !status.serving && !status.readOnly && !status.keepsClients;
        if (isBetween && this.#keepsNoClients) checkers.clientWire.expectNoClients(sid);
        this.listener?.onTurnEnd?.(server);
      },
      onSubmitted: (server, request) => this.listener?.onSubmitted?.(server, request),
      onStored: (server, request, error) => {
        this.#trace.note(nameOf(server), `disk ${request.kind}`, request.token);
        if (error !== null) return;
        if (forgetDeletedFiles(server, request)) checkers.durability.history(server.sid).readAll();
        checkers.onStored(server.sid, request);
        this.listener?.onStored?.(server);
      },
      onEvent: (server, event) => {
        this.#trace.line(nameOf(server), `${event.level} ${event.source}: ${event.message}`);
        checkers.onLogged(server.sid, event.message);
        this.listener?.onEvent?.(server, event);
      },
      onEnded: (server, exit) => this.#onEnded(server, exit),
      onThrown: ({ sid }, error) => checkers.onThrown(sid, error),
    };
  }

  #onEnded(server: SimServer<Peer>, exit: Exit | null): void {
    const how = exit === null ? 'is gone' : `ends with ${exit.code}: ${exit.reason}`;
    this.#trace.line(nameOf(server), how);
    const diskFailed = server.disk.counts.failedSyncCount > 0;
    this.checkers.onEnded(server.sid, exit, diskFailed);
    this.listener?.onEnded?.(server);
  }
}

/** The checkers still see deleted files until the server discards that part of its history. */
function forgetDeletedFiles({ disk }: SimServer<Peer>, request: DiskRequest): boolean {
  if (request.kind !== 'replace' || request.name !== INTENT_FILE) return false;
  const intent = readIntent(durableReader(disk));
  const isGivenUp = (name: string): boolean =>
    (zxidOfSegmentName(name) >= 0 && (intent === null || !keepsSegment(intent, name))) ||
    (intent?.kind === 'install' && zxidOfSnapshotName(name) >= 0 && !keepsSnapshot(intent, name));
  return disk.dropDeleted(isGivenUp);
}

function nameOf({ sid }: SimServer<Peer>): string {
  return `server ${sid}`;
}
