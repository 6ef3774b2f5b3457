/**
 * PinnedClient: a client that connects to only one server, so that a timing run can tell which
 * member disconnected it. It runs the real client's session, which pings after a third of its
 * timeout. If the session expires, the pinned client opens another.
 */

import { isConnected, isOver, type Request } from '@zabra/client/session';
import type { Sessions } from '../checkers/sessions.ts';
import { sessionKey } from '../checkers/txn.ts';
import { Operations } from '../operations.ts';
import type { Trace } from '../trace.ts';
import { CLIENT_PORT, hostOf } from '../world/member-config.ts';
import type { WorkloadOptions } from '../world/plan.ts';
import { type ClientObserver, SimClient } from '../world/sim-client.ts';
import type { SimWorld } from '../world/sim-net.ts';

const FRAME_BYTES_MAX = 1_048_575;

export interface PinnedClientWorld extends SimWorld {
  readonly sessions: Sessions;
  readonly trace: Trace;
  readonly workload: WorkloadOptions;
}

export class PinnedClient implements ClientObserver {
  readonly id: number;
  readonly sid: number;
  readonly timeoutMs: number;
  /** Whether the client believes that it is connected. */
  isConnected = false;
  disconnectCount = 0;
  /** Whether it has ever sent a request. */
  isBusy = false;
  /** Also receives what the client sees. */
  listener: ClientObserver | null = null;
  readonly #world: PinnedClientWorld;
  readonly #serverHost: string;
  readonly #operations: Operations;
  #client: SimClient;

  /** It connects to the member `sid`, or to a proxy on `host`. */
  constructor(
    world: PinnedClientWorld,
    id: number,
    sid: number,
    timeoutMs: number,
    host = hostOf(sid),
  ) {
    this.#serverHost = host;
    this.id = id;
    this.sid = sid;
    this.timeoutMs = timeoutMs;
    this.#world = world;
    this.#operations = new Operations(world.prng.fork(), world.workload);
    this.#client = this.#newClient();
    this.#client.start();
  }

  get host(): string {
    return `10.0.1.${this.id}`;
  }

  get session(): string {
    const { hi, lo } = this.#client.machine.session;
    return sessionKey(hi, lo);
  }

  /** The client's machine disappears. */
  vanish(): void {
    this.isConnected = false;
    this.#client.crash(true);
  }

  /** Sends the request, or a random one, if the client is connected. */
  ask(request: Request = this.#operations.next()): void {
    this.isBusy = true;
    if (this.isConnected) this.#client.submit(request);
  }

  /** Sends random requests at this mean interval until `untilUs`. */
  work(everyUs: number, untilUs = Number.POSITIVE_INFINITY): void {
    const { clock, prng } = this.#world;
    clock.after(1 + prng.below(2 * everyUs), () => {
      if (clock.nowUs >= untilUs) return;
      this.ask();
      this.work(everyUs, untilUs);
    });
  }

  onSubmitted(client: SimClient, request: Request): void {
    this.#world.sessions.onSubmitted(client, request);
    this.listener?.onSubmitted(client, request);
  }

  onReply(client: SimClient, request: Request): void {
    this.#world.sessions.onReply(client, request);
    this.#operations.onReply(request);
    this.listener?.onReply(client, request);
  }

  onEvent(...event: Parameters<ClientObserver['onEvent']>): void {
    this.#world.sessions.onEvent(...event);
    this.listener?.onEvent(...event);
  }

  onState(...[client, state, reason]: Parameters<ClientObserver['onState']>): void {
    const { sessions, trace, clock } = this.#world;
    trace.line(`client ${this.id}`, `${state} ${reason}`);
    if (this.isConnected && !isConnected(state)) this.disconnectCount++;
    this.isConnected = isConnected(state);
    if (this.isConnected) sessions.onConnected(client);
    else sessions.onDisconnected(client, reason);
    this.listener?.onState(client, state, reason);
    if (!isOver(state)) return;
    sessions.onOver(client);
    clock.after(1, () => {
      this.#client = this.#newClient();
      this.#client.start();
    });
  }

  #newClient(): SimClient {
    const options = {
      servers: [{ host: this.#serverHost, port: CLIENT_PORT }],
      chroot: '',
      sessionTimeoutMs: this.timeoutMs,
      readOnly: false,
      credentials: null,
      sasl: null,
      requestBytesMax: FRAME_BYTES_MAX,
      replyBytesMax: FRAME_BYTES_MAX,
    };
    const client = new SimClient(this.id, this.host, this.#world, options, this);
    this.#world.sessions.add(client);
    return client;
  }
}
