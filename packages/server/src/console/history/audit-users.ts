/**
 * Searches audit logs for the user who made a change, for display in the web console. Audit lines
 * have no zxid, so they are matched to the change by session and path. The log files may be in
 * JSON, or in any text format that contains the audit message unchanged.
 */

import fs from 'node:fs';
import path from 'node:path';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { printable } from '@zabra/protocol';
import { linesOf } from './lines.ts';

interface Change {
  readonly session: string;
  readonly path: string;
}

const AUDITED =
  /\bsession=(0x[0-9a-f]+)\tuser=([^\t]*)\tip=([^\t]*)\toperation=\w+\tznode=([^\t]*)/;
const USERS_MAX = 5;
const USER_LENGTH_MAX = 200;

/** Returns the user who made each change, or null. `places` are audit files or directories. */
export async function auditedUsers(
  places: readonly string[],
  changes: readonly Change[],
  onUnreadable: (reason: string) => void,
): Promise<(string | null)[]> {
  const users = new Map(changes.map((one) => [keyOf(one), new Set<string>()]));
  const report = ({ message }: Error): void => onUnreadable(`Cannot read an audit log: ${message}`);
  const read = async (file: string): Promise<void> => {
    const stream = fs.createReadStream(file);
    const input = file.endsWith('.gz') ? pipeline(stream, createGunzip(), () => {}) : stream;
    for await (const line of linesOf(input)) {
      if (!line.includes('result=success') && !line.includes('result=invoked')) continue;
      const [, session, names = '', ip = '', znode] = AUDITED.exec(messageOf(line)) ?? [];
      const found = users.get(`${session} ${printable(znode ?? '')}`);
      if (found !== undefined && found.size < USERS_MAX) found.add(userText(names, ip));
    }
  };
  for (const place of changes.length === 0 ? [] : places) {
    for (const file of (await filesOf(place).catch(report)) ?? []) await read(file).catch(report);
  }
  return changes.map((one) => [...(users.get(keyOf(one)) ?? [])].join(' or ') || null);
}

/** Zabra and Apache 3.10 escape paths in audit lines. */
function keyOf(change: Change): string {
  return `${change.session} ${printable(change.path)}`;
}

/** Formats a user for display. `names` lists the connection's identities, including its IP. */
function userText(names: string, ip: string): string {
  const logins = names.split(',').filter((name) => name !== ip && name !== '');
  return (logins.length === 0 ? ip : `${logins.join(',')} from ${ip}`).slice(0, USER_LENGTH_MAX);
}

async function filesOf(place: string): Promise<string[]> {
  if (!(await fs.promises.stat(place)).isDirectory()) return [place];
  const entries = await fs.promises.readdir(place, { withFileTypes: true });
  return entries.filter((one) => !one.isDirectory()).map(({ name }) => path.join(place, name));
}

function messageOf(line: string): string {
  if (!line.startsWith('{')) return line;
  try {
    return Object.values(JSON.parse(line)).join('\t');
  } catch {
    return line;
  }
}
