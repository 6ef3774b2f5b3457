/**
 * Implements the AdminServer commands that read a server's state or reset a counter (operations.md
 * 2.4). Names, keys and their order match ZooKeeper's, because dashboards and scripts parse them.
 * Commands that need authentication are in `admin/`.
 */

import { counterOf, epochOf, formatHostPort, type HostPort, int64Decimal } from '@zabra/protocol';
import type { EnsembleConfig, Member } from '../../zab/ensemble-config.ts';
import type { LearnerHandler } from '../../zab/leader/learner-handler.ts';
import type { Summary } from '../context/summary.ts';
import {
  briefConnections,
  connections,
  dump,
  watches,
  watchesByPath,
  watchSummary,
} from './admin-lists.ts';
import {
  javaDouble,
  monitorEntries,
  resetConnections,
  type WordView,
} from './four-letter-words.ts';
import { Elements, Entries, type Entry, type Json, type Members, NumberText } from './json-text.ts';

export interface AdminView extends WordView {
  readonly ensemble: EnsembleConfig | null;
  readonly leaderSid: number;
  /** The member's phase; `''` on a standalone server. */
  readonly phase: string;
  /** The observers that this server serves. */
  observerHandlers(): Iterable<LearnerHandler>;
  readonly servesObservers: boolean;
  readonly syncedObserverCount: number;
  readonly uptimeMs: number;
  /** -1 if there is no snapshot. */
  readonly snapshotZxid: number;
}

/** Information that requires access to the file system or the process. */
export interface AdminWorld {
  readonly properties: ReadonlyMap<string, string>;
  /** The configuration file of a standalone server. */
  readonly configText: string | null;
  /** Seconds since 1970. */
  snapshotTime(zxid: number): number;
}

/** A `public` reader does not get the names that an ACL closes while the report is being sent. */
export type Reader = 'privileged' | 'public';

export interface Question {
  /** By name; the first value of a repeated one. */
  readonly parameters: ReadonlyMap<string, string>;
  readonly reader: Reader;
}

/** An error, or the fields that precede `command` in the response. */
type Result = string | Members | Iterable<Entry>;
type Run = (view: AdminView, question: Question, world: AdminWorld) => Result;

interface Command {
  /** The first name is the one shown in responses. */
  readonly names: readonly [string, ...string[]];
  /** Whether the command requires the server to be serving clients. */
  readonly needsServing: boolean;
  readonly run: Run;
}

const NOT_SERVING = 'This ZooKeeper instance is not currently serving requests';

const COMMANDS: readonly Command[] = [
  serving('configuration conf config', configuration),
  serving('connection_stat_reset crst', ({ lists }) => {
    resetConnections(lists);
    return {};
  }),
  serving('connections cons', ({ lists }) => connections(lists)),
  serving('dirs', (view) => ({
    datadir_size: view.directoryBytes('snap'),
    logdir_size: view.directoryBytes('log'),
  })),
  withPaths('dump', dump),
  always('environment env envi', ({ config }) => [
    ['zookeeper.version', config.versionText],
    ...config.environment(),
  ]),
  always('get_trace_mask gtmk', traceMask),
  serving('hash', ({ lists }) => ({
    digests: lists.digests.entries.map(({ zxid, hi, lo }) => ({
      zxid,
      digest: new NumberText(int64Decimal(hi | 0, lo | 0)),
      digest_version: 2,
    })),
  })),
  serving('initial_configuration icfg', (_view, _question, { configText }) => ({
    initial_configuration: configText,
  })),
  serving('is_read_only isro', ({ isReadOnly }) => ({ read_only: isReadOnly })),
  serving('last_snapshot lsnp', ({ snapshotZxid }, _question, world) => ({
    zxid: snapshotZxid < 0 ? 'f'.repeat(16) : snapshotZxid.toString(16),
    timestamp: snapshotZxid < 0 ? -1 : world.snapshotTime(snapshotZxid),
  })),
  serving('leader lead', leader),
  always('monitor mntr', monitorEntriesOf),
  serving('observer_connection_stat_reset orst', (view) => {
    for (const { traffic } of view.observerHandlers()) traffic.reset();
    return {};
  }),
  serving('observers obsr', observers),
  serving('ruok', () => ({})),
  serving('server_stats srvr', serverStats),
  always('set_trace_mask stmk', setTraceMask),
  serving('stat_reset srst', ({ stats }) => {
    stats.resetTraffic();
    return {};
  }),
  serving('stats stat', (view) => ({ ...serverStats(view), ...briefConnections(view.lists) })),
  always('system_properties sysp', (_view, _question, { properties }) =>
    [...properties].toSorted(([a], [b]) => (a < b ? -1 : 1)),
  ),
  serving('voting_view', votingView),
  serving('watch_summary wchs', ({ lists }) => watchSummary(lists)),
  withPaths('watches wchc', watches),
  withPaths('watches_by_path wchp', watchesByPath),
  always('zabstate', zabState),
];

