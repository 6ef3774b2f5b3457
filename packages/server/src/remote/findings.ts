/**
 * Names the causes of slow or refused writes, for `zabra status` and the console. The functions do
 * no I/O. docs/reference/tools.md states the same rules:
 *
 * 1. A delay (a pause of the process, a log sync or a round trip) counts if it stands out from that
 *    of the other members, or is long by any standard. Members often have the same kind of disk, so
 *    a slow sync also counts by itself, unless a busy machine explains it.
 * 2. Syncs and round trips are timed by the process, so its pauses are subtracted from them.
 * 3. One cause leads to the symptoms of others, so a member gets only the first in `SLOWNESS`.
 * 4. Memory and disk space are reported as the member itself classifies them.
 */

import { counterOf, epochOf, printable } from '@zabra/protocol';
import { counted, durationText, sizeText } from '../host/amount-text.ts';
import { Level } from '../peer/overload/pressure.ts';
import type { Rates } from '../peer/view/activity-report.ts';
import type { MemberState } from './member-state.ts';
import { addressOf } from './members.ts';

export type Cause =
  | 'flooding-client'
  | 'starved-process'
  | 'saturated-thread'
  | 'slow-disk'
  | 'lagging-member'
  | 'slow-link'
  | 'low-memory'
  | 'low-disk';

export interface Finding {
  readonly cause: Cause;
  /** The member's client address. */
  readonly member: string;
  readonly sid: number | null;
  /** Whether `zabra status` exits with 1 because of it. */
  readonly isFault: boolean;
  readonly evidence: string;
  readonly nextStep: string;
}

/** `evidence` continues a sentence that begins with the member's name. */
type Verdict = Pick<Finding, 'cause' | 'evidence' | 'nextStep'> & { readonly isFault?: boolean };
type Rule = (state: MemberState, states: readonly MemberState[]) => Verdict | null;

/** A delay stands out if it is noticeable and this many times that of the other members. */
const NOTICEABLE_MS = 20;
const STANDS_OUT_FACTOR = 4;
const LONG_MS = 100;
/** "Most" of the time, of a CPU core, or of a member's traffic. */
const MOST = 0.5;
/** A thread is saturated if it is busy for this share of the time, and not for lack of a CPU. */
const SATURATED = 0.9;
const SATURATED_CPU = 0.75;
/** One core is for the main thread, and one for the disk, the collector and the kernel. */
const KEPT_CORES = 2;
const SUGGESTED_THREADS_MAX = 4;
/** A client that stays below both rates is not a flood, however small the server is. */
const FLOOD_REQUESTS = 1000;
const FLOOD_BYTES = 10 << 20;
export const CATCH_UP_MS = 2000;
/** Longer than a rotating disk takes. */
const SLOW_SYNC_MS = 20;
/** On a busy machine, a write and its sync each wait for a CPU in two threads. */
const PAUSES_PER_SYNC = 4;

const SLOWNESS: readonly Rule[] = [
  floodingClient,
  starvedProcess,
  saturatedThread,
  slowDisk,
  lagging,
  slowLink,
];

export function findCauses(states: readonly MemberState[]): Finding[] {
  const serving = states.filter(({ role }) => role !== null);
  return serving.flatMap((state) => {
    const { sid } = state.endpoint;
    const member = addressOf(state.endpoint);
    const name = sid === null ? member : `Member ${sid} (${member})`;
    const slowness = SLOWNESS.map((rule) => rule(state, serving)).find((one) => one !== null);
    return [slowness ?? null, lowMemory(state), lowDisk(state)].flatMap((verdict) => {
      if (verdict === null) return [];
      const { cause, isFault = false, evidence, nextStep } = verdict;
      return { cause, member, sid, isFault, evidence: `${name} ${evidence}`, nextStep };
    });
  });
}

export function findingText({ evidence, nextStep }: Finding): string {
  return `${evidence}. ${nextStep}`;
}

export function isBusy({ timing }: MemberState): boolean {
  return (timing?.loadRatio['busy'] ?? 0) >= MOST;
}

/** The round trip between a learner and the member that serves it; null if none is reported. */
export function linkOf({ endpoint }: MemberState, states: readonly MemberState[]) {
  for (const master of states) {
    const roundTripMs = master.timing?.roundTripMs[String(endpoint.sid)];
    if (roundTripMs !== undefined) return { master, roundTripMs };
  }
  return null;
}

