/** Adds examples to the end of a command's help. */

import type { Command } from 'commander';

/** `notes` is printed before the examples. */
export function withExamples(command: Command, examples: readonly string[], notes = ''): Command {
  const lines = examples.map((example) => `  ${example}`).join('\n');
  return command.addHelpText('after', `${notes === '' ? '' : `\n${notes}\n`}\nExamples:\n${lines}`);
}
