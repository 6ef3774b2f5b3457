/**
 * Generates session IDs (client-protocol.md 2.1). An ID has the layout
 * `serverId << 56 | clock << 16 | counter`, where `clock` is the low 40 bits of the generator's
 * start time in milliseconds. When the counter overflows, it carries into the clock bits. The clock
 * is the wall clock, so that IDs do not repeat after a reboot.
 */

import type { SessionTable } from '../../tree/session-table.ts';

const COUNTER_SPAN = 2 ** 16;
const CLOCK_SPAN = 2 ** 40;
const LOW_CLOCK_SPAN = 2 ** 16;

export class SessionIds {
  hi: number;
  lo: number;

  constructor(sid: number, wallMs: number) {
    const clock = Math.floor(wallMs) % CLOCK_SPAN;
    this.hi = ((sid & 0xff) << 24) | Math.floor(clock / LOW_CLOCK_SPAN);
    this.lo = ((clock % LOW_CLOCK_SPAN) << 16) | 0;
  }

  /**
   * Leaves the next id in `hi` and `lo`. If an open session has it, the clock was set back and an
   * earlier process has used this millisecond, so the generator moves on to the next one.
   */
  next(open: Pick<SessionTable, 'has'>): void {
    this.#add(1);
    while (open.has(this.hi, this.lo)) this.#add(COUNTER_SPAN);
  }

  #add(step: number): void {
    this.lo = (this.lo + step) | 0;
    if (this.lo >>> 0 < step) this.hi = (this.hi + 1) | 0;
  }
}
