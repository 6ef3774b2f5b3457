/**
 * Plays the operator's workload against local ensembles at increasing speeds. Each step starts new
 * servers from the same snapshot, because a write succeeds only in the state that it was made for.
 */

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { attempt } from '../../config/attempt.ts';
import { counted, sizeText } from '../../host/amount-text.ts';
import type { Replay, ReplayOptions } from '../replay/replay.ts';
import { LocalServers, type ServerProgram, type Usage } from './local-servers.ts';
import { type Played, Player } from './player.ts';
import { extractWorkload, type Workload, type WorkloadFacts } from './workload.ts';

export interface SizingOptions {
  /** Zabra comes first. */
  readonly programs: readonly ServerProgram[];
  readonly stepMs: number;
  readonly latencyMsMax: number;
  /** The servers' files go into a new directory below this one. */
  readonly workDirectory: string;
  onStep(text: string): void;
}

export interface Step extends Played {
  /** A multiple of the recorded pace. */
  readonly speed: number;
  readonly requestsPerSecond: number;
  /** All requests were answered, and 99% of them within the limit. */
  readonly keepsUp: boolean;
  readonly startMs: number;
  /** These three are the highest among the members, and NaN if the system does not report them. */
  readonly cores: number;
  readonly memoryBytes: number;
  readonly writtenBytesPerSecond: number;
}

export interface SystemSizing {
  readonly name: string;
  /** In the order of their speeds. The first has the recorded pace. */
  readonly steps: readonly Step[];
}

export interface Sizing {
  readonly machine: string;
  readonly latencyMsMax: number;
  readonly workload: WorkloadFacts;
  readonly systems: readonly SystemSizing[];
}

const SPEED_FACTOR = 4;
/** A shorter step would measure a burst, not a rate. */
const STEP_PART_MIN = 1 / 20;
const REQUESTS_MIN = 100;

/** Throws if the workload is too small, or if the servers do not start. */
export async function runSizing(
  replayOptions: ReplayOptions,
  found: Pick<Replay, 'recording' | 'lastTimeMs'>,
  options: SizingOptions,
): Promise<Sizing> {
  const { workDirectory, latencyMsMax } = options;
  const directory = attempt(`Cannot create a directory in "${workDirectory}"`, () =>
    fs.mkdtempSync(path.resolve(workDirectory, 'zabra-trial-')),
  );
  const remove = (): void => fs.rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  process.once('exit', remove);
  try {
    const workload = await extractWorkload(replayOptions, found, directory);
    if (workload.requestCount < REQUESTS_MIN || workload.durationMs === 0) {
      throw new Error(
        `Cannot size: the workload has ${counted(workload.requestCount, 'request')}, expected at ` +
          `least ${REQUESTS_MIN}. Record for longer, or at a busier time`,
      );
    }
    const systems: SystemSizing[] = [];
    for (const program of options.programs) {
      const run = (speed: number) => runStep(program, workload, speed, directory, options);
      const speedMax = workload.durationMs / (options.stepMs * STEP_PART_MIN);
      systems.push({ name: program.name, steps: await searchSpeeds(run, speedMax) });
    }
    return { machine: machineText(workDirectory), latencyMsMax, workload, systems };
  } finally {
    process.off('exit', remove);
    remove();
  }
}

/** Quadruples the speed until the servers fall behind, and then tries half of the last speed. */
export async function searchSpeeds<Result extends Pick<Step, 'speed' | 'keepsUp'>>(
  run: (speed: number) => Promise<Result>,
  speedMax: number,
): Promise<Result[]> {
  let last = await run(1);
  const steps = [last];
  while (last.keepsUp && last.speed * SPEED_FACTOR <= speedMax) {
    last = await run(last.speed * SPEED_FACTOR);
    steps.push(last);
  }
  const speed = last.keepsUp ? last.speed * 2 : last.speed / 2;
  if (speed > 1 && speed <= speedMax) steps.push(await run(speed));
  return steps.sort((a, b) => a.speed - b.speed);
}

async function runStep(
  program: ServerProgram,
  workload: Workload,
  speed: number,
  directory: string,
  { stepMs, latencyMsMax, onStep }: SizingOptions,
): Promise<Step> {
  onStep(`Playing the workload against ${program.name} at ${speed}x the recorded pace`);
  await using servers = await LocalServers.create(program, path.join(directory, 'servers'));
  const startMs = await servers.start(workload.snapshotFile);
  using player = new Player(workload);
  await player.prepare(servers.clientPorts, servers.login.client);
  const before = servers.usage();
  const played = await player.play(speed, stepMs);
  const after = servers.usage();
  const growth = (name: keyof Usage): number =>
    Math.max(...after.map((usage, index) => usage[name] - (before[index] as Usage)[name]));
  return {
    ...played,
    speed,
    requestsPerSecond: (1000 * played.requestCount) / played.dueMs,
    keepsUp: played.isComplete && played.p99Ms <= latencyMsMax,
    startMs,
    cores: growth('cpuMs') / played.elapsedMs,
    memoryBytes: Math.max(...after.map(({ peakMemoryBytes }) => peakMemoryBytes)),
    writtenBytesPerSecond: (1000 * growth('writtenBytes')) / played.elapsedMs,
  };
}

function machineText(workDirectory: string): string {
  const cores = counted(os.availableParallelism(), 'core');
  const model = os.cpus()[0]?.model.trim() || os.arch();
  return `${cores} (${model}), ${sizeText(os.totalmem())} of memory, files in "${workDirectory}"`;
}
