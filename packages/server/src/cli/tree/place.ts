/**
 * Parses a command-line argument that gives the location of a tree of znodes. Examples:
 * - `zk1:2181,zk2:2181/app` means the subtree `/app` on those servers.
 * - `/app` means the subtree `/app` on the server at 127.0.0.1:2181.
 * - `backup.yaml:/app` means the subtree `/app` in the export file `backup.yaml`. You can also name
 *   a snapshot or a data directory before the colon.
 * - `./backup.yaml` means the whole tree in the file `backup.yaml`.
 */

import fs from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { validatePath } from '@zabra/protocol';
import { MARK_FILE } from '../../offline/archive/archive-layout.ts';
import { isConfiguration } from '../../offline/stored-history.ts';

export interface Place {
  /** A connect string; empty for a location in a file. */
  readonly servers: string;
  readonly file: string;
  readonly path: string;
}

const SERVERS_DEFAULT = '127.0.0.1:2181';
/** Requires a port of three or more digits, so that a time in a file name does not match. */
const ADDRESS = /^[^/]+:\d{3,5}(?:[,/]|$)/;

/** Throws if the location is invalid. */
export function parsePlace(text: string): Place {
  const place = split(text);
  const reason = validatePath(place.path);
  if (text !== '' && reason === null) return place;
  throw new Error(`Cannot use the location "${text}": ${reason ?? 'it is empty'}`);
}

/** Whether a file has that name. Throws if the name could also be a server address. */
export function isExistingFile(text: string): boolean {
  if (!fs.existsSync(text)) return false;
  if (!ADDRESS.test(text)) return true;
  const remedy = `If you mean the file, pass "./${text}". If you mean the servers, rename the file`;
  throw new Error(`Cannot use "${text}": it is both an address and a file here. ${remedy}`);
}

/** Throws if the output name suggests that the user mixed up the arguments. */
export function checkOutputName(name: string, isSnapshot: boolean): void {
  const refuse = (reason: string): never => {
    throw new Error(`Cannot write "${name}": ${reason}`);
  };
  if (ADDRESS.test(name)) refuse(`it is a server address. For a file, write "./${name}"`);
  refuseArchived(name);
  if (!fs.statSync(name, { throwIfNoEntry: false })?.isFile()) return;
  const isSnapshotName = /(?:^|[./])snapshot(?:\.[0-9a-f]+)?(?:\.gz)?$/.test(name);
  if (isConfiguration(name) || (isSnapshotName && !isSnapshot)) {
    refuse('the file exists, and its name suggests a configuration file or a snapshot');
  }
}

export function refuseArchived(name: string): void {
  for (let at = resolve(name); at !== dirname(at); at = dirname(at)) {
    if (basename(at) !== 'archive' || !fs.existsSync(`${at}/../${MARK_FILE}`)) continue;
    throw new Error(`Cannot write "${name}": it is inside the archive of a scheduled backup`);
  }
}

/** Parses `FILE:/path`; returns null for any other location. */
export function insideFile(text: string): Pick<Place, 'file' | 'path'> | null {
  const [, file, path] = /^([^]*?[^/]):(\/[^]*)$/.exec(text) ?? [];
  // `zk1:2181/a:/b` is a znode whose name ends with a colon.
  if (/^[^/]+:\d+\//.test(file ?? '') && !fs.existsSync(file ?? '')) return null;
  return file === undefined || path === undefined ? null : { file, path };
}

/** Whether the text is meant as a file, even if it does not exist. */
export function isNamedAsFile(text: string): boolean {
  return /^\.{1,2}(?:\/|$)|^[^/:]+\.(?:ya?ml|snapshot|gz|snappy|cfg)$/.test(text);
}

function split(text: string): Place {
  const inside = insideFile(text);
  if (inside !== null) return { servers: '', ...inside };
  const isFile = isNamedAsFile(text) || (!text.startsWith('/') && isExistingFile(text));
  if (isFile) return { servers: '', file: text, path: '/' };
  const slash = text.indexOf('/');
  const [servers, path] = slash < 0 ? [text, '/'] : [text.slice(0, slash), text.slice(slash)];
  // Remove a trailing slash, such as shell completion adds.
  const plain = path.length > 1 ? path.replace(/\/$/, '') : path;
  return { servers: servers || SERVERS_DEFAULT, file: '', path: plain };
}
