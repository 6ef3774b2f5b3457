/** StoredTree: an in-memory tree, loaded from a snapshot or recovered from a server's files. */

import { JuteWriter } from '@zabra/protocol';
import type { DataTree } from '../tree/data-tree.ts';
import { kindOf, type TreeSource, type Znode } from './znode.ts';

const LENGTH_BYTES = 4;

export class StoredTree implements TreeSource {
  readonly hasSystemZnode = true;
  readonly #tree: DataTree;
  readonly #writer = new JuteWriter(1024);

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
    const { nodes, acls } = this.#tree;
    const ref = nodes.find(path);
    if (ref === 0) return null;
    const children: string[] = [];
    nodes.forEachChild(ref, (_, name) => children.push(name));
    return {
      data: this.#data(ref),
      acl: acls.get(nodes.aclId(ref)) ?? [],
      ...kindOf(nodes.ownerHi(ref), nodes.ownerLo(ref)),
      counter: nodes.cversion(ref),
      version: nodes.version(ref),
      mtimeMs: nodes.mtimeMs(ref),
      children,
      isDataOmitted: false,
    };
  }

  #data(ref: number): Uint8Array | null {
    const { nodes } = this.#tree;
    const length = nodes.dataBytes(ref);
    if (length < 0) return null;
    const w = this.#writer;
    w.reset();
    nodes.writeData(ref, w);
    return w.buffer.slice(LENGTH_BYTES, LENGTH_BYTES + length);
  }
}
