/**
 * ClientSession wraps the session state machine in an API that uses promises and streams. It
 * resolves or rejects calls, delivers watch events and reports state changes. When the session
 * ends, ClientSession ends all watch streams and settles all pending promises. It contains no code
 * for specific operations.
 */

import { type Acl, ErrorCode, formatHostPort } from '@zabra/protocol';
import { isSameAuth } from '../session/auth-book.ts';
import type { Request } from '../session/request.ts';
import type { SessionMachine } from '../session/session-machine.ts';
import type { SessionOptions } from '../session/session-options.ts';
import {
  type Auth,
  type Happening,
  isConnected,
  isOver,
  type SessionState,
} from '../session/session-ready.ts';
import type { Watcher, WatchEvent as WireWatchEvent } from '../session/watcher.ts';
import type { StateListener, Watch } from './client-options.ts';
import { makeError, type ZooKeeperError } from './errors.ts';
import { publicEvent, type WatchEvent } from './public-records.ts';
import { errorOf } from './request-errors.ts';
import { type Waiter, waitFor, waitIn } from './waits.ts';
import type { WatchStream } from './watch-stream.ts';

/** Drives the session machine, and passes its output to the driver's creator. */
export interface Driver {
  readonly machine: SessionMachine;
  ask(command: (machine: SessionMachine) => void): void;
}

/** The options of `connect` that the client needs later. */
export interface ClientSettings {
  readonly renews: boolean;
  readonly defaultAcl: readonly Acl[];
}

export class ClientSession {
  readonly settings: ClientSettings;
  readonly #driver: Driver;
  /** Requests in flight. An abort does not undo a request that was already sent. */
  readonly #calls = new Map<Request, Waiter>();
  readonly #listeners = new Set<StateListener>();
  /** Streams to end when the session ends. */
  readonly #streams = new Set<WatchStream>();
  /** One watcher per callback, so that a callback given twice receives each event once. */
  readonly #callbacks = new WeakMap<(event: WatchEvent) => void, CallbackWatcher>();
  /** Callers that wait for a connection, for an authentication, or for the session to end. */
  readonly #connecting = new Set<Waiter>();
  readonly #reaching = new Set<Waiter>();
  readonly #authenticating = new Map<Waiter, Auth>();
  readonly #closing = new Set<Waiter>();
  /** Why the session ended. Empty until then. */
  #overReason = '';

  constructor(
    drive: (onHappening: (happening: Happening) => void) => Driver,
    settings: ClientSettings,
  ) {
    this.settings = settings;
    this.#driver = drive((happening) => this.#onHappening(happening));
  }

  get machine(): SessionMachine {
    return this.#driver.machine;
  }

  /** The `host:port` of the connected server. Empty while disconnected. */
  get server(): string {
    const { servers, state } = this.machine;
    return servers.current === null || !isConnected(state) ? '' : formatHostPort(servers.current);
  }