const BY_NAME = new Map(
  COMMANDS.flatMap((command) => command.names.map((name) => [name, command])),
);

/** Primary names, for the page that lists the commands. */
export const ADMIN_COMMANDS: readonly string[] = COMMANDS.map(({ names }) => names[0]);

/** What health checks and monitoring read. These show nothing about znodes or clients. */
const PROBES = ['is_read_only', 'leader', 'monitor', 'ruok', 'server_stats', 'zabstate'];
const WITH_PATHS = ['dump', 'watches', 'watches_by_path'];

/** What a command reveals, which decides who may run it. */
export function contentOf(name: string): 'probe' | 'report' | 'paths' {
  const [first = ''] = BY_NAME.get(name)?.names ?? [];
  if (PROBES.includes(first)) return 'probe';
  return WITH_PATHS.includes(first) ? 'paths' : 'report';
}

/** Null for a command that does not exist. */
export function answerCommand(
  name: string,
  question: Question,
  view: AdminView,
  world: AdminWorld,
): Json | null {
  const command = BY_NAME.get(name);
  if (command === undefined) return null;
  if (command.needsServing && !view.serving && !view.isReadOnly) {
    return { command: name, error: NOT_SERVING };
  }
  const result = command.run(view, question, world);
  const [first] = command.names;
  if (typeof result === 'string') return { error: result, command: first };
  return new Entries(completed(result, first));
}

function* completed(result: Members | Iterable<Entry>, command: string): Generator<Entry> {
  yield* Symbol.iterator in result ? (result as Iterable<Entry>) : Object.entries(result);
  yield ['command', command];
  yield ['error', null];
}

function serving(names: string, run: Run): Command {
  return { names: names.split(' ') as [string, ...string[]], needsServing: true, run };
}

function withPaths(names: string, list: typeof dump): Command {
  return serving(names, ({ lists }, { reader }) => {
    return list(lists, reader === 'privileged' ? () => true : lists.pathFilter());
  });
}

function always(names: string, run: Run): Command {
  return { ...serving(names, run), needsServing: false };
}

function configuration({ config, clientPort }: AdminView): Members {
  return {
    client_port: clientPort,
    data_dir: config.dataDir,
    data_log_dir: config.dataLogDir,
    tick_time: config.tickTimeMs,
    max_client_cnxns: config.maxClientCnxns,
    min_session_timeout: config.minSessionTimeoutMs,
    max_session_timeout: config.maxSessionTimeoutMs,
    server_id: config.ensemble === null ? 0 : config.sid,
    client_port_listen_backlog: -1,
  };
}

function traceMask(view: AdminView): Members {
  const { hi, lo } = view.traceMask;
  return { tracemask: new NumberText(int64Decimal(hi, lo)) };
}

function setTraceMask(view: AdminView, { parameters }: Question): Result {
  const wanted = parameters.get('traceMask');
  const complaint = 'setTraceMask requires long traceMask argument';
  if (wanted === undefined) return complaint;
  if (!/^[+-]?\d{1,19}$/.test(wanted) || BigInt(wanted) !== BigInt.asIntN(64, BigInt(wanted))) {
    return `${complaint}, got ${wanted}`;
  }
  view.traceMask.hi = Number(BigInt.asIntN(32, BigInt(wanted) >> 32n));
  view.traceMask.lo = Number(BigInt.asIntN(32, BigInt(wanted)));
  return traceMask(view);
}

function leader({ ensemble, leaderSid, config }: AdminView): Result {
  if (ensemble === null) return 'server is not initialized';
  const { addresses = [] } = ensemble.members.find(({ sid }) => sid === leaderSid) ?? {};
  return {
    is_leader: leaderSid === config.sid,
    leader_id: leaderSid,
    leader_ip: addresses.map(({ host }) => host).join('|'),
  };
}

function* monitorEntriesOf(view: AdminView): Generator<Entry> {
  yield ['version', view.config.versionText];
  yield ['server_state', view.mode];
  if (view.peerState !== null) yield ['peer_state', view.peerState];
  if (view.observerMasterSid !== null) yield ['observer_master_id', view.observerMasterSid];
  for (const [name, text] of monitorEntries(view)) yield [name, new NumberText(text)];
}

function observers(view: AdminView): Members {
  function* rows(): Generator<Json> {
    for (const handler of view.observerHandlers()) yield observer(handler, view);
  }
  return {
    synced_observers: view.servesObservers ? view.syncedObserverCount : 0,
    observers: new Elements(rows()),
  };
}

