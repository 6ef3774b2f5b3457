/**
 * Walks a live subtree with the permissions of a console user. It visits parents before their
 * children. It reads in small batches, which limits the load on the servers and keeps memory use
 * independent of the number of znodes.
 */

import type { Access, Lookup } from '../access/access.ts';
import { childOf } from '../api/paths.ts';
import { refusalOf } from '../api/refusal.ts';
import { readChildren } from './reading.ts';

export interface Visited {
  readonly path: string;
  readonly found: Exclude<Lookup, 'missing'>;
}

const BATCH_SIZE = 32;

/** Yields batches. `onUnlisted` gets the reason why the children of a znode were skipped. */
export async function* visitSubtree(
  access: Access,
  root: string,
  onUnlisted: (reason: Error) => void,
): AsyncGenerator<readonly Visited[], void, void> {
  yield* visit([root]);

  async function* visit(paths: readonly string[]): AsyncGenerator<readonly Visited[], void, void> {
    const lookups = await Promise.all(paths.map((path) => access.look(path)));
    const batch = lookups.flatMap((found, index) => {
      return found === 'missing' ? [] : { path: paths[index] ?? '', found };
    });
    yield batch;
    for (const { path, found } of batch) {
      if (found === 'forbidden' || found.stat.numChildren === 0) continue;
      const names = await namesOf(path);
      for (let at = 0; at < names.length; at += BATCH_SIZE) {
        yield* visit(names.slice(at, at + BATCH_SIZE).map((name) => childOf(path, name)));
      }
    }
  }

  async function namesOf(path: string): Promise<readonly string[]> {
    try {
      return (await readChildren(access, path)).children.toSorted();
    } catch (error) {
      const refusal = refusalOf(error);
      if (refusal.kind === 'unavailable') throw refusal;
      if (refusal.kind !== 'missing') onUnlisted(refusal);
      return [];
    }
  }
}
