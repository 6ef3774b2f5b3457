/**
 * Runs a program on two servers in lockstep and compares what their clients saw at each step. The
 * run stops at the first step that differs, because later differences may only be consequences.
 */

import { counterOf } from '@zabra/protocol';
import { askSrvr } from '../process/four-letter-word.ts';
import { waitFor } from '../process/wait-for.ts';
import type { ApachePeer } from './apache-peer.ts';
import { isQuotaWrite } from './batch-rules.ts';
import { forgive } from './differences.ts';
import type { HiddenPaths } from './hidden-paths.ts';
import type { Program, Request, Step } from './program.ts';
import { ServerRun } from './server-run.ts';
import { renderEntry, type StepTranscript } from './transcript.ts';

const APPLY_MS_MAX = 30_000;

export interface PerformedStep {
  readonly step: Step;
  readonly real: StepTranscript;
  readonly ours: StepTranscript;
}

export interface Mismatch {
  readonly slot: number;
  /** The first line that differs, from each server; empty if that transcript has ended. */
  readonly real: string;
  readonly ours: string;
}

export interface RunResult {
  readonly performed: readonly PerformedStep[];
  /** The mismatch in the last step performed, if any. */
  readonly mismatch: Mismatch | null;
  /** The servers have used up the same number of zxids, so that another run can follow. */
  readonly isInStep: boolean;
}

export interface Ports {
  readonly real: number;
  readonly ours: number;
  /** The client port of Apache's leader, if clients connect to its follower. */
  readonly realLeader?: number;
}

export async function compareRun(
  program: Program,
  root: string,
  { ports, hidden }: { readonly ports: Ports; readonly hidden: HiddenPaths },
  peer: ApachePeer,
): Promise<RunResult> {
  const isEnsemble = ports.realLeader !== undefined;
  const [real, ours] = await Promise.all([
    ServerRun.begin(ports.real, root, isEnsemble ? 'padded' : 'pipelined'),
    ServerRun.begin(ports.ours, root, isEnsemble ? 'separate' : 'pipelined'),
  ]);
  const performed: PerformedStep[] = [];
  let mismatch: Mismatch | null = null;
  hidden.beginRun();
  for (const step of program) {
    hidden.learn(step);
    if (ports.realLeader !== undefined && requestsOf(step).some(isQuotaWrite)) {
      await waitUntilApplied(ports.realLeader, real.lastZxid);
    }
    const [seenReal, seenOurs] = await Promise.all([real.perform(step), ours.perform(step)]);
    const done = { step, real: await real.awaitCloses(seenReal, seenOurs), ours: seenOurs };
    performed.push(done);
    mismatch = compareStep(done, hidden, peer);
    if (mismatch !== null) break;
  }
  await Promise.all([real.end(), ours.end()]);
  return { performed, mismatch, isInStep: counterOf(real.lastZxid) === counterOf(ours.lastZxid) };
}

function requestsOf(step: Step): readonly Request[] {
  if (step.kind === 'batch') return step.parts.flatMap(({ requests }) => requests);
  return step.kind === 'connect' ? step.requests : [];
}

/**
 * Apache's leader sends COMMIT before another of its threads applies the transaction, so a follower
 * can answer first. The next write is then checked against the limits and usage from before.
 */
async function waitUntilApplied(leaderPort: number, zxid: number): Promise<void> {
  await waitFor(`zxid ${zxid} on the leader`, APPLY_MS_MAX, async () => {
    return Number(await askSrvr(leaderPort, 'Zxid')) >= zxid;
  });
}

export function compareStep(
  done: PerformedStep,
  hidden: HiddenPaths,
  peer: ApachePeer,
): Mismatch | null {
  const { step } = done;
  for (let slot = 0; slot < done.real.length; slot++) {
    const pair = { step, slot, real: done.real[slot] ?? [], ours: done.ours[slot] ?? [], hidden };
    const forgiven = forgive(pair, peer);
    const length = Math.max(forgiven.real.length, forgiven.ours.length);
    for (let index = 0; index < length; index++) {
      const entryReal = forgiven.real[index];
      const entryOurs = forgiven.ours[index];
      const real = entryReal === undefined ? '' : renderEntry(entryReal);
      const ours = entryOurs === undefined ? '' : renderEntry(entryOurs);
      if (real !== ours) return { slot, real, ours };
    }
  }
  return null;
}
