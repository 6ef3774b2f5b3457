/** Sets up the help that the commands have in common: the help option and the examples. */

import { type Command, Help, type Option } from 'commander';
import { CheckedCommand } from './checked-command.ts';

/** `notes` is printed before the examples. */
export function withExamples(command: Command, examples: readonly string[], notes = ''): Command {
  const lines = examples.map((example) => `  ${example}`).join('\n');
  return command.addHelpText('after', `${notes === '' ? '' : `\n${notes}\n`}\nExamples:\n${lines}`);
}

export function newCommand(name: string, description: string): Command {
  return new CheckedCommand(name)
    .configureHelp({ optionDescription })
    .description(description)
    .helpOption('-h, --help', 'Show this help')
    .showHelpAfterError();
}

/** An empty string stands for an option that was not given, so it is not shown as a value. */
export function optionDescription(option: Option): string {
  return new Help().optionDescription(option).replace(/, preset: ""| \(default: ""\)/, '');
}
