/**
 * Lease: the hold on a data directory while it is used. A heartbeat renames the mark; whoever wants
 * the directory watches it for longer than a lease lasts, and takes it when nothing has changed. So
 * a process that was held up for that long, or cut off from a shared disk, has to renew before it
 * writes on: `check` stands before and behind everything that changes the directory. No clock is
 * compared with another's, each side only measures how long it has waited.
 */

import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Fence } from '../disk/fence.ts';
import {
  describeMark,
  exchangeMark,
  FREE,
  type Holder,
  holderOf,
  layMark,
  liftMark,
  markOf,
  readMarks,
} from './holder-mark.ts';

export interface LeaseTimes {
  readonly beatMs: number;
  /** How long after a heartbeat the directory is ours without another one. */
  readonly validMs: number;
  /** How long a mark must stand still to be taken: `validMs`, and what clocks may differ by. */
  readonly watchMs: number;
}

export const LEASE_TIMES: LeaseTimes = { beatMs: 1000, validMs: 4000, watchMs: 6000 };

export class Lease implements Fence {
  readonly #directory: string;
  readonly #holder: Holder;
  readonly #times: LeaseTimes;
  readonly #onLost: (reason: string) => void;
  #timer: NodeJS.Timeout | null = null;
  #beat = 0;
  /** When the last heartbeat that succeeded had begun, by either clock. */
  #sinceMs = performance.now();
  #sinceWallMs = Date.now();
  #renewal: Promise<void> | null = null;
  #isOver = false;

  /** It counts from here on: the mark is taken next. `onLost` is called once. */
  constructor(
    directory: string,
    holder: Holder,
    times: LeaseTimes,
    onLost: (reason: string) => void,
  ) {
    this.#directory = directory;
    this.#holder = holder;
    this.#times = times;
    this.#onLost = onLost;
  }

  /** The mark is the first of ours. */
  begin(): void {
    const { beatMs } = this.#times;
    // What goes wrong comes again when somebody wants to write.
    this.#timer = setInterval(() => void this.#renew().catch(() => undefined), beatMs);
    this.#timer.unref();
  }

  check(): Promise<void> | null {
    return this.#isFresh ? null : this.#whenFresh();
  }

  /** The names under which the mark may be now. */
  get marks(): readonly string[] {
    return [markOf(this.#holder, this.#beat), markOf(this.#holder, this.#beat + 1)];
  }

  /**
   * The last heartbeat. True: the directory is still ours, and for a while nobody takes a mark that
   * has just moved.
   */
  async stop(): Promise<boolean> {
    if (this.#timer !== null) clearInterval(this.#timer);
    return await this.#renew().then(
      () => true,
      () => false,
    );
  }

  /** After `stop`. `leavesNothing`: there was no mark before. */
  async free(leavesNothing: boolean): Promise<void> {
    if (leavesNothing) await liftMark(this.#directory);
    else await exchangeMark(this.#directory, this.marks[0] ?? '', FREE);
  }

  /** Of both clocks, since the monotonic one may stand still while a machine sleeps. */
  get #isFresh(): boolean {
    const elapsedMs = performance.now() - this.#sinceMs;
    const wallMs = Math.abs(Date.now() - this.#sinceWallMs);
    return Math.max(elapsedMs, wallMs) < this.#times.validMs;
  }

  async #whenFresh(): Promise<void> {
    while (!this.#isFresh) await this.#renew();
  }

  #renew(): Promise<void> {
    this.#renewal ??= this.#exchange().finally(() => {
      this.#renewal = null;
    });
    return this.#renewal;
  }

  async #exchange(): Promise<void> {
    const [sinceMs, sinceWallMs] = [performance.now(), Date.now()];
    const [from = '', to = ''] = this.marks;
    const isRenewed = await exchangeMark(this.#directory, from, to);
    if (!isRenewed && !(await this.#takeAgain(to))) return;
    this.#beat++;
    this.#sinceMs = sinceMs;
    this.#sinceWallMs = sinceWallMs;
  }

  /** The mark is gone: somebody has taken the directory, or has removed the mark. */
  async #takeAgain(mark: string): Promise<boolean> {
    const marks = await readMarks(this.#directory);
    if (marks.length === 0) {
      await layMark(this.#directory);
      return await exchangeMark(this.#directory, FREE, mark);
    }
    const other = marks.find((found) => holderOf(found)?.token !== this.#holder.token);
    if (other === undefined) {
      // A network file system may show what was there a while ago.
      await sleep(this.#times.beatMs);
      return false;
    }
    const who = other === FREE ? 'Another process' : describeMark(other);
    const reason = `${who} has taken "${this.#directory}" over`;
    if (!this.#isOver) this.#onLost(reason);
    this.#isOver = true;
    throw new Error(reason);
  }
}
