/**
 * The options by which commands that use trees reach servers, and the session that comes of them.
 * Keys for TLS and a login by SASL are found where the shell finds them: in CLIENT_JVMFLAGS.
 */

import fs from 'node:fs';
import process from 'node:process';
import { connect, type Identity, type ZooKeeperClient } from '@zabra/client';
import { type Command, Option } from 'commander';
import { attempt } from './refusal.ts';
import { clientLimits, clientSecurity, clientTls } from './shell/client-configuration.ts';

export interface SessionFlags {
  readonly auth: readonly string[];
  readonly secure?: boolean;
}

const CONNECT_MS_MAX = 10_000;

export function withSession(command: Command): Command {
  return command
    .addOption(repeated('--auth <scheme:who>', 'digest:USER:PASSWORD, or @FILE with such lines'))
    .option('--secure', 'over TLS, with the keys that CLIENT_JVMFLAGS names');
}

export async function openSession(
  servers: string,
  flags: SessionFlags,
  connectTimeoutMs = CONNECT_MS_MAX,
): Promise<ZooKeeperClient> {
  const { tls, sasl } = clientSecurity('', process.env);
  const isSecure = flags.secure === true;
  return await connect(servers, {
    connectTimeoutMs,
    renew: true,
    auth: identities(flags),
    ...(isSecure || tls !== null ? { tls: tls ?? clientTls(process.env) } : {}),
    ...(sasl === null ? {} : { sasl }),
    ...clientLimits('', process.env),
  });
}

export function identities({ auth }: SessionFlags): readonly Identity[] {
  return auth.flatMap(identitiesOf);
}

/** A file keeps a password out of the list of processes. */
function identitiesOf(text: string): readonly Identity[] {
  if (text.startsWith('@')) {
    const lines = attempt('Cannot read --auth', () => fs.readFileSync(text.slice(1), 'utf8'));
    return lines
      .split(/\r?\n/)
      .filter((line) => line.trim() !== '')
      .map(identityOf);
  }
  return [identityOf(text)];
}

function identityOf(text: string): Identity {
  const colon = text.indexOf(':');
  if (colon < 1) throw new Error('Cannot use --auth: wanted scheme:who, as digest:USER:PASSWORD');
  return { scheme: text.slice(0, colon), auth: text.slice(colon + 1) };
}

/** An option that may be given more than once. */
export function repeated(flags: string, description: string): Option {
  const collect = (text: string, texts: readonly string[]): readonly string[] => [...texts, text];
  return new Option(flags, description).argParser(collect).default([], 'nobody');
}
