/**
 * DirectoryLock ensures that only one process at a time uses a data directory. On one machine, a
 * Unix socket identifies the lock holder (`lock-socket`). Between machines that share a disk, a
 * marker file identifies the holder. The holder renames that file periodically as a heartbeat
 * (`holder-mark`, `lease`). See ADR 26 for the reasons.
 *
 * A new process normally watches the marker file for heartbeats before it takes over the lock. The
 * new process takes the lock without waiting if both of these are true:
 * - The previous holder ran on this machine.
 * - The previous holder no longer listens on its socket.
 */

import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { orElse } from '../../config/attempt.ts';
import { detachFiles } from '../disk/detached-files.ts';
import { type Fence } from '../disk/fence.ts';
import { isNoSpace } from '../disk/no-space.ts';
import {
  describeMark,
  exchangeMark,
  FREE,
  HOLDER_DIRECTORY,
  type Holder,
  holderOf,
  layMark,
  readMarks,
  renewFreeMark,
} from './holder-mark.ts';
import { LEASE_TIMES, Lease, type LeaseTimes } from './lease.ts';
import { inodeOf, LOCK_FILE, LockSocket, socketHolder, type Answer } from './lock-socket.ts';

const BOOT_ID = '/proc/sys/kernel/random/boot_id';
/** How many times a mark is read while it is watched. */
const LOOKS = 20;
const NO_SOCKET = 'none';
/** A live holder's heartbeat is seen within this many intervals, unless the holder stalls. */
const BEATS_SEEN = 3;

export type LockOutcome =
  | { readonly kind: 'taken'; readonly lock: DirectoryLock }
  /** `holder` describes the holder, for messages. */
  | { readonly kind: 'held'; readonly holder: string };

export interface LockOptions {
  /** Another process has taken over the directory; nothing more may be written to it. */
  readonly onLost: (reason: string) => void;
  readonly log: (message: string) => void;
  /** Answers a line that a process on this machine sends to the socket. */
  readonly answer?: Answer;
  readonly times?: LeaseTimes;
  /** Identifies this machine until its next reboot. */
  readonly machine?: string;
}

export class DirectoryLock {
  readonly fence: Fence;
  readonly #directory: string;
  readonly #lease: Lease;
  /** Null where the file system has no sockets. */
  readonly #socket: LockSocket | null;
  readonly #isNew: boolean;

