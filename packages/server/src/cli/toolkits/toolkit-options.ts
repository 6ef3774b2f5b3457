/**
 * Parses the options of the tools that inspect transaction logs and snapshots (`zabra tool`). Each
 * tool prints its own usage text, in the same format as the corresponding Apache tool.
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
  // Apache's parser also accepts `-z=1` and `-zxid 1`.
  const words = args.flatMap((word) => {
    const isLong = command.options.some(({ long }) => long === `-${word.replace(/=.*/s, '')}`);
    if (isLong) return `-${word}`;
    return /^-\w=/.test(word) ? [word.slice(0, 2), word.slice(3)] : word;
  });
  command.parse(words, { from: 'user' });
  return { values: command.opts() as Partial<Values>, positionals: command.args };
}
