/**
 * DocumentedSteps: runs the commands of a document as written, so that the tested procedure is the
 * documented one. A comment before each block gives its name:
 *
 *   <!-- step: NAME -->
 *   ```sh
 *   commands for bash
 *   ```
 */

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** Inside of a list, a block is indented. */
const STEP = /^( *)<!-- step: ([a-z-]+) -->\n *```sh\n([^]*?)\n *```$/gm;
const STEP_MS_MAX = 90_000;

export class DocumentedSteps {
  readonly #steps: ReadonlyMap<string, string>;
  /** Names of the steps that were run. */
  readonly done = new Set<string>();

  constructor(file: string) {
    const text = readFileSync(file, 'utf8');
    this.#steps = new Map(
      [...text.matchAll(STEP)].map(([, indent = '', name = '', body = '']) => {
        return [name, body.replaceAll(`\n${indent}`, '\n').slice(indent.length)];
      }),
    );
  }

  get names(): readonly string[] {
    return [...this.#steps.keys()];
  }

  /** Runs a step and returns its output. Throws, with all output, unless it exits with `code`. */
  async run(name: string, variables: Readonly<Record<string, string>>, code = 0): Promise<string> {
    const commands = this.#steps.get(name);
    if (commands === undefined) throw new Error(`The document has no step "${name}"`);
    this.done.add(name);
    const env = { ...process.env, ...variables };
    const options = { env, timeout: STEP_MS_MAX };
    const [ended, stdout, stderr] = await new Promise<[unknown, string, string]>((resolve) => {
      execFile('bash', ['-euo', 'pipefail', '-c', commands], options, (error, ...output) =>
        resolve([error === null ? 0 : (error.code ?? error.signal), ...output]),
      );
    });
    if (ended === code) return stdout;
    const output = `${commands}\n${stdout}${stderr}`;
    throw new Error(`Step "${name}" ended with ${ended} instead of ${code}:\n${output}`);
  }
}