  onState(listener: StateListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves with the reply, or with null if the operation's reply has no body. */
  async run<Reply>(request: Request<Reply>, signal: AbortSignal | undefined): Promise<Reply> {
    await this.attempt(request, signal);
    if (request.code !== ErrorCode.OK) throw errorOf(request, this.machine.lastFailure);
    return request.reply as Reply;
  }

  /** Resolves with the completed request, regardless of its result code. */
  async attempt(request: Request, signal: AbortSignal | undefined): Promise<void> {
    signal?.throwIfAborted();
    const done = waitFor(
      signal,
      (call) => this.#calls.set(request, call),
      () => {
        this.#calls.delete(request);
        request.withdraw();
      },
    );
    this.#driver.ask((machine) => machine.submit(request));
    await done;
  }

  /** Resolves when the client is connected. Rejects if the session has ended. */
  connected(signal: AbortSignal | undefined): Promise<void> {
    const { state } = this.machine;
    if (isConnected(state)) return Promise.resolve();
    if (isOver(state)) return Promise.reject(this.#overError('connect'));
    return waitIn(this.#connecting, signal);
  }

  /** Like `connected`, but rejects as soon as every server has been tried without success. */
  async reached(): Promise<void> {
    const { state } = this.machine;
    if (state !== 'CONNECTING') return this.connected(undefined);
    await waitIn(this.#reaching, undefined);
  }

  /** Resolves when a server has accepted the identity. */
  authenticate(auth: Auth, signal: AbortSignal | undefined): Promise<void> {
    if (isOver(this.machine.state)) return Promise.reject(this.#overError('addAuth'));
    const accepted = waitFor(
      signal,
      (waiter) => this.#authenticating.set(waiter, auth),
      (waiter) => this.#authenticating.delete(waiter),
    );
    this.#driver.ask((machine) => machine.addAuth(auth));
    return accepted;
  }

  /** Replaces the server list. */
  replaceServers(servers: SessionOptions['servers']): void {
    this.#driver.ask((machine) => machine.replaceServers(servers));
  }

  /** Resolves when the session is closed, also on the server if one was reachable. */
  close(): Promise<void> {
    if (isOver(this.machine.state)) return Promise.resolve();
    const closed = waitIn(this.#closing, undefined);
    this.#driver.ask((machine) => machine.close());
    return closed;
  }

  /** Disconnects without closing the session. Its ephemerals remain until it times out. */
  abandon(): void {
    this.#driver.ask((machine) => machine.abandon());
  }

  watcherOf(watch: Watch): Watcher;
  watcherOf(watch: Watch | undefined): Watcher | null;
  watcherOf(watch: Watch | undefined): Watcher | null {
    if (watch === undefined) return null;
    if (typeof watch === 'function') return this.#callbackWatcher(watch);
    if (isOver(this.machine.state)) watch.end();
    else if (!watch.isEnded && !this.#streams.has(watch)) {
      this.#streams.add(watch);
      watch.onEnd(() => this.#streams.delete(watch));
    }
    return watch;
  }

  #callbackWatcher(callback: (event: WatchEvent) => void): CallbackWatcher {
    const known = this.#callbacks.get(callback);
    if (known !== undefined) return known;
    const watcher = new CallbackWatcher(callback);
    this.#callbacks.set(callback, watcher);
    return watcher;
  }

  #onHappening(happening: Happening): void {
    switch (happening.kind) {
      case 'reply':
        return this.#calls.get(happening.request)?.resolve();
      case 'event':
        for (const watcher of happening.watchers) watcher.onWatchEvent(happening.event);
        return;
      case 'authenticated':
        return this.#onAuthenticated(happening.auth);
      case 'unreachable':
        return this.#onUnreachable(happening.reason);
      default:
        return this.#onState(happening.state, happening.reason);
    }
  }

  #onAuthenticated(auth: Auth): void {
    for (const [waiter, claimed] of this.#authenticating) {
      if (isSameAuth(claimed, auth)) waiter.resolve();
    }
  }

  #onUnreachable(reason: string): void {
    const message = `Cannot connect: no server could be reached: ${reason}`;
    const details = { code: 'CONNECTIONLOSS', op: 'connect', outcome: 'not-applied' } as const;
    const cause = new Error(reason);
    for (const waiter of this.#reaching) waiter.reject(makeError(message, { ...details, cause }));
  }

  #onState(state: SessionState, reason: string): void {
    if (isConnected(state)) {
      for (const waiter of this.#connecting) waiter.resolve();
      for (const waiter of this.#reaching) waiter.resolve();
    }
    // A session that is being renewed has expired, but the client keeps running.
    if (isOver(this.machine.state)) this.#onOver(reason);
    for (const listener of this.#listeners) guarded(() => listener(state, reason));
  }

  #onOver(reason: string): void {
    this.#overReason = reason;
    for (const waiter of this.#connecting) waiter.reject(this.#overError('connect'));
    for (const waiter of this.#reaching) waiter.reject(this.#overError('connect'));
    for (const waiter of this.#authenticating.keys()) waiter.reject(this.#overError('addAuth'));
    for (const waiter of this.#closing) waiter.resolve();
    for (const stream of this.#streams) stream.end();
  }

  #overError(op: 'connect' | 'addAuth'): ZooKeeperError {
    const attempt = op === 'addAuth' ? 'Cannot authenticate' : 'Cannot connect';
    switch (this.machine.state) {
      case 'EXPIRED':
        return makeError(`${attempt}: the session has expired`, { code: 'SESSIONEXPIRED', op });
      case 'AUTH_FAILED':
        return makeError(`${attempt}: ${this.#overReason}`, { code: 'AUTHFAILED', op });
      default:
        return makeError(`${attempt}: the client is closed`, { code: 'CLOSING', op });
    }
  }
}

class CallbackWatcher implements Watcher {
  readonly #callback: (event: WatchEvent) => void;

  constructor(callback: (event: WatchEvent) => void) {
    this.#callback = callback;
  }

  onWatchEvent(event: WireWatchEvent): void {
    guarded(() => this.#callback(publicEvent(event)));
  }
}

/** An exception from user code must not prevent the turn's other notifications. */
function guarded(call: () => void): void {
  try {
    call();
  } catch (error) {
    process.nextTick(() => {
      throw error;
    });
  }
}
