/** StoredTree: an in-memory tree, loaded from a snapshot or recovered from a server's files. */

import { JuteWriter } from '@zabra/protocol';
import type { DataTree } from '../tree/data-tree.ts';
import { kindOf, type TreeSource, type Znode } from './znode.ts';

const LENGTH_BYTES = 4;

export class StoredTree implements TreeSource {
  readonly hasSystemZnode = true;
  readonly #tree: DataTree;

  constructor(tree: DataTree) {
    this.#tree = tree;
  }

  read(paths: readonly string[]): Promise<readonly (Znode | null)[]> {
    return Promise.resolve(paths.map((path) => this.#znode(path)));
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  #znode(path: string): Znode | null {
    const { nodes } = this.#tree;
    const ref = nodes.find(path);
    if (ref === 0) return null;
    const children: string[] = [];
    nodes.forEachChild(ref, (_, name) => children.push(name));
    return { ...storedZnode(this.#tree, ref), children };
  }
}

/** Returns the znode at `ref`, without its children. */
export function storedZnode(tree: DataTree, ref: number): Znode {
  const { nodes, acls } = tree;
  return {
    data: storedData(tree, ref),
    acl: acls.get(nodes.aclId(ref)) ?? [],
    ...kindOf(nodes.ownerHi(ref), nodes.ownerLo(ref)),
    counter: nodes.cversion(ref),
    version: nodes.version(ref),
    mtimeMs: nodes.mtimeMs(ref),
    children: [],
    isDataOmitted: false,
  };
}

const writer = new JuteWriter(1024);

/** Returns a copy of a znode's data. */
export function storedData({ nodes }: DataTree, ref: number): Uint8Array | null {
  const length = nodes.dataBytes(ref);
  if (length < 0) return null;
  writer.reset();
  nodes.writeData(ref, writer);
  return writer.buffer.slice(LENGTH_BYTES, LENGTH_BYTES + length);
}
