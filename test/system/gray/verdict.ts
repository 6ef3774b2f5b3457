/** The rules that compare Zabra with Apache, and that turn the rows into an exit status. */

import { type Noticed, SHORT_SESSION_MS } from './clients.ts';
import type { Observation } from './observation.ts';

/** Zabra's longest stall may exceed the control's by this time plus this share of the control's. */
const NOISE_MS = 300;
const NOISE_SHARE = 0.1;
/** A row differs when it does in this many runs, and agrees when it does at once or in as many. */
const RUNS_TO_DECIDE = 2;

/** The error code of a write for which memory or disk has no room. */
export const REFUSED = 'SYSTEMERROR';

export const ExitStatus = { same: 0, worse: 1, notMeasured: 2 } as const;
export type Verdict = keyof typeof ExitStatus;

export function stallLimitMs(controlMs: number): number {
  return Math.round(controlMs * (1 + NOISE_SHARE) + NOISE_MS);
}

/** What the clients of several members noticed together. */
export function totalOf(members: readonly Noticed[]) {
  const sum = (figure: (one: Noticed) => number) =>
    members.reduce((total, one) => total + figure(one), 0);
  return {
    errors: sum(({ errors }) => Object.values(errors).reduce((a, b) => a + b, 0)),
    disconnections: sum((one) => one.disconnections),
    expiries: sum((one) => one.expiries),
    exits: sum((one) => Number(one.hasExited)),
    stallMs: Math.max(...members.map((one) => one.stallMs)),
    longStallMs: Math.max(...members.map((one) => one.longStallMs)),
    requestsPerSecond: sum((one) => one.requestsPerSecond),
    writtenBytesPerSecond: sum((one) => one.writtenBytesPerSecond),
  };
}

export function describeNoticed(members: readonly Noticed[]): string {
  const total = totalOf(members);
  const codes = [...new Set(members.flatMap(({ errors }) => Object.keys(errors)))];
  return [
    `${total.errors} errors${codes.length > 0 ? ` (${codes.join(', ')})` : ''}`,
    `${total.disconnections} disconnections`,
    `${total.expiries} expiries`,
    `stall ${total.stallMs} ms (long sessions ${total.longStallMs})`,
    `${total.requestsPerSecond} requests/s`,
    `${(total.writtenBytesPerSecond / 1e6).toFixed(1)} MB/s`,
    ...(total.exits > 0 ? [`${total.exits} exited`] : []),
  ].join(', ');
}

/**
 * The figures in which Zabra's clients fared worse than Apache's. Those of the sick member count
 * too, unless it `wasStopped`, or Apache's has exited.
 */
export function differences(zabra: Observation, apache: Observation, wasStopped = false): string[] {
  const of = ({ members }: Observation, isHealthy: boolean) =>
    members.filter((one) => one.isHealthy === isHealthy);
  const ofHealthy = worseFigures(of(zabra, true), of(apache, true));
  if (wasStopped || of(apache, false).some(({ hasExited }) => hasExited)) return ofHealthy;
  const [own, control] = [of(zabra, false), of(apache, false)];
  const ofSick = own.some(mayLoseShortSessions)
    ? worseFigures(own.map(withoutShortSessions), control.map(withLongStall))
    : worseFigures(own, control);
  return [...ofHealthy, ...ofSick.map((name) => `${name} on the sick member`)];
}

function worseFigures(zabra: readonly Noticed[], apache: readonly Noticed[]): string[] {
  const [own, control] = [totalOf(zabra), totalOf(apache)];
  const counts = ['errors', 'disconnections', 'expiries', 'exits'] as const;
  return [
    ...counts.filter((name) => own[name] > control[name]),
    ...(own.stallMs > stallLimitMs(control.stallMs) ? ['stall'] : []),
  ];
}

/** Guarantee 2 does not cover a session in a stall of a third of its timeout. */
function mayLoseShortSessions({ short, stallMs }: Noticed): boolean {
  return short.disconnections > 0 && stallMs >= SHORT_SESSION_MS / 3;
}

function withLongStall(noticed: Noticed): Noticed {
  return { ...noticed, stallMs: noticed.longStallMs };
}

function withoutShortSessions(noticed: Noticed): Noticed {
  const { short, disconnections, expiries, errors } = noticed;
  const refusals = errors[REFUSED] ?? 0;
  return {
    ...withLongStall(noticed),
    errors: disconnections > short.disconnections ? errors : { [REFUSED]: refusals },
    disconnections: disconnections - short.disconnections,
    expiries: expiries - short.expiries,
  };
}

/** Whether a row differs, given whether each of its runs did; null if it needs another run. */
export function doesRowDiffer(runs: readonly boolean[]): boolean | null {
  const differing = runs.filter(Boolean).length;
  if (differing >= RUNS_TO_DECIDE) return true;
  return runs[0] === false || runs.length - differing >= RUNS_TO_DECIDE ? false : null;
}

export function exitStatusOf(verdicts: readonly Verdict[]): number {
  const gravest = (['worse', 'notMeasured'] as const).find((verdict) => verdicts.includes(verdict));
  return ExitStatus[gravest ?? 'same'];
}
