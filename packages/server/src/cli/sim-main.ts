/**
 * `zabra sim`: runs one simulation for each random seed in turn, and prints statistics. A failing
 * seed is reported with the Git commit and the command that reproduces the failure. The remaining
 * seeds still run, and the exit code indicates the failure.
 */

import { execFileSync } from 'node:child_process';
import { orElse } from '../config/attempt.ts';
import { type RunCounts, type RunResult, simulate, simulateDamage } from '../sim/simulation.ts';
import type { TraceListener } from '../sim/trace.ts';
import { EXIT_INVALID, fail, say } from './terminal/exit.ts';

export interface SimArguments {
  /** The first seed, decimal. */
  readonly seed: string;
  /** The number of consecutive seeds to run, decimal. */
  readonly count: string;
  /** Prints every event of the runs. */
  readonly trace?: boolean;
  /** Also damages the simulated files. */
  readonly damage?: boolean;
}

const EXIT_VIOLATION = 1;
/** Progress is printed once per this many seeds. */
const PROGRESS_SEEDS = 100;

export function runSim({ seed, count, trace, damage }: SimArguments): void {
  const first = parseNumber(seed);
  const seedCount = parseNumber(count);
  if (first === null || seedCount === null || seedCount === 0) {
    fail('Usage: zabra sim --seed <number> [--count <number>] [--damage] [--trace]', EXIT_INVALID);
    return;
  }
  const startedMs = Date.now();
  const failures: RunResult[] = [];
  let total: RunCounts | null = null;
  for (let index = 0; index < seedCount; index++) {
    const result = (damage === true ? simulateDamage : simulate)(
      first + index,
      trace === true ? printer() : null,
    );
    total = add(total, result.counts);
    if (result.failure !== null) {
      failures.push(result);
      process.stdout.write(describeFailure(result));
    }
    const done = index + 1;
    if (done % PROGRESS_SEEDS === 0 && done < seedCount) {
      say(`${done} seeds, ${failures.length} failed`);
    }
    if (seedCount === 1) say(`trace hash ${result.hash}`);
  }
  process.stdout.write(describeTotal(total as RunCounts, seedCount, Date.now() - startedMs));
  say(`${seedCount - failures.length} of ${seedCount} seeds passed`);
  if (failures.length > 0) process.exitCode = EXIT_VIOLATION;
}

function describeFailure({ seed, failure, plan }: RunResult): string {
  const lines = [
    `Seed ${seed} of commit ${commit()} fails: ${failure?.property}`,
    `  ${failure?.message}`,
    `  ${plan.voterCount} voters, ${plan.observerCount} observers, tick ${plan.tickTimeMs} ms` +
      (plan.hierarchy.groups.length > 0 ? `, ${plan.hierarchy.groups.length} groups` : '') +
      (plan.changes.everyUs > 0 ? `, ${plan.changes.spareCount} spares, with reconfigs` : ''),
    `  rerun: npm run sim -- --seed ${seed}${plan.faults.damage > 0 ? ' --damage' : ''} --trace`,
  ];
  return `${lines.join('\n')}\n`;
}

function describeTotal(total: RunCounts, seedCount: number, tookMs: number): string {
  const { simulatedMs, operations } = total;
  const perSecond = Math.floor((operations * 1000) / Math.max(simulatedMs, 1));
  const lines = [
    `${seedCount} seeds, ${Math.floor(simulatedMs / 1000)} simulated seconds in ${tookMs} ms`,
    `  elections     ${total.elections} (${total.leaderships} leaders established)`,
    `  synchronised  ${total.logDiffs} learners from log files`,
    `  crashes       ${total.crashes} (${total.powerCuts} with loss of power)`,
    `  partitions    ${total.partitions}`,
    `  lost packets  ${total.lostPackets} on ${total.connections} connections`,
    `  torn writes   ${total.tornWrites} (${total.lostWrites} lost, ` +
      `${total.failedSyncs} syncs failed)`,
    `  disk damage   ${total.damagedFiles} (${total.scrubFaults} found by background checks, ` +
      `${total.repairs} repairs)`,
    `  client ops    ${operations} (${perSecond} a second), ${total.watchEvents} watch events`,
    `  sessions      ${total.sessions} (${total.expiredSessions} expired, ` +
      `${total.upgradedSessions} local sessions became global)`,
    `  read-only     ${total.readOnlyReplies} replies`,
    `  transactions  ${total.transactions} (${total.changes} changed the ensemble)`,
  ];
  return `${lines.join('\n')}\n`;
}

function printer(): TraceListener {
  return {
    onLine: (atUs, where, what) => {
      const at = (atUs / 1000).toFixed(3).padStart(12);
      say(`${at}  ${where.padEnd(14)} ${what}`);
    },
  };
}

function add(total: RunCounts | null, counts: RunCounts): RunCounts {
  if (total === null) return { ...counts };
  const sum = { ...total };
  for (const name of Object.keys(counts) as (keyof RunCounts)[]) sum[name] += counts[name];
  return sum;
}

function parseNumber(text: string): number | null {
  return /^\d{1,15}$/.test(text) ? Number(text) : null;
}

/** The commit of the checkout that is running. */
function commit(): string {
  const options = { cwd: import.meta.dirname, encoding: 'utf8', stdio: 'pipe' } as const;
  return orElse('unknown', () => execFileSync('git', ['rev-parse', 'HEAD'], options).trim());
}
