/** Prints the changes that a copy would make, for `--dry-run`. */

import type { Acl } from '@zabra/client';
import type { Change, TreeTarget } from './tree-writer.ts';

const VERBS = { create: 'create', setData: 'write', delete: 'delete' } as const;

export class DryRun implements TreeTarget {
  readonly #say: (line: string) => void;

  constructor(say: (line: string) => void) {
    this.#say = say;
  }

  write({ op, path }: Change): Promise<void> {
    return this.#tell(VERBS[op], path);
  }

  setAcl(path: string, _acl: readonly Acl[]): Promise<void> {
    return this.#tell('set the ACL of', path);
  }

  checkAcl(): Promise<void> {
    return Promise.resolve();
  }

  protect(): Promise<void> {
    return Promise.resolve();
  }

  raiseCounter(path: string, count: number): Promise<void> {
    return this.#tell(`add ${count} to the sequence counter of`, path);
  }

  end(): Promise<void> {
    return Promise.resolve();
  }

  #tell(what: string, path: string): Promise<void> {
    this.#say(`Would ${what} ${path}`);
    return Promise.resolve();
  }
}
