/**
 * What the machine wants done: lanes that the driver (`io/loop`, `sim/ensemble`) drains once per
 * turn, after `Peer.endTurn`. The machine touches the world in no other way. The lanes are reused;
 * a driver takes what is in them and calls `clear`.
 *
 * Taught in order: the driver calls `onClock`, then the inputs of the turn, then `flushLog`, then
 * `endTurn`; then it submits `disk` (as after `flushLog`), `configs` and `sasl`, opens `dials` and
 * `listens`, writes each of `outputs` in one write, prints `events`, and looks at `wantsTurn` (call
 * `endTurn` again soon) and `exit` (end the process).
 */

import type { JuteWriter } from '@zabra/protocol';
import type { DiskRequest } from '../../log/disk.ts';
import type { EnsembleConfig } from '../../zab/ensemble-config.ts';

/** Which of a server's ports a connection or listener belongs to. */
export type LinkKind = 'election' | 'quorum' | 'observerMaster';
/** `secureClient` speaks TLS from the first byte on; to the machine it is a client like others. */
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
  /** In the order of their offsets; only with `Ready.takesShared`. The driver sets it to null. */
  shared?: SharedBytes[] | null;
  /** Close the connection once everything written so far has left. */
  closeAfterFlush: boolean;
  /** An answer is being written that ends the connection, though the other side says no more. */
  isAnswering: boolean;
  /** Close at once and drop what was not written yet. */
  destroy: boolean;
  /** Stop reading from the socket until it is false again (back pressure). */
  pauseReading: boolean;
  /** Already in `Ready.outputs` this turn. */
  touched: boolean;
  /** Set by the driver: bytes handed to the network and not yet taken by it. */
  unsentBytes: number;
}

export interface Dial {
  /** The link's output, under whose `id` the driver reports what becomes of the dial. */
  readonly output: Output;
  readonly kind: LinkKind;
  readonly host: string;
  readonly port: number;
}

export interface Listen {
  readonly kind: ListenKind;
  readonly host: string;
  readonly port: number;
  readonly open: boolean;
}

/**
 * A step in the life of a configuration, for the files beside zoo.cfg; done in order, and complete
 * when it is on stable storage.
 */
export interface StoreConfig {
  /** The driver reports what became of it under this number. */
  readonly token: number;
  /** `withdrawn`: it was proposed and will never be committed. */
  readonly kind: 'proposed' | 'committed' | 'withdrawn';
  readonly config: EnsembleConfig;
  /** No proposed configuration is left then. */
  readonly isSettled: boolean;
}

/** A token of a SASL exchange that the world has to answer; one at a time for each. */
export interface SaslStep {
  readonly lane: Output['lane'];
  readonly connectionId: number;
  /** Whom we dialed, and are to convince; null where somebody came. */
  readonly target: string | null;
  readonly token: Uint8Array;
}

export interface SaslAnswer {
  readonly lane: Output['lane'];
  readonly connectionId: number;
  /** For the other side; null when there is nothing more to say. */
  readonly token: Uint8Array | null;
  /** Who it is, once that is proved; of one that we dialed, its name. */
  readonly userName: string | null;
  /** Why it is nobody. */
  readonly failure: string | null;
}

export type LogLevel = 'error' | 'warn' | 'info' | 'debug';

/** A log line as data; log4j, logback and JSON lines are renderers of it. */
export interface LogEvent {
  readonly level: LogLevel;
  /** Thread-like name in log4j lines, e.g. `QuorumPeer[myid=1]`. */
  readonly thread: string;
  /** Class-like name of the room that speaks, e.g. `Leader`. */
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
  readonly configs: StoreConfig[] = [];
  readonly sasl: SaslStep[] = [];
  readonly outputs: Output[] = [];
  readonly events: LogEvent[] = [];
  wantsTurn = false;
  exit: Exit | null = null;
  /** Set by a driver that writes `Output.shared`. */
  takesShared = false;
  /**
   * Set by a driver in whose world computing takes time. Called before long work, it writes the
   * outputs of links at once instead of after the turn, and does not call the machine.
   */
  flushLinks: () => void = () => undefined;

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
    if (this.configs.length > 0) this.configs.length = 0;
    if (this.sasl.length > 0) this.sasl.length = 0;
    this.outputs.length = 0;
    if (this.events.length > 0) this.events.length = 0;
    this.wantsTurn = false;
  }
}
