/** Guide: the commands of a page of the manual as printed, with the lab's registry. */

import { ManualPage } from '../manual/manual-page.ts';
import { REGISTRY } from './fixture.ts';
import type { Step } from './transcript.ts';

export class Guide {
  readonly #page: ManualPage;

  constructor(file: string) {
    this.#page = new ManualPage(file);
  }

  /** The only block that contains `part`. */
  block(part: string, changes: Readonly<Record<string, string>> = {}): string {
    return this.#page.block(part, changes).replaceAll('registry.example.com', REGISTRY);
  }

  /** The lines of that block, which must be `count` commands. */
  commands(part: string, count: number, changes: Readonly<Record<string, string>> = {}): string[] {
    const lines = this.block(part, changes).split('\n');
    if (lines.length === count) return lines;
    throw new Error(`${this.#page.file} has ${lines.length} commands at "${part}", not ${count}`);
  }

  expectAllRun(step: Step): void {
    step.same(`every command of ${this.#page.file} has run`, this.#page.notTaken, []);
  }
}
