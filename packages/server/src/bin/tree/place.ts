/**
 * Where a command finds a tree, as people write it:
 *
 *   zk1:2181,zk2:2181/app    on servers, from a znode down; /app alone is on 127.0.0.1:2181
 *   backup.yaml:/app         in a file: an export, a snapshot, or a data directory
 *   ./backup.yaml            the whole of it
 */

import fs from 'node:fs';
import { validatePath } from '@zabra/protocol';

export interface Place {
  /** A connect string; empty for a place in a file. */
  readonly servers: string;
  readonly file: string;
  readonly path: string;
}

const SERVERS_DEFAULT = '127.0.0.1:2181';

/** Throws with what is wrong with it. */
export function parsePlace(text: string): Place {
  const place = split(text);
  const reason = validatePath(place.path);
  if (text !== '' && reason === null) return place;
  throw new Error(`Cannot use the place "${text}": ${reason ?? 'it is empty'}`);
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
  const isFile = isNamedAsFile || (!text.startsWith('/') && fs.existsSync(text));
  if (isFile) return { servers: '', file: text, path: '/' };
  const slash = text.indexOf('/');
  const [servers, path] = slash < 0 ? [text, '/'] : [text.slice(0, slash), text.slice(slash)];
  // As the shell of a system completes them.
  const plain = path.length > 1 ? path.replace(/\/$/, '') : path;
  return { servers: servers || SERVERS_DEFAULT, file: '', path: plain };
}
