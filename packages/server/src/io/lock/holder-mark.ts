/**
 * HolderMark: who works in a data directory, as the name of the one file in `zabra.holder`:
 *
 *   free
 *   1~<beat>~<token>~<place>~<socket>~<home>~<process id>~<host>      see `Holder`
 *
 * Whoever takes, renews or gives up the directory renames that file. A file system carries out one
 * rename of a name and refuses all others, for hosts that share it by network too, whatever their
 * caches and clocks say. So of two that want a directory one gets it, and who has lost it is told
 * so by its next heartbeat.
 */

import { randomUUID } from 'node:crypto';
import fs from 'node:fs/promises';
import path from 'node:path';

export const HOLDER_DIRECTORY = 'zabra.holder';
export const FREE = 'free';

const FORMAT = '1';
const HOST_CHARACTERS_MAX = 64;

/** All but `pid` and `host` are compared and nothing else. */
export interface Holder {
  /** Of one taking: no two are alike. */
  readonly token: string;
  /** Machine since it was started, and file system as it knows it; alike in all its containers. */
  readonly place: string;
  /** Inode of the socket `zabra.lock`. */
  readonly socket: string;
  /** Inode of `zabra.holder`: a copy of the directory has another one. */
  readonly home: string;
  readonly pid: string;
  readonly host: string;
}

export function markOf(holder: Holder, beat: number): string {
  const { token, place, socket, home, pid, host } = holder;
  const plainHost = host.replaceAll(/[^\w.-]/g, '_').slice(0, HOST_CHARACTERS_MAX);
  return [FORMAT, beat, token, place, socket, home, pid, plainHost].join('~');
}

/** Null for `free`, and for what a later version may write. */
export function holderOf(mark: string): Holder | null {
  const [format, , token = '', place = '', socket = '', home = '', pid = '', host] =
    mark.split('~');
  return format === FORMAT && host !== undefined ? { token, place, socket, home, pid, host } : null;
}

/** For messages. */
export function describeMark(mark: string): string {
  const holder = holderOf(mark);
  return holder === null ? 'another process' : `process ${holder.pid} on ${holder.host}`;
}

/** One as a rule; several where copies were put together; none where nobody ever was. */
export async function readMarks(directory: string): Promise<readonly string[]> {
  try {
    return await fs.readdir(path.join(directory, HOLDER_DIRECTORY));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}

/** Sees to it that there is a mark. False: somebody else has laid one down at the same time. */
export async function layMark(directory: string): Promise<boolean> {
  const place = path.join(directory, HOLDER_DIRECTORY);
  const made = `${place}.${randomUUID()}`;
  await fs.mkdir(made);
  await fs.writeFile(path.join(made, FREE), '');
  try {
    await fs.rename(made, place);
    return true;
  } catch (error) {
    await fs.rm(made, { recursive: true });
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'ENOTEMPTY' && code !== 'EEXIST') throw error;
    return false;
  }
}

/** By whoever holds it; nobody is left with half of it. */
export async function liftMark(directory: string): Promise<void> {
  const place = path.join(directory, HOLDER_DIRECTORY);
  const lifted = `${place}.${randomUUID()}`;
  await fs.rename(place, lifted);
  await fs.rm(lifted, { recursive: true });
}

/** False when `from` is not there any more: somebody else was first. */
export async function exchangeMark(directory: string, from: string, to: string): Promise<boolean> {
  const place = path.join(directory, HOLDER_DIRECTORY);
  try {
    await fs.rename(path.join(place, from), path.join(place, to));
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    // A network file system may have done it, and have lost the answer.
    return await isThere(path.join(place, to));
  }
}

async function isThere(file: string): Promise<boolean> {
  return await fs.access(file).then(
    () => true,
    () => false,
  );
}
