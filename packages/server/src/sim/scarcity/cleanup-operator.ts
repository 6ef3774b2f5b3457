/**
 * CleanupOperator: the operator of a scarcity run. On a full server, it does what
 * docs/reference/limits.md promises to work, and repeats a request that fails in a way that the
 * manual calls temporary.
 */

import { CreateMode, ErrorCode, errorName, OpCode, readStringVector } from '@zabra/protocol';
import { expectThat } from '../checkers/violation.ts';
import type { TimingEnsemble } from '../timing/timing-ensemble.ts';
import * as m from './messages.ts';
import { type Message, type OnReply, RawClient, type RequestObserver } from './raw-client.ts';

export const RECOVERS = 'A full server recovers by deletion';
const HOST = '127.0.0.1';
/** Longer than a stalled client may hold room for a large reply. */
const TIMEOUT_MS = 90_000;
const RETRY_MS = 300;
const DELETES_PER_MULTI = 8;
const BULK_RETRIES_MAX = 10;

interface Hooks {
  readonly onReply?: OnReply;
  readonly onRetry?: () => void;
}

export class CleanupOperator {
  readonly #fixture: TimingEnsemble;
  readonly #sid: number;
  readonly #observer: RequestObserver | null;
  #client: RawClient | null = null;

  constructor(fixture: TimingEnsemble, sid: number, observer: RequestObserver | null = null) {
    this.#fixture = fixture;
    this.#observer = observer;
    this.#sid = sid;
  }

  prepare(largeBytes: number): void {
    this.#insist('a parent', m.create(m.HEAP, 0), []);
    this.#insist('a large znode', m.create(m.LARGE, largeBytes), []);
  }

  /** Opens a new session, reads a large znode and takes a lock. */
  visit(): void {
    this.#client?.hangUp();
    this.#insist('a read', m.read(OpCode.getData, m.LARGE), []);
    this.lock();
  }

  lock(): void {
    this.#insist('a lock', m.create('/lock-', 10, CreateMode.EPHEMERAL_SEQUENTIAL), []);
  }

  list(): string[] {
    let names: readonly string[] = [];
    const onReply: OnReply = (_code, body) => (names = readStringVector(body) ?? []);
    const message = m.read(OpCode.getChildren, m.HEAP);
    this.#insist('a list', message, [ErrorCode.OPERATIONTIMEOUT], { onReply });
    return names.map((name) => `${m.HEAP}/${name}`);
  }

  /** A round may fail: ephemerals vanish meanwhile, and this many deletes are not light. */
  deleteAll(): void {
    const tried = new Set<string>();
    for (let [retryCount, paths] = [0, this.list()]; paths.length > 0; paths = this.list()) {
      // Creates that were still queued may add znodes meanwhile.
      if (paths.some((path) => tried.has(path))) retryCount++;
      if (retryCount === BULK_RETRIES_MAX) return this.#deleteLightly(paths);
      for (const path of paths) tried.add(path);
      let leftCount = 0;
      const client = this.#client as RawClient;
      while (paths.length > 0) {
        const parts = paths.splice(0, DELETES_PER_MULTI).map((path) => m.erase(path));
        leftCount++;
        client.ask(m.several(OpCode.multi, parts), () => leftCount--);
      }
      this.#fixture.runUntil(() => leftCount === 0 || client.isClosed, TIMEOUT_MS);
      if (client.isClosed) this.#fixture.run(RETRY_MS);
    }
  }

  /** Creates that were queued during the flood may fill the server again at any time. */
  grow(bytes: number): void {
    const message = m.create(`${m.HEAP}/again-`, bytes, CreateMode.PERSISTENT_SEQUENTIAL);
    const onRetry = () => this.deleteAll();
    this.#insist('new data', message, [ErrorCode.SYSTEMERROR], { onRetry });
  }

  /**
   * One at a time, as a light client, for which nothing may fail. If an ephemeral has vanished
   * meanwhile, its delete frees nothing and may be refused like an update.
   */
  #deleteLightly(paths: readonly string[]): void {
    for (const path of paths) {
      const code = this.#try(m.erase(path));
      const isRefused = code === ErrorCode.SYSTEMERROR;
      const outcome = isRefused ? this.#try(m.read(OpCode.exists, path)) : code;
      const isGone = code === ErrorCode.OK || outcome === ErrorCode.NONODE;
      expectThat(isGone, RECOVERS, () => `a delete on server ${this.#sid}: ${errorName(code)}`);
    }
  }

  #insist(what: string, message: Message, temporary: readonly number[], hooks: Hooks = {}): void {
    const fixture = this.#fixture;
    const untilMs = fixture.nowMs + TIMEOUT_MS;
    for (;;) {
      const code = this.#try(message, hooks.onReply);
      if (code === ErrorCode.OK) return;
      const mayRetry = code === ErrorCode.CONNECTIONLOSS || temporary.includes(code);
      const isFine = mayRetry && fixture.nowMs < untilMs;
      expectThat(isFine, RECOVERS, () => `${what} on server ${this.#sid}: ${errorName(code)}`);
      hooks.onRetry?.();
      fixture.run(RETRY_MS);
    }
  }

  #try(message: Message, onReply?: OnReply): number {
    const fixture = this.#fixture;
    if (this.#client?.isClosed !== false) this.#client = new RawClient(fixture, HOST, this.#sid);
    const client = this.#client;
    client.observer = this.#observer;
    let result: number | null = null;
    fixture.runUntil(() => client.session !== null || client.isClosed, TIMEOUT_MS);
    client.ask(message, (code, body) => {
      result = code;
      if (code === ErrorCode.OK) onReply?.(code, body);
    });
    fixture.runUntil(() => result !== null || client.isClosed, TIMEOUT_MS);
    return result ?? ErrorCode.CONNECTIONLOSS;
  }
}