function observer(handler: LearnerHandler, { lists }: AdminView): Members {
  const { link, sid, traffic, behindBytes } = handler;
  const { nowMs, wallMs } = lists;
  return {
    remote_socket_address: link.remote.startsWith('/') ? link.remote : `/${link.remote}`,
    sid,
    established: Math.round(wallMs - nowMs + traffic.sinceMs),
    // All queued output is sent in one write.
    queued_packets: behindBytes === 0 ? 0 : 1,
    queued_packets_size: behindBytes,
    packets_received: traffic.received,
    packets_sent: traffic.sent,
    requests: traffic.requests,
    last_zxid: handler.lastSentZxid,
  };
}

function serverStats(view: AdminView): Members {
  const { stats, config, isReadOnly, mode } = view;
  const answers = {
    last_buffer_size: stats.lastResponseBytes,
    min_buffer_size: stats.minResponseBytes,
    max_buffer_size: stats.maxResponseBytes,
  };
  const ofLeader = mode === 'leader' ? { proposal_stats: sizes(stats.proposalBytes) } : {};
  return {
    version: config.versionText,
    read_only: isReadOnly,
    server_stats: {
      packets_sent: stats.packetsSent,
      packets_received: stats.packetsReceived,
      fsync_threshold_exceed_count: stats.slowSyncCount,
      client_response_stats: answers,
      provider_null: false,
      server_state: mode,
      outstanding_requests: stats.outstandingRequests,
      min_latency: stats.latencyMs.min,
      avg_latency: new NumberText(javaDouble(stats.latencyMs.average)),
      max_latency: stats.latencyMs.max,
      data_dir_size: view.directoryBytes('snap'),
      log_dir_size: view.directoryBytes('log'),
      last_processed_zxid: view.zxid,
      num_alive_client_connections: view.connectionCount,
      uptime: Math.round(view.uptimeMs),
      auth_failed_count: stats.authFailedCount,
      non_mtlsremote_conn_count: stats.plainRemoteCount,
      non_mtlslocal_conn_count: stats.plainLocalCount,
    },
    client_response: answers,
    ...ofLeader,
    node_count: view.znodeCount,
  };
}

function sizes({ count, last, min, max }: Summary): Members {
  const isNone = count === 0;
  return {
    last_buffer_size: isNone ? -1 : last,
    min_buffer_size: isNone ? -1 : min,
    max_buffer_size: isNone ? -1 : max,
  };
}

function votingView({ ensemble }: AdminView): Members {
  const voters = (ensemble?.members ?? []).filter(({ role }) => role === 'participant');
  const rows = voters.map((member): Entry => {
    const { quorum, election, client } = portsOf(member);
    const view = {
      server_addresses: quorum.map(formatHostPort),
      election_addresses: election.map(formatHostPort),
      client_address: client,
      learner_type: member.role,
    };
    return [String(member.sid), view];
  });
  return { current_config: new Entries(rows) };
}

function zabState(view: AdminView): Members {
  const { ensemble, config, zxid, phase } = view;
  const member = ensemble?.members.find(({ sid }) => sid === config.sid);
  if (member === undefined || !view.serving) return { voting: false, zabstate: '' };
  const { quorum, election, client } = portsOf(member);
  return {
    myid: config.sid,
    is_leader: view.leaderSid === config.sid,
    quorum_address: addressesOf(quorum),
    election_address: addressesOf(election),
    client_address: client,
    voting: member.role === 'participant',
    last_zxid: `0x${zxid.toString(16)}`,
    zab_epoch: epochOf(zxid),
    zab_counter: counterOf(zxid),
    zabstate: phase,
  };
}

function portsOf({ addresses, client }: Member) {
  return {
    quorum: addresses.map(({ host, quorumPort }) => ({ host, port: quorumPort })),
    election: addresses.map(({ host, electionPort }) => ({ host, port: electionPort })),
    client: client === null ? '' : formatHostPort(client),
  };
}

/** Mirrors the properties of Java's object. Members try every address, so all are reachable. */
function addressesOf(places: readonly HostPort[]): Members {
  const all = places.map(formatHostPort);
  const [one = ''] = all;
  return {
    empty: all.length === 0,
    all_addresses: all,
    all_reachable_addresses: all,
    one,
    reachable_address: one,
    wildcard_addresses: places.map(({ port }) => `0.0.0.0:${port}`),
    all_ports: places.map(({ port }) => port),
    all_host_strings: places.map(({ host }) => host),
    all_reachable_addresses_or_all: all,
    reachable_or_one: one,
  };
}