const pauseOf = ({ timing }: MemberState): number | null => timing?.delayMs['pause'] ?? null;
const syncOf = ({ timing }: MemberState): number | null => timing?.delayMs['sync'] ?? null;

/**
 * Rules 1 and 2. Returns the delay and that of the others as text, or null if it does not count.
 * `excusedMs` is the part of a member's delay that has another explanation.
 */
function excess(
  state: MemberState,
  states: readonly MemberState[],
  delayOf: (one: MemberState) => number | null,
  excusedMs = 0,
): string | null {
  const delayMs = delayOf(state);
  if (delayMs === null) return null;
  const usualMs = usualOf(state, states, delayOf);
  const outlierMs = Math.max(NOTICEABLE_MS, STANDS_OUT_FACTOR * (usualMs ?? LONG_MS));
  return delayMs - excusedMs < Math.min(outlierMs, LONG_MS) ? null : delayText(delayMs, usualMs);
}

/** The lower median of the other members, so that two slow members of three are both found. */
function usualOf(
  state: MemberState,
  states: readonly MemberState[],
  delayOf: (one: MemberState) => number | null,
): number | undefined {
  const others = states.flatMap((one) => (one === state ? [] : (delayOf(one) ?? [])));
  return others.sort((a, b) => a - b)[(others.length - 1) >> 1];
}

function delayText(delayMs: number, usualMs: number | undefined): string {
  const comparison = usualMs === undefined ? '' : ` (the others: ${durationText(usualMs)})`;
  return durationText(delayMs) + comparison;
}

function floodingClient(state: MemberState): Verdict | null {
  const { activity } = state;
  if (!isBusy(state) || !activity) return null;
  const bytesOf = (rates: Rates): number => rates.requestBytes + rates.replyBytes;
  const client = activity.clients.find(
    (one) =>
      one.requests >= Math.max(FLOOD_REQUESTS, MOST * activity.total.requests) ||
      bytesOf(one) >= Math.max(FLOOD_BYTES, MOST * bytesOf(activity.total)),
  );
  if (client === undefined) return null;
  const requests = counted(Math.round(client.requests), 'request');
  const rates = `${requests} and ${sizeText(Math.round(bytesOf(client)))} a second`;
  return {
    cause: 'flooding-client',
    evidence:
      `is busy ${percent(state.timing?.loadRatio['busy'])} of the time, and most of its traffic ` +
      `is from the client ${printable(client.address)}: ${rates}`,
    nextStep: 'Run "zabra top" to see what the client does, then slow it down or stop it',
  };
}

function starvedProcess(state: MemberState, states: readonly MemberState[]): Verdict | null {
  const delay = excess(state, states, pauseOf);
  const cpuRatio = state.timing?.loadRatio['cpu'] ?? 0;
  // A process that gets a CPU pauses because of its own work.
  if (delay === null || cpuRatio >= MOST) return null;
  return {
    cause: 'starved-process',
    evidence: `gets ${percent(cpuRatio)} of a CPU, and its pauses delay requests by ${delay}`,
    nextStep: 'Check its CPU limit, swapping, and the other processes on its machine',
  };
}

function saturatedThread({ timing }: MemberState): Verdict | null {
  const { busy = 0, io = 0, cpu = 0 } = timing?.loadRatio ?? {};
  if (Math.max(busy, io) < SATURATED || cpu < SATURATED_CPU) return null;
  const { coreCount = 0, ioThreadCount = 0 } = timing?.size ?? {};
  const isMain = busy >= SATURATED;
  const wantedCount = Math.min(
    Math.floor(coreCount) - KEPT_CORES,
    Math.max(SUGGESTED_THREADS_MAX, 2 * ioThreadCount),
  );
  const mayHelp = wantedCount > ioThreadCount && (ioThreadCount === 0 || !isMain);
  const threads = isMain ? 'a main thread that is' : 'I/O threads that are';
  return {
    cause: 'saturated-thread',
    evidence: `has ${threads} busy ${percent(isMain ? busy : io)} of the time`,
    nextStep: mayHelp
      ? `It has ${Math.floor(coreCount)} cores: set zabra.ioThreads=${wantedCount} and restart it`
      : 'Spread its clients over more members, or reduce the load; "zabra top" shows its source',
  };
}

