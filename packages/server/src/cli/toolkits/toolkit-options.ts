/**
 * Parses the options of the log and snapshot toolkits. Each toolkit prints its own usage text, in
 * the same format as the corresponding Apache tool.
 */

import { Command } from 'commander';

/** `flags` are in commander's syntax. Throws for an unknown option or a missing value. */
export function parseToolkitOptions<Values>(args: readonly string[], flags: readonly string[]) {
  const command = new Command()
    .helpOption(false)
    .allowExcessArguments()
    .configureOutput({ outputError: () => {} })
    .exitOverride();
  for (const flag of flags) command.option(flag);
  command.parse(args, { from: 'user' });
  return { values: command.opts() as Partial<Values>, positionals: command.args };
}
