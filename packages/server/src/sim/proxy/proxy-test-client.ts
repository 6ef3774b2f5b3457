/**
 * ProxyTestClient: a client behind the proxy. Beside the requests of a pinned client, it has a
 * digest identity, a persistent and a recursive watch, and an ephemeral znode, which makes a local
 * session global.
 */

import * as session from '@zabra/client/session';
import * as protocol from '@zabra/protocol';
import type { TreeHistory } from '../checkers/tree-history.ts';
import { expectThat } from '../checkers/violation.ts';
import { PinnedClient, type PinnedClientWorld } from '../timing/pinned-client.ts';
import type { ClientObserver, SimClient } from '../world/sim-client.ts';
import { Subscription } from './subscription.ts';

export const SAME_IDENTITIES = 'A move changes no identity, and nobody gains one by it';
export const PROXY_HOST = '10.0.4.1';
export const USER_PREFIX = 'guest-';

export class ProxyTestClient implements ClientObserver {
  readonly pinnedClient: PinnedClient;
  /** The longest wait for a reply, and the number of requests that were lost. */
  waitMsMax = 0;
  lostCount = 0;
  /** The longest time that it took to reconnect. */
  absentMsMax = 0;
  #changedUs = 0;
  readonly #world: PinnedClientWorld;
  readonly #history: TreeHistory;
  /** When each unanswered request was made. */
  readonly #askedUs = new Map<session.Request, number>();
  /** The client that has been set up. An expired session is followed by another one. */
  #client: SimClient | null = null;
  #subscriptions: Subscription[] = [];

  constructor(world: PinnedClientWorld, history: TreeHistory, id: number, timeoutMs: number) {
    this.#world = world;
    this.#history = history;
    this.pinnedClient = new PinnedClient(world, id, 0, timeoutMs, PROXY_HOST);
    this.pinnedClient.listener = this;
  }

  get isAnswered(): boolean {
    return this.pinnedClient.isConnected && this.#askedUs.size === 0;
  }

  /** Asks for its identities. The reply also shows whether a watch event is missing. */
  examine(): void {
    this.pinnedClient.ask(new session.WhoAmIRequest());
  }

  onSubmitted(_client: SimClient, request: session.Request): void {
    this.#askedUs.set(request, this.#world.clock.nowUs);
  }

  onReply(_client: SimClient, request: session.Request): void {
    const waitUs = this.#world.clock.nowUs - (this.#askedUs.get(request) ?? 0);
    this.#askedUs.delete(request);
    this.waitMsMax = Math.max(this.waitMsMax, waitUs / 1000);
    const { CONNECTIONLOSS, SESSIONEXPIRED, SESSIONMOVED } = protocol.ErrorCode;
    if ([CONNECTIONLOSS, SESSIONEXPIRED, SESSIONMOVED].some((code) => code === request.code)) {
      this.lostCount++;
      return;
    }
    if (request.watcher instanceof Subscription) this.#subscriptions.push(request.watcher);
    for (const subscription of this.#subscriptions) subscription.onReply(request.zxid);
    if (!(request instanceof session.WhoAmIRequest)) return;
    const found = (request.reply ?? []).map((one) => `${one.authScheme}:${one.user}`).join();
    const wanted = `ip:${PROXY_HOST},digest:${USER_PREFIX}${this.pinnedClient.id}`;
    expectThat(found === wanted, SAME_IDENTITIES, `${found} instead of ${wanted}`);
  }

  onEvent(_: SimClient, event: session.WatchEvent, watchers: readonly session.Watcher[]): void {
    for (const watcher of watchers) watcher.onWatchEvent(event);
  }

  onState(client: SimClient): void {
    const { nowUs } = this.#world.clock;
    const absentMs = this.pinnedClient.isConnected ? (nowUs - this.#changedUs) / 1000 : 0;
    this.absentMsMax = Math.max(this.absentMsMax, absentMs);
    this.#changedUs = nowUs;
    for (const subscription of this.#subscriptions) subscription.onDisconnected();
    if (this.pinnedClient.isConnected && client !== this.#client) this.#setUp(client);
  }

  #setUp(client: SimClient): void {
    const { pinnedClient } = this;
    const { AddWatchMode, CreateMode, OPEN_ACL_UNSAFE, OpCode } = protocol;
    this.#client = client;
    this.#subscriptions = [];
    const auth = protocol.utf8Encode(`${USER_PREFIX}${pinnedClient.id}:secret`);
    client.ask((machine) => machine.addAuth({ scheme: 'digest', auth }));
    const mode = CreateMode.EPHEMERAL_SEQUENTIAL;
    pinnedClient.ask(
      new session.CreateRequest(OpCode.create, '/here-', null, OPEN_ACL_UNSAFE, mode),
    );
    for (const one of [
      new Subscription(this.#history, '/b', AddWatchMode.PERSISTENT),
      new Subscription(this.#history, '/a', AddWatchMode.PERSISTENT_RECURSIVE),
    ]) {
      pinnedClient.ask(new session.AddWatchRequest(one.path, one.mode, one));
    }
  }
}
