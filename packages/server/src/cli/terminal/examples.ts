/** Adds the `--help` option and a section of examples to the help of a `zabra` command. */

import { type Command, Help, type Option } from 'commander';
import { CheckedCommand } from './checked-command.ts';
import { exitAfterUsage } from './exit.ts';

/** `notes` is printed before the examples. */
export function withExamples(command: Command, examples: readonly string[], notes = ''): Command {
  const lines = examples.map((example) => `  ${example}`).join('\n');
  return command.addHelpText('after', `${notes === '' ? '' : `\n${notes}\n`}\nExamples:\n${lines}`);
}

/** Wrong arguments exit with 2, also in subcommands. */
export function newCommand(name: string, description: string): Command {
  return new CheckedCommand(name)
    .configureHelp({ optionDescription })
    .description(description)
    .helpOption('-h, --help', 'Show this help')
    .showHelpAfterError()
    .exitOverride(exitAfterUsage);
}

/** An empty string stands for an option that was not given, so it is not shown as a value. */
export function optionDescription(option: Option): string {
  return new Help().optionDescription(option).replace(/, preset: ""| \(default: ""\)/, '');
}
