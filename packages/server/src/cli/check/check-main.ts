/**
 * `zabra check perf`: checks whether this machine's disk and network are fast enough for a server.
 */

import process from 'node:process';
import type { Command } from 'commander';
import { openSession, type SessionFlags } from '../../remote/session.ts';
import { newCommand, withExamples } from '../terminal/examples.ts';
import { endWith } from '../terminal/exit.ts';
import { parseSeconds, refuse } from '../terminal/quantities.ts';
import { withSession } from '../terminal/session-options.ts';
import { measureDisk, measureTrips, measureWrites, whileWatchingDelays } from './measuring.ts';
import { type Finding, rateDelays, rateDisk, rateTrips } from './rating.ts';

interface PerfFlags extends SessionFlags {
  readonly directory: string;
  readonly seconds: number;
}

const EXIT_BAD = 1;

export function checkCommand(): Command {
  const program = newCommand(
    'zabra check',
    'Check whether this machine is fast enough to run a server',
  ).helpCommand('help [command]', 'Show help for a command');
  withSession(program.command('perf [servers...]'))
    .summary('Measure disk sync time, CPU load and latency to servers')
    .description(
      "Measure this machine's disk sync time and CPU load, and its latency to each server " +
        'given as host:port. The test writes a temporary file and ephemeral znodes.',
    )
    .option(
      '--directory <directory>',
      'Directory to test; choose one on the same disk as the transaction log',
      '.',
    )
    .option('--seconds <count>', 'Duration of each measurement', seconds, 10)
    .action((servers: string[], flags: PerfFlags) => {
      return endWith(EXIT_BAD, () => checkPerf(servers, flags));
    });
  return withExamples(program, ['zabra check perf --directory /var/lib/zookeeper zk1:2181']);
}

async function checkPerf(servers: readonly string[], flags: PerfFlags): Promise<void> {
  const show = ({ grade, text }: Finding): void => {
    process.stdout.write(`${text}\n`);
    if (grade === 'bad') process.exitCode = EXIT_BAD;
  };
  const { directory } = flags;
  process.stderr.write(`Measuring for ${flags.seconds * (1 + 2 * servers.length)} s\n`);
  const { result, delayMs } = await whileWatchingDelays(() =>
    measureDisk(directory, flags.seconds),
  );
  show(rateDisk(directory, result));
  show(rateDelays(delayMs));
  for (const server of servers) {
    const client = await openSession(server, flags);
    try {
      const trips = await measureTrips(client, flags.seconds);
      show(rateTrips(server, trips, await measureWrites(client, flags.seconds)));
    } finally {
      await client.close();
    }
  }
}

function seconds(text: string): number {
  const count = parseSeconds(text);
  return count >= 1 && count <= 999 ? count : refuse(text, '1 to 999');
}
