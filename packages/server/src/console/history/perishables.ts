/**
 * Checks whether data that the web console is about to restore would soon be lost again. Data is at
 * risk if its znode used to be persistent, but the same path now holds a container or TTL znode.
 * The server deletes such znodes automatically when they have no children. The client protocol does
 * not reveal these znode types, so they are read from snapshots and transaction logs.
 */

import { kindOf, type Znode } from '../../subtree/znode.ts';
import type { DataTree } from '../../tree/data-tree.ts';
import { parentOf } from '../api/paths.ts';

export class Perishables {
  /** The number of restored znodes that are containers or have a TTL. */
  count = 0;
  /** Parents come before their children. */
  readonly #restored: { path: string; isPersistent: boolean; hasData: boolean }[] = [];

  add(path: string, { kind, data }: Znode): void {
    if (kind !== 'persistent') this.count++;
    this.#restored.push({ path, isPersistent: kind === 'persistent', hasData: !!data?.length });
  }

  /**
   * The formerly persistent znodes with data that are containers or have a TTL in this tree, and
   * that no restored persistent descendant would keep alive.
   */
  endangeredIn({ nodes }: DataTree): string[] {
    const keptAlive = new Set<string>();
    return this.#restored.toReversed().flatMap(({ path, isPersistent, hasData }) => {
      const ref = nodes.find(path);
      const { kind } = ref === 0 ? { kind: null } : kindOf(nodes.ownerHi(ref), nodes.ownerLo(ref));
      const stays = keptAlive.has(path) || (kind === null ? isPersistent : kind === 'persistent');
      if (stays) keptAlive.add(parentOf(path));
      return !stays && isPersistent && hasData && kind !== 'ephemeral' ? path : [];
    });
  }
}
