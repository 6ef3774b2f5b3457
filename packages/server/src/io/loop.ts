/**
 * Loop connects the server's state machine to real I/O. It works in turns, one per iteration of
 * Node's event loop:
 * - On the first input of a turn, Loop reads the clocks and schedules the end of the turn.
 * - During the turn, Loop passes socket events and I/O completions to the state machine.
 * - At the end of the turn, Loop sends the state machine's output, with one write per connection
 *   regardless of the number of requests. Redis does the same in `beforesleep` (`ae.c`).
 *
 * If there is no input, a timer starts a turn when the state machine's `sleepMs` has passed.
 *
 * The loop makes no decisions and does not interpret the bytes.
 */

import type { Id } from '@zabra/protocol';
import type { DiskRequest } from '../log/disk.ts';
import type { Machine } from '../peer/api/machine.ts';
import {
  type Exit,
  isLinkKind,
  type ListenKind,
  type LogEvent,
  type LogLevel,
  type Output,
  type SaslAnswer,
  type SaslStep,
  type StoreConfig,
  TURN_INTERVAL_MS,
} from '../peer/api/ready.ts';
import type { Clock } from './clock.ts';
import type { Carrier, Connection } from './net/connection.ts';
import { Network, type NetworkEvents, type NetworkOptions } from './net/net.ts';

/** How long shutdown waits for pending output to be delivered. */
const EXIT_FLUSH_MS = 1000;
const EXIT_POLL_MS = 5;

/** Performs the Kerberos exchanges. */
export interface SaslWorld {
  submit(step: SaslStep): void;
  forget(lane: Output['lane'], connectionId: number): void;
}

export interface LoopParts {
  readonly machine: Machine;
  readonly disk: { submit(request: DiskRequest): void };
  /** Null if the configuration cannot change. */
  readonly configs: { submit(request: StoreConfig): void } | null;
  /** Null if the state machine handles SASL itself. */
  readonly sasl: SaslWorld | null;
  readonly clock: Clock;
  readonly network: NetworkOptions;
  /** Called after each turn's output was sent, with the time at which the turn began. */
  readonly afterTurn?: (nowMs: number) => void;
  /** All events of one turn, in order. */
  readonly onEvents: (events: readonly LogEvent[]) => void;
  /** Called once and last, after the state machine has stopped and its output was sent. */
  readonly onExit: (exit: Exit) => void;
}

export class Loop implements NetworkEvents {
  readonly #parts: LoopParts;
  readonly #machine: Machine;
  readonly #network: Network;
  /** Connections whose peer closed its sending side in this turn. */
  readonly #ended: Carrier[] = [];
  #isTurnOpen = false;
  #isExiting = false;
  #nowMs = 0;
  #timer: NodeJS.Timeout | undefined;
  /** When the timer fires; infinite while there is none. */
  #wakeMs: number = Number.POSITIVE_INFINITY;

  constructor(parts: LoopParts) {
    this.#parts = parts;
    this.#machine = parts.machine;
    this.#network = new Network(parts.network, this);
    const { ready } = parts.machine;
    ready.takesShared = true;
    ready.turnMs = () => parts.clock.nowMs() - this.#nowMs;
    ready.exactWallMs = () => parts.clock.wallMs();
    ready.flushLinks = () => {
      for (const output of ready.outputs) if (output.lane === 'link') this.#network.send(output);
    };
  }

  start(): void {
    this.#openTurn();
    this.#machine.start();
  }