function slowDisk(state: MemberState, states: readonly MemberState[]): Verdict | null {
  const [syncMs, pauseMs] = [syncOf(state) ?? 0, pauseOf(state) ?? 0];
  const isSlow = syncMs - PAUSES_PER_SYNC * pauseMs >= SLOW_SYNC_MS;
  if (!isSlow && excess(state, states, syncOf, pauseMs) === null) return null;
  return {
    cause: 'slow-disk',
    evidence: `syncs its log in ${delayText(syncMs, usualOf(state, states, syncOf))}`,
    nextStep: 'Move its log to a faster disk, or remove other load from that disk',
  };
}

function lagging(state: MemberState, states: readonly MemberState[]): Verdict | null {
  const leader = states.find(({ role }) => role === 'leader');
  if (state.isLagging !== true || leader === undefined) return null;
  const gap =
    epochOf(state.zxid) === epochOf(leader.zxid)
      ? counted(counterOf(leader.zxid) - counterOf(state.zxid), 'transaction')
      : 'an epoch';
  return {
    cause: 'lagging-member',
    evidence: `is ${gap} and more than ${durationText(CATCH_UP_MS)} behind the leader`,
    nextStep: 'Its clients read old data. Check its bandwidth to the leader, its disk and its CPU',
  };
}

/** If the links to all of a member's learners are slow, that member is named instead of them. */
function slowLink(state: MemberState, states: readonly MemberState[]): Verdict | null {
  const roundTripOf = (one: MemberState) => linkOf(one, states)?.roundTripMs ?? null;
  const excessOf = (learner: MemberState, master: MemberState): string | null => {
    const pauseMs = pauseOf(learner);
    // The link cannot be judged if either end is starved, or may be.
    if (pauseMs === null || starvedProcess(master, states) !== null) return null;
    return excess(learner, states, roundTripOf, pauseMs + (pauseOf(master) ?? 0));
  };
  const isHub = (master: MemberState): boolean => {
    const learners = states.filter((one) => linkOf(one, states)?.master === master);
    return learners.length > 1 && learners.every((one) => excessOf(one, master) !== null);
  };
  const nextStep = 'Check its network for delay and packet loss';
  if (isHub(state)) {
    const leastMs = Math.min(...Object.values(state.timing?.roundTripMs ?? {}).map(Number));
    const evidence = `has round trips of ${durationText(leastMs)} or more to all its learners`;
    return { cause: 'slow-link', evidence, nextStep };
  }
  const master = linkOf(state, states)?.master;
  const delay = master === undefined || isHub(master) ? null : excessOf(state, master);
  if (master === undefined || delay === null) return null;
  const evidence = `has a round trip to member ${master.endpoint.sid} of ${delay}`;
  return { cause: 'slow-link', evidence, nextStep };
}

function lowMemory({ room, figures }: MemberState): Verdict | null {
  if (room === null || room.memory === Level.AMPLE) return null;
  const isFault = room.memory === Level.FULL;
  const ratio = figures?.memoryRatio ?? null;
  const use = ratio === null ? '' : `: data and watches use ${percent(ratio)} of their share`;
  return {
    cause: 'low-memory',
    isFault,
    evidence: `reports that its memory is ${isFault ? 'full' : 'low'}${use}`,
    nextStep:
      'Delete znodes, stop clients with many watches or connections, or raise its memory limit',
  };
}

function lowDisk({ room, diskFreeBytes, figures }: MemberState): Verdict | null {
  if (room === null || room.disk === Level.AMPLE) return null;
  const isFault = room.disk === Level.FULL;
  const headroomBytes = figures?.diskHeadroomBytes ?? 0;
  const free = diskFreeBytes === null ? '' : `: it has ${sizeText(diskFreeBytes)} left`;
  const growth =
    isFault || headroomBytes <= 0
      ? ''
      : `, and refuses new data after ${sizeText(headroomBytes)} more`;
  return {
    cause: 'low-disk',
    isFault,
    evidence: `reports that its disk is ${isFault ? 'full' : 'low'}${free}${growth}`,
    // Only the member knows its settings, so its log has the advice on autopurge.
    nextStep: 'Enlarge the disk or free space on it; its log lists the remedies',
  };
}

function percent(ratio = 0): string {
  return `${Math.round(ratio * 100)}%`;
}
