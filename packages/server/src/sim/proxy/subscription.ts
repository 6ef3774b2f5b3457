/**
 * Checks a persistent or recursive watch: while its client stays connected, it receives one event
 * for each change that it covers, in order, and before any reply that shows the change.
 */

import type { WatchEvent, Watcher } from '@zabra/client/session';
import { AddWatchMode, zxidToHex } from '@zabra/protocol';
import { lastUpTo, type TreeHistory, type TriggerKind } from '../checkers/tree-history.ts';
import { expectThat } from '../checkers/violation.ts';
import { TRIGGER_BY_EVENT } from '../checkers/watches.ts';

const EXACT = 'A persistent watch receives exactly the events that it would without a move';

export class Subscription implements Watcher {
  readonly path: string;
  readonly mode: number;
  readonly #history: TreeHistory;
  /** The events up to this zxid were checked; Infinity while the start of the watch is unknown. */
  #checkedZxid: number = Number.POSITIVE_INFINITY;
  #received: WatchEvent[] = [];

  constructor(history: TreeHistory, path: string, mode: number) {
    this.#history = history;
    this.path = path;
    this.mode = mode;
  }

  onWatchEvent(event: WatchEvent): void {
    if (this.#checkedZxid === Number.POSITIVE_INFINITY) return;
    const lastZxid = this.#received.at(-1)?.zxid ?? this.#checkedZxid + 1;
    expectThat(event.zxid >= lastZxid, EXACT, () => `${describe(event)} is late or repeated`);
    this.#received.push(event);
  }

  /** The client has a reply with this zxid, from a member on which the watch is set. */
  onReply(zxid: number): void {
    if (this.#checkedZxid === Number.POSITIVE_INFINITY) this.#checkedZxid = zxid;
    if (zxid <= this.#checkedZxid) return;
    const { triggers } = this.#history;
    const wanted = triggers
      .slice(lastUpTo(triggers, this.#checkedZxid) + 1, lastUpTo(triggers, zxid) + 1)
      .filter(({ path, kind }) => this.#covers(path, kind))
      .map((trigger) => `${zxidToHex(trigger.zxid)} ${trigger.kind} ${trigger.path}`);
    const found = this.#received.filter((event) => event.zxid <= zxid).map(describe);
    const isSame = wanted.sort().join() === found.sort().join();
    expectThat(isSame, EXACT, () => `${this.path} got [${found}], expected [${wanted}]`);
    this.#received = this.#received.slice(found.length);
    this.#checkedZxid = zxid;
  }

  /** ZooKeeper does not repeat what a persistent watch has missed. */
  onDisconnected(): void {
    this.#checkedZxid = Number.POSITIVE_INFINITY;
    this.#received = [];
  }

  #covers(path: string, kind: TriggerKind): boolean {
    if (this.mode === AddWatchMode.PERSISTENT) return path === this.path;
    return kind !== 'children' && `${path}/`.startsWith(`${this.path}/`);
  }
}

function describe({ zxid, type, path }: WatchEvent): string {
  return `${zxidToHex(zxid)} ${TRIGGER_BY_EVENT.get(type)} ${path}`;
}
