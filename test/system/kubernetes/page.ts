/**
 * Page: the commands in docs/guides/kubernetes-tutorial.md. The run must execute all of them and no
 * others, so that the page and the test cannot diverge.
 */

import { ManualPage } from '../manual/manual-page.ts';

const PAGE = 'docs/guides/kubernetes-tutorial.md';

export class Page {
  readonly #commands: ReadonlySet<string>;
  readonly #given = new Set<string>();

  constructor() {
    const { lines } = new ManualPage(PAGE);
    this.#commands = new Set(lines.filter((line) => /^(?:kubectl|for) /.test(line)));
  }

  /** Returns `text` with `<node>` replaced; throws if the page does not contain the command. */
  command(text: string, node = ''): string {
    if (!this.#commands.has(text)) throw new Error(`${PAGE} does not say "${text}"`);
    this.#given.add(text);
    return text.replace('<node>', node);
  }

  get notGiven(): readonly string[] {
    return [...this.#commands].filter((command) => !this.#given.has(command));
  }
}
