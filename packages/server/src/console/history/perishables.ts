/**
 * Finds restored znodes that a server would delete again. Servers delete containers and znodes with
 * a TTL once they have no children, and do not tell clients which znodes are of these kinds.
 */

import { everyChild, walk } from '../../subtree/walk.ts';
import { kindOf, pathAt, type Subtree } from '../../subtree/znode.ts';
import type { DataTree } from '../../tree/data-tree.ts';
import { parentOf } from '../api/paths.ts';

export class Perishables {
  /** The number of restored znodes that are containers or have a TTL. */
  count = 0;
  /** Persistent znodes that have data, and no children that would keep them. */
  readonly #leaves = new Set<string>();

  async survey(subtree: Subtree): Promise<void> {
    for await (const { path, found } of walk([subtree], everyChild)) {
      const [znode = null] = found;
      if (znode === null || znode.kind === 'ephemeral') continue;
      const at = pathAt(subtree.root, path);
      if (znode.kind !== 'persistent') this.count++;
      else {
        this.#leaves.delete(parentOf(at));
        if ((znode.data?.length ?? 0) > 0) this.#leaves.add(at);
      }
    }
  }

  /** The paths whose data would be written into a container or a znode with a TTL in this tree. */
  endangeredIn({ nodes }: DataTree): string[] {
    return [...this.#leaves].filter((path) => {
      const ref = nodes.find(path);
      const { kind } = ref === 0 ? { kind: '' } : kindOf(nodes.ownerHi(ref), nodes.ownerLo(ref));
      return kind === 'container' || kind === 'ttl';
    });
  }
}
