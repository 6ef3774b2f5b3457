/**
 * Defines the queues in which the server requests I/O. The server is a state machine and does no
 * I/O itself. A driver (the event loop in `io/loop`, or the simulator) performs the queued requests
 * once per loop iteration, called a turn. The driver then empties the queues with `clear`.
 *
 * One turn has these steps:
 *
 * 1. The driver passes the time and all new input to the server, and calls `flushLog`.
 * 2. It starts the queued disk operations (`disk`), and calls `endTurn`.
 * 3. It starts any further disk operations, configuration file writes (`configs`) and SASL work.
 * 4. It opens outgoing connections (`dials`), opens or closes ports (`listens`), and resolves host
 *    names (`lookups`).
 * 5. It sends each connection's output in one write (`outputs`), and prints log lines (`events`).
 * 6. It runs another turn soon if `wantsTurn` is set, or else after `sleepMs` at the latest. It
 *    exits if `exit` is set.
 */

import type { ReloadReport } from './commands.ts';
import type { JuteWriter } from '@zabra/protocol';
import type { DiskRequest } from '../../log/disk.ts';
import type { ProposedConfig } from '../../zab/ensemble-config.ts';

/** The longest time between two turns, unless `Ready.sleepMs` allows more. */
export const TURN_INTERVAL_MS = 20;

/** Which of a server's ports a connection or listener belongs to. */
export type LinkKind = 'election' | 'quorum' | 'observerMaster';
/** `secureClient` uses TLS from the first byte; the machine treats it like any other client. */
export type ListenKind = LinkKind | 'client' | 'secureClient';

export function isLinkKind(kind: ListenKind): kind is LinkKind {
  return kind === 'election' || kind === 'quorum' || kind === 'observerMaster';
}

/** Immutable bytes that belong at offset `at` of an output's `bytes`, and were not copied there. */
export interface SharedBytes {
  readonly at: number;
  readonly bytes: Uint8Array;
}

/** One connection's pending output. The driver takes `bytes` and resets it. */
export interface Output {
  readonly id: number;
  readonly lane: 'client' | 'link';
  readonly bytes: JuteWriter;
  /** Sorted by offset, and used only with `Ready.takesShared`. The driver resets it to null. */
  shared?: SharedBytes[] | null;
  /** While true, the driver sends nothing and ignores `closeAfterFlush`. */
  readonly isWithheld?: boolean;
  /**
   * The lease of what was flushed last ends at this time. A driver that cannot pass those bytes to
   * the socket before then holds them, and touches the output to get a later time.
   */
  readonly sendByMs?: number;
  /** The same time on the wall clock, which keeps running while the host is suspended. */
  readonly sendByWallMs?: number;
  /** Close the connection once everything written so far has been sent. */
  closeAfterFlush: boolean;
  /** A final response is being written, so the connection stays open if the peer half-closes it. */
  isAnswering: boolean;
  /** Close at once and drop what was not written yet. */
  destroy: boolean;
  /** Stop reading from the socket until it is false again (back pressure). */
  pauseReading: boolean;
  /** Already in `Ready.outputs` this turn. */
  touched: boolean;
  /** Set by the driver: bytes queued for sending that the network has not accepted yet. */
  unsentBytes: number;
  /** Set by the driver, if it can: the kernel's memory for a client's queues, unless light. */
  kernelInputBytes?: number;
  kernelOutputBytes?: number;
  /** The driver calls this in step 1 of a turn, soon after those sizes have changed. */
  onKernelBytes?(): void;
}

/** Empties the output, and returns a copy of it. For drivers that have no vectored write. */
export function takeOutput(output: Output): Uint8Array {
  const own = output.bytes.toBytes();
  const shared = output.shared ?? [];
  output.bytes.reset();
  if (shared.length === 0) return own;
  output.shared = null;
  const all = new Uint8Array(shared.reduce((sum, { bytes }) => sum + bytes.length, own.length));
  let [from, to] = [0, 0];
  for (const { at, bytes } of [...shared, { at: own.length, bytes: new Uint8Array(0) }]) {
    all.set(own.subarray(from, at), to);
    all.set(bytes, to + at - from);
    [from, to] = [at, to + at - from + bytes.length];
  }
  return all;
}

export interface Dial {
  /** The link's output. The driver reports the result of the dial under its `id`. */
  readonly output: Output;
  readonly kind: LinkKind;
  readonly host: string;
  readonly port: number;
  /** The IP address to use instead of resolving `host`, which a certificate must still name. */
  readonly address?: string | undefined;
}

export interface Listen {
  readonly kind: ListenKind;
  readonly host: string;
  readonly port: number;
  readonly open: boolean;
}

