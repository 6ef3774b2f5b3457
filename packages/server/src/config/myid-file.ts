/**
 * Reads the server's ID from the first line of `<dataDir>/myid`. A byte-order mark and spaces
 * around the number are ignored, although Apache's server rejects them.
 */

import fs from 'node:fs';
import path from 'node:path';
import { attempt } from './attempt.ts';
import { ConfigError, EXIT_INVALID_CONFIG } from './config-error.ts';
import { decodeProperties } from './properties-file.ts';

export function myidPath(dataDir: string): string {
  return path.join(dataDir, 'myid');
}

/** Null if the file does not exist; a standalone server needs none. Throws a ConfigError. */
export function readMyid(dataDir: string): number | null {
  const file = myidPath(dataDir);
  if (!fs.existsSync(file) || !fs.statSync(file).isFile()) return null;
  const read = () => numberIn(decodeProperties(fs.readFileSync(file)));
  return attempt(`Cannot use "${file}"`, read, EXIT_INVALID_CONFIG);
}

function numberIn(text: string): number {
  const [line = ''] = text.split(/\r\n|\r|\n/);
  const number = line.trim();
  if (/^[+-]?[0-9]{1,18}$/.test(number)) return Number(number);
  const found = number === '' ? 'its first line is empty' : `"${number}" is not a number`;
  throw new ConfigError(`${found}, expected the id of this server`);
}

/** The error message for an ensemble member without a `myid`. */
export function missingMyid(dataDir: string): string {
  const file = myidPath(dataDir);
  const found = fs.existsSync(file) ? 'is not a file' : 'is missing';
  return `"${file}" ${found}, expected the id of this server (the N in its "server.N" key)`;
}
