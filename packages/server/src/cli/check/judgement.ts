/**
 * From waits to plain words. The bounds are those at which servers themselves complain or act: a
 * sync of a second is warned of (`fsync.warningthresholdms`), and a member that is not heard for
 * `syncLimit` ticks is left behind; a tenth of the first, and half of a tick, leave room for load.
 */

import type { Waits } from './measuring.ts';

export type Grade = 'good' | 'slow' | 'bad';

export interface Finding {
  readonly grade: Grade;
  readonly text: string;
}

const DISK_GOOD_MS = 10;
const DISK_BAD_MS = 100;
const TRIP_GOOD_MS = 10;
const TRIP_BAD_MS = 1000;
const DELAY_GOOD_MS = 20;
const DELAY_BAD_MS = 200;

const ms = (wait: number): string => `${wait.toFixed(wait < 10 ? 1 : 0)} ms`;

function gradeOf(wait: number, good: number, bad: number): Grade {
  if (wait <= good) return 'good';
  return wait < bad ? 'slow' : 'bad';
}

function waitsText({ count, median, p99, max }: Waits): string {
  const rest = `${ms(p99)} at the 99th percentile, ${ms(max)} at most (${count})`;
  return `${ms(median)} as a rule, ${rest}`;
}

export function judgeDisk(directory: string, waits: Waits): Finding {
  const grade = gradeOf(waits.p99, DISK_GOOD_MS, DISK_BAD_MS);
  const meaning = {
    good: 'The disk carries an ensemble',
    slow: 'Writes will wait for this disk. Give dataLogDir a disk of its own',
    bad: 'This disk is too slow for a server: each write waits for it',
  };
  return { grade, text: `${meaning[grade]}\n  syncs in ${directory}: ${waitsText(waits)}` };
}

export function judgeTrips(server: string, trips: Waits, writes: Waits): Finding {
  // A busy machine makes some of them late; the way itself is what most of them take.
  const grade = gradeOf(trips.median, TRIP_GOOD_MS, TRIP_BAD_MS);
  const meaning = {
    good: `The way to ${server} is short`,
    slow: `The way to ${server} is long: each write takes it, and so does each vote`,
    bad: `The way to ${server} is too long: members would lose each other`,
  };
  const lines = [`trips: ${waitsText(trips)}`, `writes: ${waitsText(writes)}`];
  return { grade, text: [meaning[grade], ...lines].join('\n  ') };
}

export function judgeDelays(delayMs: number): Finding {
  const grade = gradeOf(delayMs, DELAY_GOOD_MS, DELAY_BAD_MS);
  const meaning = {
    good: 'The processor is free',
    slow: 'The processor is busy with something else: servers will answer late at times',
    bad: 'The processor is too busy: sessions may expire on a server here',
  };
  return {
    grade,
    text: `${meaning[grade]}\n  called late by ${ms(delayMs)} at the 99th percentile`,
  };
}
