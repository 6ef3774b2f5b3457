/**
 * Transcript: records each step's commands, output, assertions and results. It prints them during
 * the run, and the assertions become the tables of a document at the end. A failed check does not
 * stop the run. A step that throws stops its part, because later steps depend on it.
 */

import { isDeepStrictEqual } from 'node:util';
import type { Ran, Shell, Started } from './commands.ts';

const SECONDS_MAX = 60;

interface Check {
  readonly what: string;
  readonly isGood: boolean;
  readonly found: string;
}

export interface CommandOptions {
  readonly secondsMax?: number;
  /** The expected exit code. */
  readonly code?: number;
}

export class Step {
  readonly id: string;
  readonly title: string;
  readonly checks: Check[] = [];
  readonly #shell: Shell;

  constructor(id: string, title: string, shell: Shell) {
    this.id = id;
    this.title = title;
    this.#shell = shell;
  }

  /** Runs a command, prints it and checks its exit code. */
  async command(command: string, options: CommandOptions = {}): Promise<Ran> {
    const ran = await this.#shell.run(command, options.secondsMax ?? SECONDS_MAX);
    this.show(command, ran.output);
    const wanted = options.code ?? 0;
    if (ran.code !== wanted) this.same(`exit code of "${command}"`, ran.code, wanted);
    return ran;
  }

  /** Starts a background command, as in a second terminal. The caller stops and prints it. */
  watch(command: string): Started {
    return this.#shell.start(command);
  }

  show(command: string, output: string): void {
    console.log(`$ ${command}\n${output.replaceAll('\r', '').trimEnd()}`);
  }

  holds(what: string, isGood: boolean, found = ''): void {
    this.checks.push({ what, isGood, found });
    console.log(`${isGood ? 'ok' : 'not ok'} ${this.id} ${what}${isGood ? '' : `: ${found}`}`);
  }

  same(what: string, found: unknown, wanted: unknown): void {
    const details = `found ${JSON.stringify(found)}, wanted ${JSON.stringify(wanted)}`;
    this.holds(what, isDeepStrictEqual(found, wanted), details);
  }

  matches(what: string, found: string, pattern: RegExp): void {
    this.holds(what, pattern.test(found), `found ${JSON.stringify(found)}, wanted ${pattern}`);
  }

  /** Checks that `found` is below `limit`, and records the measured value in the transcript. */
  less(what: string, found: number, limit: number, unit: string): void {
    const said = `${what}: ${Math.round(found)} ${unit}, less than ${limit}`;
    this.holds(said, found < limit, `found ${found}`);
  }
}

interface Part {
  readonly title: string;
  readonly text: string;
  readonly steps: Step[];
}

export class Transcript {
  readonly #shell: Shell;
  readonly #parts: Part[] = [];

  constructor(shell: Shell) {
    this.#shell = shell;
  }

  begin(title: string, text: string): void {
    this.#parts.push({ title, text, steps: [] });
  }

  async step(id: string, title: string, body: (step: Step) => Promise<void>): Promise<void> {
    const step = new Step(id, title, this.#shell);
    this.#parts.at(-1)?.steps.push(step);
    console.log(`== ${id} ${title}`);
    try {
      await body(step);
    } catch (error) {
      step.holds('the step comes to its end', false, String(error));
      throw error;
    }
    if (step.checks.length === 0) step.holds('something is asserted', false);
  }

  get #checks(): readonly Check[] {
    return this.#parts.flatMap(({ steps }) => steps).flatMap(({ checks }) => checks);
  }

  get passed(): number {
    return this.#checks.filter(({ isGood }) => isGood).length;
  }

  get failed(): number {
    return this.#checks.length - this.passed;
  }

  /** Everything from the first part on, in Markdown. */
  document(): string {
    return this.#parts.map(partText).join('\n');
  }
}

function partText({ title, text, steps }: Part): string {
  const rows = ['| step | what it showed |', '| --- | --- |', ...steps.map(rowOf)];
  return `## ${title}\n\n${text}\n\n${rows.join('\n')}\n`;
}

function rowOf({ id, title, checks }: Step): string {
  const seen = checks.map(({ what, isGood, found }) => {
    return isGood ? what : `**not so: ${what}**: ${found}`;
  });
  return `| ${id}: ${title} | ${seen.join('; ').replaceAll('|', '\\|')} |`;
}
