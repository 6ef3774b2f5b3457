/**
 * SessionDriver performs the I/O for the session state machine: it owns the socket and the timer.
 * It sends all requests from one turn of the event loop in a single write. It does not interpret
 * the bytes that it sends or receives.
 */

import { randomInt } from 'node:crypto';
import type { Socket } from 'node:net';
import { performance } from 'node:perf_hooks';
import { inspect } from 'node:util';
import { Prng } from '@zabra/protocol';
import { SessionMachine } from '../session/session-machine.ts';
import type { SessionOptions } from '../session/session-options.ts';
import type { Happening, SaslStep, SessionDial, SessionProbe } from '../session/session-ready.ts';
import { askWritable } from './ask-writable.ts';
import type { SaslMechanism } from './client-options.ts';
import type { Dial } from './dialing.ts';
import { SaslRunner } from './sasl-runner.ts';

export type { Dial } from './dialing.ts';

/** Maximum seed. `randomInt` requires a range below 2^48. */
const SEED_MAX = 2 ** 47;

/** Longest delay of a Node timer, ms. */
export const TIMER_MAX_MS = 2 ** 31 - 1;

export class SessionDriver {
  readonly machine: SessionMachine;
  readonly #open: Dial;
  readonly #onHappening: (happening: Happening) => void;
  readonly #sasl: SaslRunner | null;
  #socket: Socket | null = null;
  /** Cancels the connection attempt or probe in progress. */
  #cancelDial: () => void = () => {};
  #cancelProbe: () => void = () => {};
  #timer: NodeJS.Timeout | null = null;
  /** When the timer fires; Infinity for no timer. */
  #timerMs = Number.POSITIVE_INFINITY;
  #immediate: NodeJS.Immediate | null = null;
  /** The timer has fired, and deadlines are checked in the next immediate. */
  #isDue = true;

  constructor(
    options: SessionOptions,
    open: Dial,
    onHappening: (happening: Happening) => void,
    mechanism?: SaslMechanism,
  ) {
    this.#open = open;
    this.#sasl = mechanism === undefined ? null : new SaslRunner(mechanism);
    this.machine = new SessionMachine(options, new Prng(randomInt(SEED_MAX)), performance.now());
    this.#onHappening = onHappening;
    this.#drainSoon();
  }

  /** Runs a command. Its output is sent together with all other output of this turn. */
  ask(command: (machine: SessionMachine) => void): void {
    this.#enter();
    command(this.machine);
    this.#drainSoon();
  }

  /** No timeout fires here: after a stall, the socket may hold input that would prevent it. */
  #enter(): void {
    this.machine.onClock(performance.now(), true);
  }

  #drainSoon(): void {
    if (this.#immediate !== null) return;
    this.#immediate = setImmediate(() => {
      this.#immediate = null;
      // Timeouts are processed only after all pending socket input.
      this.machine.onClock(performance.now(), !this.#isDue);
      this.#isDue = false;
      this.#drain();
    });
  }

  #drain(): void {
    const { ready } = this.machine;
    if (ready.hangUp !== 0) this.#hangUp();
    if (ready.dial !== null) this.#dial(ready.dial);
    // Copy the bytes: the writer is reused next turn, when the socket may still hold them.
    if (ready.bytes.position > 0) this.#socket?.write(ready.bytes.toBytes());
    if (ready.probe !== null) this.#ask(ready.probe);
    if (ready.saslStep !== null) this.#step(ready.saslStep);
    else if (!this.machine.isLoggingIn) this.#sasl?.end();
    const happenings = ready.happenings.splice(0);
    ready.clear();
    for (const happening of happenings) this.#onHappening(happening);
    this.#armTimer();
  }

  #dial({ connection, host, port }: SessionDial): void {
    const withinMs = this.machine.deadlineMs - performance.now();
    this.#cancelDial = this.#open(host, port, withinMs, (socket, reason) => {
      this.#enter();
      if (socket === null) this.machine.onDisconnected(connection, reason);
      else this.#connect(connection, socket);
      this.#drain();
    });
  }

  #connect(connection: number, socket: Socket): void {
    const { machine } = this;
    let reason = 'the server closed the connection';
    this.#socket = socket;
    socket.on('data', (chunk: Buffer) => {
      this.#enter();
      machine.onBytes(connection, chunk, 0, chunk.length);
      this.#drain();
    });
    socket.on('error', (error) => {
      reason = error.message;
    });
    socket.on('close', () => {
      if (this.#socket === socket) this.#socket = null;
      this.#enter();
      machine.onDisconnected(connection, reason);
      this.#drain();
    });
    machine.onConnected(connection);
  }

  /** A late response is recognized by its probe number. */
  #ask({ probe, host, port }: SessionProbe): void {
    this.#cancelProbe = askWritable(this.#open, host, port, (isWritable) => {
      this.#enter();
      this.machine.onProbe(probe, isWritable);
      this.#drain();
    });
  }

  /** The machine recognizes a late result by its connection. */
  #step(step: SaslStep): void {
    const { connection } = step;
    this.#sasl?.run(step, this.#socket?.remoteAddress ?? '').then(
      (result) => this.ask((machine) => machine.onSaslStep(connection, result)),
      (error: unknown) => this.ask((machine) => machine.onSaslFailure(connection, textOf(error))),
    );
  }

  #hangUp(): void {
    this.#cancelDial();
    this.#cancelProbe();
    this.#socket?.destroy();
    this.#socket = null;
  }

  /** Deadlines usually move later, so letting a timer fire early is cheaper than resetting it. */
  #armTimer(): void {
    const { deadlineMs } = this.machine;
    if (this.#timer !== null && deadlineMs >= this.#timerMs && deadlineMs !== Infinity) return;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    this.#timerMs = deadlineMs;
    if (deadlineMs === Infinity) return;
    const delayMs = Math.min(Math.max(0, Math.ceil(deadlineMs - performance.now())), TIMER_MAX_MS);
    this.#timer = setTimeout(() => {
      this.#timer = null;
      this.#isDue = true;
      this.#drainSoon();
    }, delayMs);
  }
}

/** A mechanism may throw any value, including an Error from another realm. */
function textOf(error: unknown): string {
  const { message } = Object(error) as { message?: unknown };
  return typeof message === 'string' ? message : typeof error === 'string' ? error : inspect(error);
}
