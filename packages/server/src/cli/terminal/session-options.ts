/**
 * Defines `--auth` and `--secure`, the options of commands that connect to servers.
 * `remote/session.ts` applies their values. Also defines other options that commands share.
 */

import fs from 'node:fs';
import { type Command, Option } from 'commander';

export const SECURE_OPTION = [
  '--secure',
  'Use TLS, with the keystore and truststore set in CLIENT_JVMFLAGS',
] as const;

export const CONFIG_OPTION = [
  '--config <path>',
  "The ensemble's zoo.cfg; needed if its members use quorum TLS or SASL",
  '',
] as const;

export const ADMIN_PORT_OPTION = [
  '--admin-port <port>',
  "Port of the members' AdminServer, used to read metrics if the four-letter word mntr is " +
    'disabled',
] as const;

export const ACCEPT_INEXACT_OPTION = [
  '--accept-inexact',
  'Accept a snapshot file that was taken during writes and may be inconsistent',
] as const;

export function withSession(command: Command): Command {
  const auth = 'Credentials, as digest:USER:PASSWORD, or @FILE for a file with one login per line';
  return command.addOption(repeated('--auth <scheme:id>', auth)).option(...SECURE_OPTION);
}

/** Whether an argument that is either servers or a zoo.cfg is the file. */
export function namesConfigFile(place: string): boolean {
  const isPath = place.includes('/') && !/^[^/]+:\d+\//.test(place);
  return isPath || place.endsWith('.cfg') || fs.existsSync(place);
}

/** An option that may be given more than once. */
export function repeated(flags: string, description: string): Option {
  const collect = (text: string, texts: readonly string[]): readonly string[] => [...texts, text];
  return new Option(flags, description).argParser(collect).default([], 'none');
}
