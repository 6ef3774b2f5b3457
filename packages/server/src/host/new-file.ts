/**
 * Creates the output file of a command. The file is first written under a temporary name. A full
 * disk or an interruption therefore never leaves a partial file under the final name. Only the
 * owner can read the file, because ACLs do not protect the data in backups and exports. The name
 * `-` means standard output.
 */

import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { makeDirectory, syncPath } from '../config/make-directory.ts';

type Parts = Iterable<string | Uint8Array> | AsyncIterable<string | Uint8Array>;

export const PRIVATE_FILE = 0o600;
export const PRIVATE_DIRECTORY = 0o700;

/** `check` may throw to reject the temporary file before it gets its final name. */
export async function writeNewFile(
  file: string,
  parts: Parts,
  check: (written: string) => void = () => {},
): Promise<void> {
  const source = Readable.from(parts, { highWaterMark: 1 });
  if (file === '-') {
    await pipeline(source, process.stdout, { end: false });
    return;
  }
  const writeTo = (target: fs.WriteStream): Promise<void> =>
    /\.gz$/i.test(file) ? pipeline(source, createGzip(), target) : pipeline(source, target);
  try {
    const present = fs.statSync(file, { throwIfNoEntry: false });
    // A rename would replace the device, the pipe or the link itself.
    if (present?.isFile() === false) await writeTo(fs.createWriteStream(file));
    else await replace(present === undefined ? file : fs.realpathSync(file), writeTo, check);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === undefined || !('syscall' in (error as object))) throw error;
    throw new Error(`Cannot write "${file}": ${message}`, { cause: error });
  }
}

async function replace(
  file: string,
  writeTo: (target: fs.WriteStream) => Promise<void>,
  check: (written: string) => void,
): Promise<void> {
  // Add a prefix, because servers use every file whose name begins like a data file's.
  const aside = path.join(path.dirname(file), `.unfinished-${process.pid}-${path.basename(file)}`);
  fs.rmSync(aside, { force: true });
  const fd = fs.openSync(aside, 'wx', PRIVATE_FILE);
  try {
    await writeTo(fs.createWriteStream(aside, { fd, flush: true }));
    check(aside);
    fs.renameSync(aside, file);
    syncPath(path.dirname(file));
  } finally {
    fs.rmSync(aside, { force: true });
  }
}

/** Durably creates a directory that only its owner can access. An existing one keeps its mode. */
export function makePrivateDirectory(directory: string): void {
  const made = makeDirectory(directory);
  if (made.at(-1) === directory) fs.chmodSync(directory, PRIVATE_DIRECTORY);
  for (const one of made) syncPath(path.dirname(one));
}
