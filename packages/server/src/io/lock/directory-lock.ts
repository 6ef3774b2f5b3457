/**
 * DirectoryLock: one process at a time works in a data directory, wherever it runs. Within one
 * machine a socket tells it (`lock-socket`); among machines that share a disk, a mark with
 * heartbeats (`holder-mark`, `lease`). ADR 26 has the reasons.
 *
 * A mark that a process left is taken at once where it is proved that it is gone: it ran on this
 * machine, and nobody listens on its socket. Else the mark is watched for a while.
 */

import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { orElse } from '../../config/attempt.ts';
import { detachFiles } from '../disk/detached-files.ts';
import { type Fence } from '../disk/fence.ts';
import {
  describeMark,
  exchangeMark,
  FREE,
  HOLDER_DIRECTORY,
  type Holder,
  holderOf,
  layMark,
  readMarks,
} from './holder-mark.ts';
import { LEASE_TIMES, Lease, type LeaseTimes } from './lease.ts';
import { inodeOf, LOCK_FILE, LockSocket, socketHolder } from './lock-socket.ts';

const BOOT_ID = '/proc/sys/kernel/random/boot_id';
/** Of a mark, while it is watched. */
const LOOKS = 20;
const NO_SOCKET = 'none';
/** Heartbeats in which one is seen for sure, unless its process is held up. */
const BEATS_SEEN = 3;

export type LockOutcome =
  | { readonly kind: 'taken'; readonly lock: DirectoryLock }
  /** `holder` says who it is, for a message. */
  | { readonly kind: 'held'; readonly holder: string };

export interface LockOptions {
  /** The directory was ours and is somebody else's: nothing more may be written there. */
  readonly onLost: (reason: string) => void;
  readonly log: (message: string) => void;
  readonly times?: LeaseTimes;
  /** Names this machine, until it is started again. */
  readonly machine?: string;
}

export class DirectoryLock {
  readonly fence: Fence;
  readonly #directory: string;
  readonly #lease: Lease;
  /** Null where the file system has no sockets. */
  readonly #socket: LockSocket | null;
  readonly #isNew: boolean;
  /** A process that ends by itself leaves the directory free. */
  readonly #onExit: () => void;

  private constructor(directory: string, lease: Lease, socket: LockSocket | null, isNew: boolean) {
    this.fence = lease;
    this.#isNew = isNew;
    this.#directory = directory;
    this.#lease = lease;
    this.#socket = socket;
    this.#onExit = () => this.#freeAtOnce();
    process.once('exit', this.#onExit);
  }

  /** Rejects where no mark can be made: then nobody could tell whether it is held. */
  static async take(directory: string, options: LockOptions): Promise<LockOutcome> {
    const { times = LEASE_TIMES, machine = machineId(), onLost } = options;
    const place = placeOf(directory, machine);
    const pid = await socketHolder(directory);
    if (pid !== null) return heldBy(pid);
    const left = await findLeft(directory, place, times.watchMs, options.log);
    if (typeof left === 'string') return { kind: 'held', holder: left };
    const socket = await LockSocket.take(directory);
    if (typeof socket === 'string') return heldBy(socket);
    const isNew = left.marks.length === 0 && (await layMark(directory));
    const lease = new Lease(directory, holderAt(directory, place, socket), times, onLost);
    if (!(await takeMarks(directory, left.marks, lease.marks[0] ?? ''))) {
      await socket?.release();
      return { kind: 'held', holder: describeMark((await readMarks(directory))[0] ?? '') };
    }
    lease.begin();
    const lock = new DirectoryLock(directory, lease, socket, isNew);
    if (left.isDoubtful) await detachFiles(directory);
    return { kind: 'taken', lock };
  }

  /** For a process that goes on; what it has found is what it leaves. */
  async release(): Promise<void> {
    process.off('exit', this.#onExit);
    // What stands in the place of our socket may be somebody else's.
    if (!(await this.#lease.stop())) return;
    await this.#socket?.release();
    await this.#lease.free(this.#isNew);
  }

  #freeAtOnce(): void {
    const place = path.join(this.#directory, HOLDER_DIRECTORY);
    const marks = this.#lease.marks.map((mark) => path.join(place, mark));
    if (marks.some((mark) => fs.existsSync(mark))) this.#socket?.remove();
    for (const mark of marks) {
      try {
        fs.renameSync(mark, path.join(place, FREE));
        return;
      } catch {
        // A heartbeat was under way and it has the other name, or it is not ours any more.
      }
    }
  }
}

/** Who works in a directory, without taking it; null when nobody is seen to. */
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
  /** Their process has done nothing for a while, and may not be gone. */
  readonly isDoubtful: boolean;
}

/** What may be taken; a string says who holds it. Nobody of this machine does. */
async function findLeft(
  directory: string,
  place: string,
  watchMs: number,
  log: (message: string) => void,
): Promise<Left | string> {
  const marks = await readMarks(directory);
  if (marks.every((mark) => isLeft(mark, directory, place))) return { marks, isDoubtful: false };
  const who = describeMark(marks.find((mark) => mark !== FREE) ?? '');
  log(`"${directory}" was used by ${who}: waiting ${watchMs} ms to see whether it still is`);
  for (let look = 0; look < LOOKS; look++) {
    await sleep(watchMs / LOOKS);
    const present = await readMarks(directory);
    if (present.every((mark) => mark === FREE)) return { marks: present, isDoubtful: false };
    if (present.join() !== marks.join()) return describeMark(present[0] ?? '');
  }
  return { marks, isDoubtful: true };
}

/** Given that nobody listens on the socket that lies there. */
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

/** False when somebody else was first. */
async function takeMarks(
  directory: string,
  marks: readonly string[],
  own: string,
): Promise<boolean> {
  // Whoever else is after the same marks begins with the same one.
  const [first = FREE, ...others] = marks.toSorted();
  if (!(await exchangeMark(directory, first, own))) return false;
  const place = path.join(directory, HOLDER_DIRECTORY);
  for (const mark of others) fs.rmSync(path.join(place, mark), { force: true });
  return true;
}

function placeOf(directory: string, machine: string): string {
  return `${machine}.${fs.statSync(directory).dev}`;
}

function machineId(): string {
  return orElse(os.hostname(), () => fs.readFileSync(BOOT_ID, 'utf8').trim());
}
