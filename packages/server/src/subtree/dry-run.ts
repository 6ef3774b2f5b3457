/** Prints the changes that a copy would make, for `--dry-run`. */

import type { Acl } from '@zabra/client';
import type { Change, TreeTarget } from './tree-writer.ts';

const VERBS = { create: 'create', setData: 'write', delete: 'delete' } as const;

export class DryRun implements TreeTarget {
  readonly #print: (line: string) => void;

  constructor(print: (line: string) => void) {
    this.#print = print;
  }

  write({ op, path }: Change): Promise<void> {
    return this.#report(VERBS[op], path);
  }

  setAcl(path: string, _acl: readonly Acl[]): Promise<void> {
    return this.#report('set the ACL of', path);
  }

  checkAcl(): Promise<void> {
    return Promise.resolve();
  }

  protect(): Promise<void> {
    return Promise.resolve();
  }

  raiseCounter(path: string, count: number): Promise<void> {
    return this.#report(`add ${count} to the sequence counter of`, path);
  }

  end(): Promise<void> {
    return Promise.resolve();
  }

  #report(what: string, path: string): Promise<void> {
    this.#print(`Would ${what} ${path}`);
    return Promise.resolve();
  }
}