  private constructor(directory: string, lease: Lease, socket: LockSocket | null, isNew: boolean) {
    this.fence = lease;
    this.#isNew = isNew;
    this.#directory = directory;
    this.#lease = lease;
    this.#socket = socket;
    process.once('exit', this.#freeAtOnce);
  }

  /** Rejects if no mark can be created, because other processes could not detect the lock. */
  static async take(directory: string, options: LockOptions): Promise<LockOutcome> {
    const { times = LEASE_TIMES, machine = machineId(), onLost } = options;
    const place = placeOf(directory, machine);
    const pid = await socketHolder(directory);
    if (pid !== null) return heldBy(pid);
    const left = await findLeft(directory, place, times.watchMs, options.log);
    if (typeof left === 'string') return { kind: 'held', holder: left };
    const socket = await LockSocket.take(directory, options.answer);
    if (typeof socket === 'string') return heldBy(socket);
    const release = async (error: unknown): Promise<never> => {
      // A later attempt would take this process for another holder.
      await socket?.release();
      throw error;
    };
    const isNew = left.marks.length === 0 && (await layMark(directory).catch(release));
    if (left.marks.join() === FREE) await renewFreeMark(directory).catch(release);
    const lease = new Lease(directory, holderAt(directory, place, socket), times, onLost);
    if (!(await takeMarks(directory, left.marks, lease.marks[0] ?? '').catch(release))) {
      await socket?.release();
      return { kind: 'held', holder: describeMark((await readMarks(directory))[0] ?? '') };
    }
    lease.begin();
    if (left.isDoubtful) {
      // The mark stays after a failure, so the next attempt has the same doubt.
      await detachFiles(directory).catch((error) => lease.stop().then(() => release(error)));
    }
    return { kind: 'taken', lock: new DirectoryLock(directory, lease, socket, isNew) };
  }

  /** Releases the lock without exiting, and restores the directory to its original state. */
  async release(): Promise<void> {
    process.off('exit', this.#freeAtOnce);
    // If the lease is lost, the socket file may belong to another process.
    if (!(await this.#lease.stop())) return;
    await this.#socket?.release();
    await this.#lease.free(this.#isNew).catch((error: unknown) => {
      // The next process takes over the mark, as it does after a crash.
      if (!isNoSpace(error)) throw error;
    });
  }

  /** Releases the directory when the process exits normally. */
  readonly #freeAtOnce = (): void => {
    const place = path.join(this.#directory, HOLDER_DIRECTORY);
    const marks = this.#lease.marks.map((mark) => path.join(place, mark));
    if (marks.some((mark) => fs.existsSync(mark))) this.#socket?.remove();
    for (const mark of marks) {
      try {
        fs.renameSync(mark, path.join(place, FREE));
        return;
      } catch {
        // A heartbeat in flight has renamed the mark, or another process has taken it.
      }
    }
  };
}

/** Describes the holder without taking the lock; null if none is detected. */
export async function lockHolder(directory: string): Promise<string | null> {
  const pid = await socketHolder(directory);
  if (pid !== null) return pid;
  const watchMs = BEATS_SEEN * LEASE_TIMES.beatMs;
  const left = await findLeft(directory, placeOf(directory, machineId()), watchMs, () => undefined);
  return typeof left === 'string' ? left : null;
}

function heldBy(pid: string): LockOutcome {
  return { kind: 'held', holder: pid === '' ? 'another process' : `process ${pid}` };
}

interface Left {
  readonly marks: readonly string[];
  /** Whether the holder may still be alive, although it has sent no heartbeat for a while. */
  readonly isDoubtful: boolean;
}

/**
 * Returns the marks that may be taken over, or a description of their holder. Assumes that no
 * process on this machine holds the directory.
 */
async function findLeft(
  directory: string,
  place: string,
  watchMs: number,
  log: (message: string) => void,
): Promise<Left | string> {
  const marks = await readMarks(directory);
  if (marks.every((mark) => isLeft(mark, directory, place))) return { marks, isDoubtful: false };
  const who = describeMark(marks.find((mark) => mark !== FREE) ?? '');
  log(`"${directory}" was used by ${who}: waiting ${watchMs} ms to see if it is still in use`);
  for (let look = 0; look < LOOKS; look++) {
    await sleep(watchMs / LOOKS);
    const present = await readMarks(directory);
    if (present.every((mark) => mark === FREE)) return { marks: present, isDoubtful: false };
    if (present.join() !== marks.join()) return describeMark(present[0] ?? '');
  }
  return { marks, isDoubtful: true };
}

/** Whether the mark is abandoned, given that nothing listens on the directory's socket. */
function isLeft(mark: string, directory: string, place: string): boolean {
  if (mark === FREE) return true;
  const holder = holderOf(mark);
  if (holder === null || holder.place !== place) return false;
  const isCopy = holder.home !== String(inodeOf(path.join(directory, HOLDER_DIRECTORY)));
  return isCopy || holder.socket === String(inodeOf(path.join(directory, LOCK_FILE)));
}

function holderAt(directory: string, place: string, socket: LockSocket | null): Holder {
  return {
    token: randomUUID(),
    place,
    socket: socket === null ? NO_SOCKET : String(socket.inode),
    home: String(inodeOf(path.join(directory, HOLDER_DIRECTORY))),
    pid: String(process.pid),
    host: os.hostname(),
  };
}

/** Takes over the marks. Returns false if another process took them first. */
async function takeMarks(
  directory: string,
  marks: readonly string[],
  own: string,
): Promise<boolean> {
  // Sorted, so that competing processes start with the same mark.
  const [first = FREE, ...others] = marks.toSorted();
  if (!(await exchangeMark(directory, first, own))) return false;
  const place = path.join(directory, HOLDER_DIRECTORY);
  for (const mark of others) fs.rmSync(path.join(place, mark), { force: true, recursive: true });
  return true;
}

function placeOf(directory: string, machine: string): string {
  return `${machine}.${fs.statSync(directory).dev}`;
}

function machineId(): string {
  return orElse(os.hostname(), () => fs.readFileSync(BOOT_ID, 'utf8').trim());
}