  /** Starts a graceful shutdown; `onExit` follows. */
  stop(): void {
    if (this.#isExiting) return;
    this.#openTurn();
    this.#machine.stop();
  }

  /** Opens a turn, so that what the caller now does to the machine takes effect without delay. */
  wake(): void {
    this.#openTurn();
  }

  /** Receives disk completions. */
  onDisk(token: number, error: string | null, isFull = false): void {
    if (this.#isExiting) return;
    this.#openTurn();
    this.#machine.onDisk(token, error, isFull);
    this.#feedDisk();
  }

  /** Receives the completions of configuration writes. */
  onConfigStored(token: number, error: string | null, isFull = false): void {
    if (this.#isExiting) return;
    this.#openTurn();
    this.#machine.onConfigStored(token, error, isFull);
  }

  onSaslAnswer(answer: SaslAnswer): void {
    if (this.#isExiting) return;
    this.#openTurn();
    this.#machine.onSaslAnswer(answer);
  }

  onAccepted(
    kind: ListenKind,
    remoteHost: string,
    remotePort: number,
    proven: readonly Id[] | null,
  ): Output {
    this.#openTurn();
    if (isLinkKind(kind)) return this.#machine.onLinkOpen(kind, remoteHost, remotePort);
    return this.#machine.onClientOpen(remoteHost, remotePort, proven);
  }

  onDialed(connection: Connection, address?: string): void {
    this.#openTurn();
    this.#machine.onDialed(connection.output.id, address);
    // Output that was written while connecting is sent in this turn.
    this.#machine.ready.touch(connection.output);
  }

  onBytes(connection: Carrier, buffer: Uint8Array, start: number, end: number): void {
    if (this.#isExiting) return;
    this.#openTurn();
    const { id, lane } = connection.output;
    if (lane === 'client') this.#machine.onClientBytes(id, buffer, start, end);
    else this.#machine.onLinkBytes(id, buffer, start, end);
  }

  onDrained(): void {
    this.#openTurn();
  }

  onOverdue(connection: Carrier): void {
    if (this.#isExiting) return;
    this.#openTurn();
    this.#machine.ready.touch(connection.output);
  }

  /**
   * The state machine is notified after this turn, so that a reply to the last bytes is still sent.
   */
  onEnded(connection: Carrier): void {
    this.#ended.push(connection);
    this.#openTurn();
  }

  onClosed(connection: Carrier, reason: string): void {
    this.#network.forget(connection);
    if (this.#isExiting) return;
    this.#openTurn();
    const { id, lane } = connection.output;
    this.#parts.sasl?.forget(lane, id);
    if (lane === 'client') this.#machine.onClientClosed(id, reason);
    else this.#machine.onLinkClosed(id, reason);
  }

  onListening(kind: ListenKind, host: string, port: number): void {
    this.#openTurn();
    this.#machine.onListening(kind, host, port);
  }

  onListenFailed(kind: ListenKind, host: string, port: number, reason: string): void {
    this.#openTurn();
    this.#machine.onListenFailed(kind, host, port, reason);
  }

  log(level: LogLevel, source: string, message: string): void {
    this.#parts.onEvents([{ level, thread: 'main', source, message }]);
  }

  readonly #onTimer = (): void => {
    this.#wakeMs = Number.POSITIVE_INFINITY;
    this.#openTurn();
    this.#network.sweep(this.#nowMs);
  };

  /** A busy server keeps its timer, which also sweeps the connections. An idle one moves it. */
  #planWakeUp(): void {
    const sleepMs = this.#network.needsSweep ? TURN_INTERVAL_MS : this.#machine.ready.sleepMs;
    const wakeMs = this.#nowMs + sleepMs;
    const isKept = sleepMs > TURN_INTERVAL_MS ? wakeMs === this.#wakeMs : wakeMs >= this.#wakeMs;
    if (isKept || this.#isExiting) return;
    this.#wakeMs = wakeMs;
    clearTimeout(this.#timer);
    // A timer can fire a millisecond early, which would cost an idle server a second turn.
    const delayMs = wakeMs - this.#parts.clock.nowMs() + (sleepMs > TURN_INTERVAL_MS ? 1 : 0);
    this.#timer = setTimeout(this.#onTimer, Math.max(delayMs, 1));
  }

  #openTurn(): void {
    if (this.#isTurnOpen || this.#isExiting) return;
    this.#isTurnOpen = true;
    this.#nowMs = this.#parts.clock.nowMs();
    this.#machine.onClock(this.#nowMs, this.#parts.clock.wallMs());
    setImmediate(this.#closeTurn);
  }

  readonly #closeTurn = (): void => {
    if (this.#isExiting) return;
    this.#feedDisk();
    this.#machine.endTurn();
    this.#isTurnOpen = false;
    this.#drain();
    this.#parts.afterTurn?.(this.#nowMs);
    if (this.#ended.length > 0) this.#closeEnded();
    this.#planWakeUp();
    this.#network.endTurn();
  };

  #closeEnded(): void {
    for (const connection of this.#ended.splice(0)) {
      const isOver = !connection.isClosing && !connection.output.isAnswering;
      if (isOver) this.#network.closeAfterPeer(connection, this.#nowMs);
    }
  }

  /** Submits disk requests immediately, without waiting for the end of the turn. */
  #feedDisk(): void {
    this.#machine.flushLog();
    this.#submit();
  }

  #submit(): void {
    const { disk } = this.#machine.ready;
    if (disk.length === 0) return;
    for (const request of disk) this.#parts.disk.submit(request);
    disk.length = 0;
  }

  #drain(): void {
    const { ready } = this.#machine;
    const { wantsTurn, exit } = ready;
    this.#submit();
    for (const request of ready.configs) this.#parts.configs?.submit(request);
    for (const step of ready.sasl) this.#parts.sasl?.submit(step);
    for (const dial of ready.dials) this.#network.dial(dial);
    for (const listen of ready.listens) this.#network.listen(listen);
    for (const host of ready.lookups) this.#lookUp(host);
    // Flush links first, so that heartbeats and commits do not wait for thousands of replies.
    this.#flush('link');
    this.#flush('client');
    if (ready.events.length > 0) this.#parts.onEvents(ready.events);
    ready.clear();
    if (exit !== null) this.#exit(exit);
    else if (wantsTurn) this.#openTurn();
  }

  #lookUp(host: string): void {
    this.#network.lookUp(host, (addresses) => {
      if (this.#isExiting || this.#machine.onResolved === undefined) return;
      this.#openTurn();
      this.#machine.onResolved(host, addresses);
    });
  }

  #flush(lane: Output['lane']): void {
    for (const output of this.#machine.ready.outputs) {
      if (output.lane === lane) this.#network.flush(output, this.#nowMs);
    }
  }

  /** Stops immediately, like a killed process: the state machine receives no further input. */
  kill(): void {
    this.#isExiting = true;
    clearTimeout(this.#timer);
    this.#network.closeListeners();
    this.#network.cutAll('killed');
  }

  #exit(exit: Exit): void {
    if (this.#isExiting) return;
    this.#isExiting = true;
    clearTimeout(this.#timer);
    this.#network.closeListeners();
    const deadlineMs = this.#parts.clock.nowMs() + EXIT_FLUSH_MS;
    const poll = (): void => {
      if (!this.#network.finish() && this.#parts.clock.nowMs() < deadlineMs) {
        setTimeout(poll, EXIT_POLL_MS);
        return;
      }
      this.#network.cutAll('the server is stopping');
      this.#parts.onExit(exit);
    };
    poll();
  }
}
