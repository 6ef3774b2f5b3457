/** The command-line options of a session. `session-flags` uses their values. */

import { type Command, Option } from 'commander';

export function withSession(command: Command): Command {
  return command
    .addOption(repeated('--auth <scheme:who>', 'digest:USER:PASSWORD, or @FILE with such lines'))
    .option('--secure', 'over TLS, with the keys that CLIENT_JVMFLAGS names');
}

/** An option that may be given more than once. */
export function repeated(flags: string, description: string): Option {
  const collect = (text: string, texts: readonly string[]): readonly string[] => [...texts, text];
  return new Option(flags, description).argParser(collect).default([], 'nobody');
}
