/** Validates the options of `zabra console`. Remote access requires TLS or `--behind-proxy`. */

import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { createSecureContext } from 'node:tls';
import { open } from '@zabra/client';
import { formatHostPort, isEveryHost } from '@zabra/protocol';
import { attempt, orElse } from '../../config/attempt.ts';
import type { ConsoleOptions } from '../../console/console-server.ts';
import { isLoopback } from '../../console/http/gate.ts';
import { stretchesOf } from '../../offline/backup/log-replay.ts';
import type { SessionFlags } from '../../remote/session.ts';

export interface ConsoleFlags extends SessionFlags {
  readonly allowEdits?: boolean;
  readonly history?: string;
  readonly auditLog: readonly string[];
  readonly admin: readonly string[];
  readonly listen: string;
  readonly url?: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly behindProxy?: boolean;
  readonly tokenFile?: string;
  readonly adminPort: string;
}

const PORT_MAX = 65_535;

export function consoleOptions(servers: string, flags: ConsoleFlags): ConsoleOptions {
  if (/\/./s.test(servers))
    refuse(`"${servers}"`, 'the console shows the whole tree. Omit the path');
  // Throws if the connect string is invalid.
  open(servers).abandon();
  const [, name = '', digits = ''] = /^(\[.+\]|[^:]+):(\d+)$/.exec(flags.listen) ?? [];
  const port = portOf('--listen', digits, 'host:port, such as 127.0.0.1:2180');
  const host = name.replace(/^\[(.*)\]$/, '$1');
  const tls = tlsOf(flags);
  const url = flags.url === undefined ? null : urlOf(flags.url);
  const isProxied = flags.behindProxy === true;
  if (isProxied && url === null) refuse('--behind-proxy', "add --url with the proxy's address");
  if (url?.protocol === 'http:' && tls !== null && !isProxied) refuse('--url', 'expected https:');
  const isLocal = isLoopback(name.toLowerCase());
  if (tls === null && !isProxied && (!isLocal || (url !== null && !isLoopback(url.hostname)))) {
    const remedy = 'Add --tls-cert and --tls-key, or --behind-proxy if a proxy provides TLS';
    refuse(isLocal ? '--url' : '--listen', `passwords would be sent unencrypted. ${remedy}`);
  }
  if (!isLocal && url === null && (isEveryHost(host) || port === 0)) {
    refuse('--listen', 'add --url with the address that visitors open');
  }
  const malformed = flags.admin.find((id) => !/^(?:sasl:.+|digest:[^:]+:[\w+/]{27,}=*)$/.test(id));
  if (malformed !== undefined)
    refuse('--admin', 'expected sasl:USER or digest:USER:HASH, as in an ACL');
  return {
    servers: servers.replace(/\/$/, ''),
    flags: { auth: flags.auth, secure: flags.secure === true },
    adminPort: portOf('--admin-port', flags.adminPort, 'a port'),
    host,
    port,
    url: url ?? (isLocal ? null : urlOf(`https://${name}:${port}`)),
    tls,
    token: tokenOf(flags.tokenFile),
    allowsEdits: flags.allowEdits === true,
    admins: flags.admin,
    history: historyOf(flags),
  };
}

export function addressText({ url, tls, host }: ConsoleOptions, port: number): string {
  return url?.href ?? `${tls === null ? 'http' : 'https'}://${formatHostPort({ host, port })}/`;
}

function refuse(option: string, reason: string): never {
  throw new Error(`Cannot use ${option}: ${reason}`);
}

function portOf(option: string, text: string, expected: string): number {
  const isPort = /^\d+$/.test(text) && Number(text) <= PORT_MAX;
  return isPort ? Number(text) : refuse(option, `expected ${expected}`);
}

function urlOf(text: string): URL {
  const url = orElse(null, () => new URL(text.endsWith('/') ? text : `${text}/`));
  const isPlain =
    url !== null && /^https?:$/.test(url.protocol) && url.href === url.origin + url.pathname;
  return isPlain
    ? url
    : refuse('--url', 'expected an address such as https://zk.example.com/console');
}

function tlsOf({ tlsCert, tlsKey }: ConsoleFlags): ConsoleOptions['tls'] {
  if (tlsCert === undefined && tlsKey === undefined) return null;
  if (tlsCert === undefined || tlsKey === undefined) refuse('TLS', 'give --tls-cert and --tls-key');
  return attempt('Cannot use --tls-cert and --tls-key', () => {
    const files = { cert: fs.readFileSync(tlsCert), key: fs.readFileSync(tlsKey) };
    createSecureContext(files);
    return files;
  });
}

function tokenOf(file: string | undefined): string {
  if (file === undefined) return randomBytes(18).toString('base64url');
  const token = attempt('Cannot read --token-file', () => fs.readFileSync(file, 'utf8')).trim();
  if (/^[!-~]{16,1000}$/.test(token)) return token;
  return refuse('--token-file', 'expected 16 to 1000 ASCII characters without spaces');
}

function historyOf({ history, auditLog }: ConsoleFlags): ConsoleOptions['history'] {
  if (history === undefined)
    return auditLog.length === 0 ? null : refuse('--audit-log', 'add --history');
  stretchesOf(history);
  for (const place of auditLog)
    attempt('Cannot read --audit-log', () => fs.accessSync(place, fs.constants.R_OK));
  return { place: history, auditLogs: auditLog };
}
