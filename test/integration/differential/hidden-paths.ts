/**
 * HiddenPaths: the znodes that, going by the requests so far, may have been unreadable for some
 * client at some time. Versions before 3.9 do not always check READ, so their results for these
 * znodes are not compared.
 */

import { isSequentialMode, OpCode } from '@zabra/protocol';
import { mayHide } from './acls.ts';
import type { Step } from './program.ts';
import { aclOf, flagsOf, isCreate, type Part, partsOf, pathOf } from './request-parts.ts';

export class HiddenPaths {
  #paths = new Set<string>();
  /** The path prefixes of sequential creates. */
  #prefixes: string[] = [];

  /** Each run has its own subtree, `$`. Znodes outside it keep their ACLs from earlier runs. */
  beginRun(): void {
    const isShared = (path: string): boolean => !path.includes('$');
    this.#paths = new Set([...this.#paths].filter(isShared));
    this.#prefixes = this.#prefixes.filter(isShared);
  }

  /** Call before the step runs. */
  learn(step: Step): void {
    if (step.kind !== 'batch') return;
    for (const { requests } of step.parts) {
      for (const request of requests) partsOf(request).forEach((part) => this.#learnPart(part));
    }
  }

  has(path: string): boolean {
    return this.#paths.has(path) || this.#prefixes.some((prefix) => path.startsWith(prefix));
  }

  #learnPart(part: Part): void {
    const path = pathOf(part);
    const acl = aclOf(part);
    if (path === null || acl === null || !mayHide(acl)) return;
    if (part.opcode !== OpCode.setACL && !isCreate(part.opcode)) return;
    if (isSequentialMode(flagsOf(part))) this.#prefixes.push(path);
    else this.#paths.add(path);
  }
}
