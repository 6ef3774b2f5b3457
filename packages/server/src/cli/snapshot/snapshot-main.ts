/** `zabra snapshot`: the options of the backup commands, for Apache's ensembles and ours. */

import process from 'node:process';
import { type HostPort, parseHostPort } from '@zabra/protocol';
import { Command, InvalidArgumentError } from 'commander';
import type { Wanted } from '../../offline/backup/snapshot-backup.ts';
import { parseMoment } from '../../offline/cut.ts';
import { endWith } from '../terminal/exit.ts';
import { parseCount, parseSeconds } from '../terminal/quantities.ts';
import { withSession } from '../terminal/session-options.ts';
import { withCounters } from '../tree/counter-options.ts';
import { sayClearly } from '../tree/failure.ts';
import { describe } from './description.ts';
import { type RestoreFlags, restore } from './restoring.ts';
import { type SaveFlags, save } from './saving.ts';
import { verify } from './verifying.ts';

const EXIT_FAILED = 1;

type Typed<Flags> = Omit<Flags, 'moment'> & { readonly at?: string };

const say = (line: string): void => void process.stdout.write(`${line}\n`);
/** For a command whose output is data. */
const sayAside = (line: string): void => void process.stderr.write(`${line}\n`);

export async function runSnapshot(args: readonly string[]): Promise<void> {
  // Losing the reader of its messages must not interrupt a restore. A backup to `-` fails itself.
  process.stdout.on('error', () => {});
  const program = new Command('zabra snapshot')
    .description('save, inspect, verify and restore backups')
    .showHelpAfterError();
  withMoment(withSession(program.command('save <from> <to>')))
    .description('from host:port, a zoo.cfg or a backup, to a file, a directory/ or -')
    .option('--schedule <duration>', 'keep recording, with a snapshot each 1h, 30m, ...', positive)
    .option('--keep <count>', 'snapshots of a schedule; 0: all', parseCount, 24)
    .option('--metrics <host:port>', 'serve /metrics of a schedule there', address)
    .option('--config <path>', 'settings of the members, for TLS or SASL between servers', '')
    .option('--id <id>', 'of the recorder; default: a random one', parseCount)
    .option('--timeout <duration>', 'exit after so long without a result', positive, 600)
    .action((from: string, to: string, flags: Typed<SaveFlags>, command: Command) =>
      run(() => {
        const idle = ['keep', 'metrics'].find((key) => command.getOptionValueSource(key) === 'cli');
        if (idle !== undefined && flags.schedule === undefined) {
          sayAside(`Ignoring --${idle}: it applies only with --schedule`);
        }
        return save(from, to, withParsed(flags), to === '-' ? sayAside : say);
      }),
    );
  program
    .command('show <backup>')
    .description('list the snapshots and the ranges that can be restored')
    .option('--max-age <duration>', 'exit with 1 if a schedule is further behind', parseSeconds)
    .action((backup: string, { maxAge }: { readonly maxAge?: number }) =>
      run(() => describe(backup, maxAge ?? null, say)),
    );
  withMoment(program.command('verify <backup>'))
    .description('read every byte; with --at, only what that moment needs')
    .action((backup: string, flags: Typed<Wanted>) =>
      run(() => verify(backup, withParsed(flags), say)),
    );
  withCounters(withMoment(withSession(program.command('restore <backup> <to>'))))
    .description(
      'BACKUP to a zoo.cfg or an empty data directory, or BACKUP:/path over host:port/path',
    )
    .option('--epoch <number>', 'the new epoch; default: above all that are known', parseCount)
    .option('--keep-sessions', 'only if no client has written since the backup')
    .option('--yes', 'over running servers: do it, and delete what the backup does not have')
    .action((from: string, to: string, flags: Typed<RestoreFlags>) =>
      run(() => restore(from, to, withParsed(flags), say)),
    );
  await program.parseAsync([...args], { from: 'user' });
}

function withMoment(command: Command): Command {
  return command
    .option('--at <moment>', '2026-12-24T10:00:05Z, 10:00:05, or a zxid such as 0x1f')
    .option('--timeline <number>', 'of a schedule, as show lists them', parseCount)
    .option('--accept-inexact', 'use a snapshot that Apache wrote while its data changed');
}

function withParsed<Flags extends { readonly at?: string }>(flags: Flags) {
  return { ...flags, moment: flags.at === undefined ? null : parseMoment(flags.at) };
}

function run(work: () => Promise<void>): Promise<void> {
  return endWith(EXIT_FAILED, () => work().catch(sayClearly));
}

function positive(text: string): number {
  const seconds = parseSeconds(text);
  if (seconds > 0) return seconds;
  throw new InvalidArgumentError(`It is "${text}", expected at least 1s`);
}

function address(text: string): HostPort {
  const at = parseHostPort(text);
  if (at !== null) return at;
  throw new InvalidArgumentError(`It is "${text}", expected host:port`);
}
