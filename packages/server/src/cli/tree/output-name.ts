/** Keeps an export or a backup from overwriting a file that the user named by mistake. */

import fs from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import zlib from 'node:zlib';
import { orElse } from '../../config/attempt.ts';
import {
  ACCEPTED_EPOCH_FILE,
  CURRENT_EPOCH_FILE,
  LOG_MARK,
  WATERMARK_FILE,
} from '../../log/file-names.ts';
import { MARK_FILE } from '../../offline/archive/archive-layout.ts';
import { isConfiguration } from '../../offline/stored-history.ts';
import { ADDRESS } from './location.ts';

/** Only a server's directory has these files. */
const SERVER_MARKS = [CURRENT_EPOCH_FILE, WATERMARK_FILE, LOG_MARK];
const SERVER_TEXT_FILES = ['myid', ACCEPTED_EPOCH_FILE, CURRENT_EPOCH_FILE];

/** Throws if the output name suggests that the user mixed up the arguments. */
export function checkOutputName(name: string, isSnapshot: boolean): void {
  const refuse = (reason: string): never => {
    throw new Error(`Cannot write "${name}": ${reason}`);
  };
  const inspect = <T>(read: (name: string) => T): T => {
    try {
      return read(name);
    } catch (error) {
      return refuse(`cannot check it for a server's data (${(error as Error).message})`);
    }
  };
  if (ADDRESS.test(name)) refuse(`it is a server address. For a file, write "./${name}"`);
  refuseArchived(name);
  if (/\.snappy$/i.test(name)) refuse('only .gz compression is supported');
  if (inspect(isAmongServerFiles)) {
    const remedy = 'Choose another directory. To restore a backup, use "zabra snapshot restore"';
    refuse(`a server would read the new file as part of its own data. ${remedy}`);
  }
  if (!fs.statSync(name, { throwIfNoEntry: false })?.isFile()) return;
  const isSnapshotName = /(?:^|[./])snapshot(?:\.[0-9a-f]+)?(?:\.gz)?$/.test(name);
  if (isConfiguration(name) || (isSnapshotName && !isSnapshot)) {
    refuse('the file exists, and its name suggests a configuration file or a snapshot');
  }
  const magic = inspect(magicOf);
  if (magic === 'ZKSN' && !isSnapshot) refuse('the file exists, and it is a snapshot');
  if (magic === 'ZKLG' || SERVER_TEXT_FILES.includes(basename(name))) {
    refuse("the file exists, and it is part of a server's data");
  }
}

const realOf = (name: string): string => orElse(resolve(name), () => fs.realpathSync(name));

/** `name` is a file, or a directory that gets a file with a snapshot's name. */
function isAmongServerFiles(name: string): boolean {
  const real = realOf(name);
  const isDirectory = fs.statSync(real, { throwIfNoEntry: false })?.isDirectory() === true;
  if (!isDirectory && !/^(?:snapshot|log|zabra\.)/.test(basename(real))) return false;
  const directory = isDirectory ? real : realOf(dirname(real));
  // A backup directory may be writable without being readable, so list it only if necessary.
  if (SERVER_MARKS.some((mark) => fs.existsSync(join(directory, mark)))) return true;
  if (basename(directory) !== 'version-2' || !fs.existsSync(directory)) return false;
  return fs.readdirSync(directory).some((found) => /^(?:log\.|zabra\.|snapshot\.0$)/.test(found));
}

function magicOf(file: string): string {
  const head = Buffer.alloc(4096);
  const fd = fs.openSync(file, 'r');
  try {
    const bytes = head.subarray(0, fs.readSync(fd, head));
    const options = { finishFlush: zlib.constants.Z_SYNC_FLUSH };
    return orElse<Buffer>(bytes, () => zlib.gunzipSync(bytes, options)).toString('latin1', 0, 4);
  } finally {
    fs.closeSync(fd);
  }
}

export function refuseArchived(name: string): void {
  for (let at = resolve(name); at !== dirname(at); at = dirname(at)) {
    if (basename(at) !== 'archive' || !fs.existsSync(`${at}/../${MARK_FILE}`)) continue;
    throw new Error(`Cannot write "${name}": it is inside the archive of a scheduled backup`);
  }
}
