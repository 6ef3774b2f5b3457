/** Sets up the help that the commands have in common: the help option and the examples. */

import { Command } from 'commander';

/** `notes` is printed before the examples. */
export function withExamples(command: Command, examples: readonly string[], notes = ''): Command {
  const lines = examples.map((example) => `  ${example}`).join('\n');
  return command.addHelpText('after', `${notes === '' ? '' : `\n${notes}\n`}\nExamples:\n${lines}`);
}

export function newCommand(name: string, description: string): Command {
  return new Command(name)
    .description(description)
    .helpOption('-h, --help', 'Show this help')
    .showHelpAfterError();
}