/**
 * A request to record a configuration's state in the files next to zoo.cfg. Requests run in order
 * and complete when they are on stable storage.
 */
export interface StoreConfig {
  /** As for the requests of `log/disk`. */
  readonly resumes?: true;
  /** The driver reports the result under this token. */
  readonly token: number;
  /** `withdrawn`: it was proposed and will never be committed. */
  readonly kind: 'proposed' | 'committed' | 'withdrawn';
  readonly config: ProposedConfig;
  /** No proposed configuration remains after this request. */
  readonly isSettled: boolean;
}

/** A SASL token for the driver to process; at most one is pending per exchange. */
export interface SaslStep {
  readonly lane: Output['lane'];
  readonly connectionId: number;
  /** The peer to authenticate to on an outgoing connection; null on an incoming one. */
  readonly target: string | null;
  readonly token: Uint8Array;
}

export interface SaslAnswer {
  readonly lane: Output['lane'];
  readonly connectionId: number;
  /** The token for the other side; null if there is nothing more to send. */
  readonly token: Uint8Array | null;
  /** The authenticated user; on an outgoing connection, the peer's name. */
  readonly userName: string | null;
  /** Why authentication failed. */
  readonly failure: string | null;
}

export type LogLevel = 'error' | 'warn' | 'info' | 'debug';

/** A structured log record, which can be rendered in log4j, logback or JSON format. */
export interface LogEvent {
  readonly level: LogLevel;
  /** Thread-like name in log4j lines, e.g. `QuorumPeer[myid=1]`. */
  readonly thread: string;
  /** Class-like name of the module that logs, e.g. `Leader`. */
  readonly source: string;
  readonly message: string;
}

export interface Exit {
  readonly code: number;
  readonly reason: string;
}

export class Ready {
  readonly disk: DiskRequest[] = [];
  readonly dials: Dial[] = [];
  readonly listens: Listen[] = [];
  /** Host names to resolve in advance, so that a later dial works during a DNS outage. */
  readonly lookups: string[] = [];
  readonly configs: StoreConfig[] = [];
  readonly sasl: SaslStep[] = [];
  readonly outputs: Output[] = [];
  readonly events: LogEvent[] = [];
  wantsTurn = false;
  /** Without input, the next turn is due this long after the start of this one. */
  sleepMs = TURN_INTERVAL_MS;
  exit: Exit | null = null;
  /** Set by a driver that writes `Output.shared`. */
  takesShared = false;
  /**
   * Set by drivers that run in real time. Called before long work, it sends the outputs of peer
   * links immediately instead of after the turn. It does not call the machine.
   */
  flushLinks: () => void = () => undefined;
  /** Set by drivers that run in real time: for how long the current turn has run, in ms. */
  turnMs: () => number = () => 0;
  /** Set by the same drivers: the wall clock at this moment, in ms. */
  exactWallMs: () => number | null = () => null;
  /** Only for metrics. A driver that has a process of its own sets it. */
  processTimes: () => ProcessTimes = () => ({ cpuMs: 0, busyMs: 0, ioBusyMs: 0 });
  /** Likewise: the cores that the process could use at its start, and its I/O threads. */
  processSize = { coreCount: 0, ioThreadCount: 0 };
  /** Reads the files again for a super user, and calls `Peer.reload` before it returns. */
  reload: (isPreview: boolean) => ReloadReport = () => {
    return { error: 'this server has no files', changes: [], deferred: [], closedCount: 0 };
  };

  /** Marks an output as having something for the driver to do this turn. */
  touch(output: Output): void {
    if (output.touched) return;
    output.touched = true;
    this.outputs.push(output);
  }

  log(level: LogLevel, thread: string, source: string, message: string): void {
    this.events.push({ level, thread, source, message });
  }

  /** Called by the driver after it has taken everything. `exit` stays. */
  clear(): void {
    for (const output of this.outputs) output.touched = false;
    // Setting a length is a call into the runtime, even if it does not change.
    if (this.disk.length > 0) this.disk.length = 0;
    if (this.dials.length > 0) this.dials.length = 0;
    if (this.listens.length > 0) this.listens.length = 0;
    if (this.lookups.length > 0) this.lookups.length = 0;
    if (this.configs.length > 0) this.configs.length = 0;
    if (this.sasl.length > 0) this.sasl.length = 0;
    this.outputs.length = 0;
    if (this.events.length > 0) this.events.length = 0;
    this.wantsTurn = false;
  }
}

/** Totals since the start of the process. */
export interface ProcessTimes {
  readonly cpuMs: number;
  /** The time in which the event loop was not waiting for input. */
  readonly busyMs: number;
  /** Likewise for the I/O threads, on average. */
  readonly ioBusyMs: number;
}
