/**
 * Parses a command-line argument that gives the location of a tree of znodes. Examples:
 * - `zk1:2181,zk2:2181/app` means the subtree `/app` on those servers.
 * - `/app` means the subtree `/app` on the server at 127.0.0.1:2181.
 * - `backup.yaml:/app` means the subtree `/app` in the export file `backup.yaml`. You can also name
 *   a snapshot or a data directory before the colon.
 * - `./backup.yaml` means the whole tree in the file `backup.yaml`.
 */

import fs from 'node:fs';
import { validatePath } from '@zabra/protocol';

export interface TreeLocation {
  /** A connect string; empty for a location in a file. */
  readonly servers: string;
  readonly file: string;
  readonly path: string;
}

const SERVERS_DEFAULT = '127.0.0.1:2181';
/** Requires a port of three or more digits, so that a time in a file name does not match. */
export const ADDRESS = /^[^/]+:\d{3,5}(?:[,/]|$)/;

/** Throws if the location is invalid. */
export function parseLocation(text: string): TreeLocation {
  const location = split(text);
  const reason = validatePath(location.path);
  if (text !== '' && reason === null) return location;
  throw new Error(`Cannot use the location "${text}": ${reason ?? 'it is empty'}`);
}

/** Whether a file has that name. Throws if the name could also be a server address. */
export function isExistingFile(text: string): boolean {
  if (!fs.existsSync(text)) return false;
  if (!ADDRESS.test(text)) return true;
  const remedy = `If you mean the file, pass "./${text}". If you mean the servers, rename the file`;
  throw new Error(`Cannot use "${text}": it is both an address and a file here. ${remedy}`);
}

/** Parses `FILE:/path`; returns null for any other location. */
export function insideFile(text: string): Pick<TreeLocation, 'file' | 'path'> | null {
  // In `a/:/b`, the colon is the name of a znode, unless `a/` is a directory.
  const [, directory = '', below = '/'] = /^([^]+?\/):(\/[^]*)$/.exec(text) ?? [];
  const isDirectory = !directory.includes(':/') && isNamedAsFile(directory);
  if (isDirectory || isExistingFile(directory)) return { file: directory, path: trimmed(below) };
  const [, file, path] = /^([^]*?[^/]):(\/[^]*)$/.exec(text) ?? [];
  // `zk1:2181/a:/b` is a znode whose name ends with a colon.
  if (/^[^/]+:\d+\//.test(file ?? '') && !fs.existsSync(file ?? '')) return null;
  return file === undefined || path === undefined ? null : { file, path: trimmed(path) };
}

/** Converts `FILE` or `FILE:/path` to a location that cannot be mistaken for a server. */
export function locationOfFile(text: string): string {
  if (!fs.existsSync(text) && insideFile(text) !== null) return text;
  const location = `${text}:/`;
  if (insideFile(location)?.file === text) return location;
  throw new Error(`Cannot read "${text}": there is no such file, or its name is ambiguous`);
}

/** Removes a trailing slash, such as shell completion adds. */
function trimmed(path: string): string {
  return path.replace(/(?<=.)\/$/, '');
}

/** Whether the text is meant as a file, even if it does not exist. */
export function isNamedAsFile(text: string): boolean {
  return /^\.{1,2}(?:\/|$)|^[^/:]+\.(?:ya?ml|snapshot|gz|snappy|cfg)$/.test(text);
}

function split(text: string): TreeLocation {
  const inside = insideFile(text);
  if (inside !== null) return { servers: '', ...inside };
  const isFile = isNamedAsFile(text) || (!text.startsWith('/') && isExistingFile(text));
  if (isFile) return { servers: '', file: text, path: '/' };
  const slash = text.indexOf('/');
  const [servers, path] = slash < 0 ? [text, '/'] : [text.slice(0, slash), text.slice(slash)];
  return { servers: servers || SERVERS_DEFAULT, file: '', path: trimmed(path) };
}
