/**
 * Keeps an append-only record of each path's state at each zxid. Checkers use the record to compare
 * a read with the state at the read's zxid. Checkers also use the record to compare a watch event
 * with the first change after the watch was set. This file only stores the states and does not
 * compute them.
 */

import type { Acl, StatPersisted } from '@zabra/protocol';

/** An immutable version of a znode. Each change creates a new version. */
export interface ModelNode {
  readonly data: Uint8Array | null;
  readonly acl: readonly Acl[];
  /** As stored: cversion counts creations only. */
  readonly stat: StatPersisted;
  readonly numChildren: number;
}

export type TriggerKind = 'created' | 'deleted' | 'changed' | 'children';

interface Version {
  readonly zxid: number;
  node: ModelNode | null;
}

interface ChildChange {
  readonly zxid: number;
  readonly name: string;
  readonly isAdded: boolean;
}

interface Trigger {
  readonly zxid: number;
  readonly kind: TriggerKind;
}

/** The versions and watch triggers of one path, in zxid order. */
class PathHistory {
  readonly versions: Version[] = [];
  readonly triggers: Trigger[] = [];
  readonly children: Set<string> = new Set();
  readonly childChanges: ChildChange[] = [];
}

export class TreeHistory {
  /** The triggers of all paths, in zxid order. */
  readonly triggers: (Trigger & { readonly path: string })[] = [];
  readonly #paths = new Map<string, PathHistory>();

  /** The znode now; null when there is none. */
  get(path: string): ModelNode | null {
    return this.#paths.get(path)?.versions.at(-1)?.node ?? null;
  }

  /** The znode right after that zxid. */
  at(path: string, zxid: number): ModelNode | null {
    const versions = this.#paths.get(path)?.versions ?? [];
    return versions[lastUpTo(versions, zxid)]?.node ?? null;
  }

  childrenAt(path: string, zxid: number): Set<string> {
    const history = this.#paths.get(path);
    if (history === undefined) return new Set();
    const names = new Set(history.children);
    const { childChanges } = history;
    for (let index = childChanges.length - 1; index >= 0; index--) {
      const change = childChanges[index] as ChildChange;
      if (change.zxid <= zxid) break;
      if (change.isAdded) names.delete(change.name);
      else names.add(change.name);
    }
    return names;
  }

  /** The first event of one of those kinds after `zxid`, or null. */
  firstTrigger(path: string, kinds: readonly TriggerKind[], zxid: number): Trigger | null {
    const triggers = this.#paths.get(path)?.triggers ?? [];
    for (let index = lastUpTo(triggers, zxid) + 1; index < triggers.length; index++) {
      const trigger = triggers[index] as Trigger;
      if (kinds.includes(trigger.kind)) return trigger;
    }
    return null;
  }

  put(path: string, zxid: number, node: ModelNode | null): void {
    const { versions } = this.#history(path);
    const last = versions.at(-1);
    if (last !== undefined && last.zxid === zxid) last.node = node;
    else versions.push({ zxid, node });
  }

  trigger(path: string, zxid: number, kind: TriggerKind): void {
    const trigger = { zxid, kind, path };
    this.#history(path).triggers.push(trigger);
    this.triggers.push(trigger);
  }

  changeChild(parent: string, zxid: number, name: string, isAdded: boolean): void {
    const history = this.#history(parent);
    if (isAdded) history.children.add(name);
    else history.children.delete(name);
    history.childChanges.push({ zxid, name, isAdded });
  }

  #history(path: string): PathHistory {
    const history = this.#paths.get(path) ?? new PathHistory();
    this.#paths.set(path, history);
    return history;
  }
}

/** Index of the last item with a zxid up to the given one; -1 when there is none. */
export function lastUpTo(items: readonly { readonly zxid: number }[], zxid: number): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((items[middle] as { readonly zxid: number }).zxid <= zxid) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}
