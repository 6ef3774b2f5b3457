/**
 * One case of the contract: a scenario in which one event is injected into one request of the
 * client under test. It runs under a chroot and with an ACL, then again without faults on the same
 * path. No ephemeral, watch, timer or listener may remain.
 */

import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { deleteRecursive, isZooKeeperError, Perms } from '@zabra/client';
import { CreateRequest, MultiRequest, type Request } from '@zabra/client/session';
import type { ContractEvent, Stage } from './contract-events.ts';
import type { Play, Scenario } from './contract-scenarios.ts';
import { passes } from './recipe-drill.ts';
import { type RecipeWorld, SESSION_MS, type User } from './recipe-world.ts';

export const CHROOT = '/chroot';
const ACL = [{ scheme: 'ip', id: '10.0.0.0/8', perms: Perms.ALL }];
const CASE_MS_MAX = 30 * SESSION_MS;
const CALM_MS = 200;
/** The cleanup grace period, plus a small margin. */
const ABORT_MS_MAX = 110;

export interface Cast {
  readonly world: RecipeWorld;
  readonly peer: User;
  readonly admin: User;
}

export class ContractCase {
  readonly #cast: Cast;
  readonly #event: ContractEvent;
  readonly #stage: Stage;
  readonly #controller = new AbortController();
  readonly #pending: Promise<unknown>[] = [];
  readonly #openCreates: string[] = [];
  #abortedMs = Number.POSITIVE_INFINITY;
  #hasStruck = false;

  constructor(cast: Cast, event: ContractEvent) {
    const { world, admin } = cast;
    const subject = world.user({ chroot: CHROOT, renews: event.renews ?? true });
    const abort = (): void => {
      this.#abortedMs = world.nowMs;
      this.#controller.abort();
    };
    const later = (action: () => Promise<unknown>): void => void this.#pending.push(action());
    this.#cast = cast;
    this.#event = event;
    this.#stage = { world, subject, admin, path: `/${world.users.length}/recipe`, abort, later };
  }

  /** Returns false if the client under test made no request with that number. */
  async run(name: string, scenario: Scenario, number: number): Promise<boolean> {
    await this.#cast.world.finish('the case', CASE_MS_MAX, this.#play(name, scenario, number));
    return this.#hasStruck;
  }

  async #play(name: string, scenario: Scenario, number: number): Promise<void> {
    const { subject, admin, path } = this.#stage;
    const { zk } = subject;
    await zk.connected();
    this.#tap(number);
    await scenario(this.#playOf(name, this.#event));
    await this.#calm();
    const hasStruck = this.#hasStruck;
    this.#tap(-1);
    await this.#checkLeftovers();
    if (hasStruck && zk.state === 'CONNECTED') {
      await scenario(this.#playOf(name, { name: 'nothing', errors: [] }));
      await this.#calm();
      await this.#checkLeftovers();
    }
    await zk.close();
    await deleteRecursive(admin.zk, path.slice(0, path.lastIndexOf('/')));
  }

  #playOf(name: string, event: ContractEvent): Play {
    const { subject, path, world } = this.#stage;
    const signal = event === this.#event ? this.#controller.signal : undefined;
    const check = (error: unknown): 'refused' | 'unknown' => {
      const isUnknown = isZooKeeperError(error) && error.outcome === 'unknown';
      const kind = isZooKeeperError(error) ? error.code : (error as Error).name;
      const mayBeUnknown = /^(?:put|take|enqueue|count|updateJson|setJson)/.test(name);
      const isAllowed = isUnknown
        ? mayBeUnknown && event.errors.includes('unknown')
        : event.errors.includes(kind) || (name === 'put' && kind === 'THROTTLEDOP');
      if (!isAllowed) throw error;
      // These hold a znode, or an item, through calls that take no signal.
      const waits = /^(?:take|withItem|tryLock|together)/.test(name);
      const lateMs = world.nowMs - this.#abortedMs;
      if (!waits) assert.ok(lateMs <= ABORT_MS_MAX, `rejected ${lateMs} ms after the abort`);
      return isUnknown ? 'unknown' : 'refused';
    };
    return {
      zk: subject.zk,
      peer: this.#cast.peer.zk,
      path,
      options: { signal, acl: ACL },
      peerOptions: { acl: ACL },
      deletes: event.deletes === true,
      subject: (call) => call.then((value) => ({ value }), check),
      calm: () => this.#calm(),
    };
  }

  /** Later requests wait for the event, so that they keep their order. */
  #tap(number: number): void {
    const [event, stage] = [this.#event, this.#stage];
    let count = 0;
    let gate: Promise<void> | null = null;
    stage.subject.session.tap = async (request, send) => {
      this.#checkAcl(request);
      if (count++ !== number) return await (gate === null ? send() : gate.then(send));
      this.#hasStruck = true;
      const before = event.before?.(stage, request);
      if (before === true) return;
      if (before instanceof Promise) gate = before;
      const sent = gate === null ? send() : gate.then(send);
      event.during?.(stage);
      await sent;
      await event.after?.(stage);
    };
  }

  #checkAcl(request: Request): void {
    const ops = request instanceof MultiRequest ? request.ops.map((op) => op.request) : [];
    for (const op of request instanceof CreateRequest ? [request] : ops) {
      if ('acl' in op && op.acl?.[0]?.scheme !== 'ip') this.#openCreates.push(String(op.path));
    }
  }

  async #calm(): Promise<void> {
    const { zk } = this.#stage.subject;
    await Promise.all(this.#pending);
    await zk.connected().catch(() => {});
    await passes(CALM_MS);
    await Promise.all(this.#pending);
    await zk.connected().catch(() => {});
  }

  async #checkLeftovers(): Promise<void> {
    const { world, peer } = this.#cast;
    const users = [this.#stage.subject, peer];
    const ephemerals = users.map(({ zk }) => (zk.state === 'CONNECTED' ? zk.getEphemerals() : []));
    const watchCounts = world.drill.ensemble.servers
      .flatMap(({ machine }) => machine?.metrics() ?? [])
      .filter(({ name }) => name === 'watch_count');
    assert.equal(watchCounts.length, 3);
    const leftovers = {
      ephemerals: (await Promise.all(ephemerals)).flat(),
      znodesWithoutTheAcl: this.#openCreates,
      watches: users.flatMap(({ session }) => session.machine.watches.registry.batches()),
      watchesOnServers: watchCounts.reduce((sum, { value }) => sum + Number(value), 0),
      timers: world.timers.size,
      stateListeners: users.reduce((sum, { session }) => sum + session.listenerCount, 0),
      abortListeners: getEventListeners(this.#controller.signal, 'abort').length,
    };
    const left = Object.entries(leftovers).filter(([, value]) =>
      typeof value === 'number' ? value > 0 : value.length > 0,
    );
    assert.equal(JSON.stringify(Object.fromEntries(left)), '{}');
  }
}
