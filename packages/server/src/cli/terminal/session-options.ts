/**
 * Defines `--auth` and `--secure`, the options of commands that connect to servers.
 * `remote/session.ts` applies their values.
 */

import { type Command, Option } from 'commander';

export const SECURE_OPTION = [
  '--secure',
  'Use TLS, with the keystore and truststore set in CLIENT_JVMFLAGS',
] as const;

export function withSession(command: Command): Command {
  const auth = 'Credentials, as digest:USER:PASSWORD, or @FILE for a file with one login per line';
  return command.addOption(repeated('--auth <scheme:id>', auth)).option(...SECURE_OPTION);
}

/** An option that may be given more than once. */
export function repeated(flags: string, description: string): Option {
  const collect = (text: string, texts: readonly string[]): readonly string[] => [...texts, text];
  return new Option(flags, description).argParser(collect).default([], 'none');
}
