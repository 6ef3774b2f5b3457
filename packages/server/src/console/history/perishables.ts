/**
 * Finds znodes that would disappear again after the web console restores them. A server
 * automatically deletes container and TTL znodes that have no children. Servers do not tell clients
 * which znodes are of these kinds, so this file examines the stored data instead.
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
