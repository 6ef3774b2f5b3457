/**
 * Where a command finds a tree, as people write it:
 *
 *   zk1:2181,zk2:2181/app    on servers, from a znode down; /app alone is on 127.0.0.1:2181
 *   backup.yaml:/app         in a file: an export, a snapshot, or a data directory
 *   ./backup.yaml            the whole of it
 */

import fs from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { validatePath } from '@zabra/protocol';
import { MARK_FILE } from '../../offline/archive/archive-layout.ts';
import { isConfiguration } from '../../offline/stored-history.ts';

export interface Place {
  /** A connect string; empty for a place in a file. */
  readonly servers: string;
  readonly file: string;
  readonly path: string;
}

const SERVERS_DEFAULT = '127.0.0.1:2181';
/** A time of day in a file's name has two digits after its colon. */
const ADDRESS = /^[^/]+:\d{3,5}(?:[,/]|$)/;

/** Throws with what is wrong with it. */
export function parsePlace(text: string): Place {
  const place = split(text);
  const reason = validatePath(place.path);
  if (text !== '' && reason === null) return place;
  throw new Error(`Cannot use the place "${text}": ${reason ?? 'it is empty'}`);
}

/** Whether a file has that name. Throws if it could as well be the address of servers. */
export function isExistingFile(text: string): boolean {
  if (!fs.existsSync(text)) return false;
  if (!ADDRESS.test(text)) return true;
  const remedy = `Write "./${text}" for the file, or rename it to reach the servers`;
  throw new Error(`Cannot use "${text}": it is both an address and a file here. ${remedy}`);
}

/** Throws for a name that shows that the arguments were confused. */
export function checkOutputName(name: string, isSnapshot: boolean): void {
  const refuse = (reason: string): never => {
    throw new Error(`Cannot write "${name}": ${reason}`);
  };
  if (ADDRESS.test(name)) refuse(`it is the address of servers. For a file, write "./${name}"`);
  refuseArchived(name);
  if (!fs.statSync(name, { throwIfNoEntry: false })?.isFile()) return;
  const isSnapshotName = /(?:^|[./])snapshot(?:\.[0-9a-f]+)?(?:\.gz)?$/.test(name);
  if (isConfiguration(name) || (isSnapshotName && !isSnapshot)) {
    refuse('it exists, and its name is that of another kind of file');
  }
}

export function refuseArchived(name: string): void {
  for (let at = resolve(name); at !== dirname(at); at = dirname(at)) {
    if (basename(at) !== 'archive' || !fs.existsSync(`${at}/../${MARK_FILE}`)) continue;
    throw new Error(`Cannot write "${name}": it is in the archive of a schedule`);
  }
}

/** `FILE:/path`; null for any other place. */
export function insideFile(text: string): Pick<Place, 'file' | 'path'> | null {
  const [, file, path] = /^([^]*?[^/]):(\/[^]*)$/.exec(text) ?? [];
  // `zk1:2181/a:/b` is a znode whose name ends with a colon.
  if (/^[^/]+:\d+\//.test(file ?? '') && !fs.existsSync(file ?? '')) return null;
  return file === undefined || path === undefined ? null : { file, path };
}

function split(text: string): Place {
  const inside = insideFile(text);
  if (inside !== null) return { servers: '', ...inside };
  const isNamedAsFile = /^\.{1,2}(?:\/|$)|^[^/:]+\.(?:ya?ml|snapshot|gz|snappy|cfg)$/.test(text);
  const isFile = isNamedAsFile || (!text.startsWith('/') && isExistingFile(text));
  if (isFile) return { servers: '', file: text, path: '/' };
  const slash = text.indexOf('/');
  const [servers, path] = slash < 0 ? [text, '/'] : [text.slice(0, slash), text.slice(slash)];
  // As the shell of a system completes them.
  const plain = path.length > 1 ? path.replace(/\/$/, '') : path;
  return { servers: servers || SERVERS_DEFAULT, file: '', path: plain };
}
