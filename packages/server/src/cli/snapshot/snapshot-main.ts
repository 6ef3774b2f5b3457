/**
 * `zabra snapshot`: defines the options of the backup commands, which work with both Apache and
 * Zabra ensembles.
 */

import process from 'node:process';
import { type HostPort, parseHostPort } from '@zabra/protocol';
import type { Command } from 'commander';
import type { LoadOptions } from '../../offline/backup/snapshot-backup.ts';
import { parseMoment } from '../../offline/cut.ts';
import { newCommand, withExamples } from '../terminal/examples.ts';
import { endWith, EXIT_FAILED, print, printToStderr } from '../terminal/exit.ts';
import { parseCount, parseSeconds, refuse } from '../terminal/quantities.ts';
import { ACCEPT_INEXACT_OPTION, CONFIG_OPTION, withSession } from '../terminal/session-options.ts';
import { withCounters } from '../tree/counter-options.ts';
import { rethrowWithAdvice } from '../../subtree/failure.ts';
import { describe } from './description.ts';
import type { RestoreFlags } from './restoring.ts';
import type { SaveFlags } from './saving.ts';
import { verify } from './verifying.ts';

type Typed<Flags> = Omit<Flags, 'moment'> & { readonly at?: string };

const EXAMPLES = [
  'zabra snapshot save zk1:2181 backup.snapshot',
  'zabra snapshot save --schedule 1h zk1:2181 /backups/zk/',
  'zabra snapshot restore --at 2026-12-24T10:00:05Z /backups/zk zoo.cfg',
];

export function snapshotCommand(): Command {
  const program = newCommand('zabra snapshot', 'Save, inspect, verify and restore backups')
    .helpCommand('help [command]', 'Show help for a command')
    // A closed pipe must not interrupt a restore. A backup to `-` reports the error itself.
    .hook('preSubcommand', () => void process.stdout.on('error', () => {}));
  addSave(program);
  program
    .command('show <backup>')
    .description("List a backup's snapshots and the points in time that you can restore to")
    .option(
      '--max-age <duration>',
      'Exit with 1 if the backup lags by more than this duration, such as 10m. Only for ' +
        'backups made with "snapshot save --schedule"',
      parseSeconds,
    )
    .action((backup: string, { maxAge }: { readonly maxAge?: number }) =>
      run(() => describe(backup, maxAge ?? null)),
    );
  withMoment(program.command('verify <backup>'))
    .summary('Check a backup for damage')
    .description(
      'Check a backup for damage. With --at, check only the files needed for that point in time.',
    )
    .action((backup: string, flags: Typed<LoadOptions>) =>
      run(() => verify(backup, withParsed(flags))),
    );
  addRestore(program);
  return withExamples(program, EXAMPLES);
}

function addRestore(program: Command): void {
  withCounters(withMoment(withSession(program.command('restore <backup> <to>'))))
    .summary('Restore a backup')
    .description(
      'Restore a backup in one of two ways.\n\n' +
        "Offline: write new data files for a stopped server. <to> is the server's zoo.cfg, or an " +
        'empty directory.\n\n' +
        'Online: overwrite znodes on running servers. <to> is host:port/path. To restore only a ' +
        'subtree, append its path to <backup>, as in /backups/zk:/app.',
    )
    .option(
      '--epoch <number>',
      'Leader epoch to set in an offline restore. Use the same value for every member (default: ' +
        'higher than all known epochs)',
      parseCount,
    )
    .option(
      '--keep-sessions',
      'Keep sessions and their ephemeral znodes in an offline restore; safe only if no client ' +
        'has written since the backup',
    )
    .option(
      '--no-wait',
      'Finish an offline restore without waiting until disconnected clients have given up their ' +
        'locks',
    )
    .option(
      '--file-copy',
      'Read <backup> as a data directory that was copied while its server ran, and restore the ' +
        'latest complete state in it',
    )
    .option('--log-copy <directory>', 'Copy of a separate dataLogDir; implies --file-copy')
    .option(
      '--yes',
      'Confirm an online restore, which also deletes znodes under <to> that are not in the ' +
        'backup. Without --yes, the changes are only shown',
    )
    .action((from: string, to: string, flags: Typed<RestoreFlags>) =>
      run(async () => (await import('./restoring.ts')).restore(from, to, withParsed(flags))),
    );
}

function addSave(program: Command): void {
  withMoment(withSession(program.command('save <from> <to>')))
    .summary('Save a backup, once or on a schedule')
    .description(
      'Save a backup, once or on a schedule.\n\n' +
        "<from> is a running ensemble (host:port), a server's zoo.cfg, or another backup.\n" +
        '<to> is a file, a directory (ending in /), or - for standard output.',
    )
    .option(
      '--schedule <duration>',
      'Back up transactions continuously, and take a snapshot at this interval',
      positive,
    )
    .option('--keep <count>', 'Number of scheduled snapshots to keep; 0 keeps all', parseCount, 24)
    .option('--metrics <host:port>', 'With --schedule, serve /metrics at this address', address)
    .option(...CONFIG_OPTION)
    .option(
      '--id <id>',
      'Server ID to use when connecting to the ensemble as an observer (default: random)',
      parseCount,
    )
    .option(
      '--timeout <duration>',
      'Exit after this long without progress, such as 600 (seconds) or 30m',
      positive,
      600,
    )
    .action((from: string, to: string, flags: Typed<SaveFlags>, command: Command) =>
      run(async () => {
        for (const key of flags.schedule === undefined ? ['keep', 'metrics'] : []) {
          if (command.getOptionValueSource(key) !== 'cli') continue;
          printToStderr(`Ignoring --${key}: it applies only with --schedule`);
        }
        // Only this command needs the HTTP server and the YAML parser, which are slow to load.
        const { save } = await import('./saving.ts');
        const { useMemberLogin } = await import('../container/k8s/pod-logins.ts');
        const all = { ...withParsed(flags), ...useMemberLogin(process.env) };
        return save(from, to, all, to === '-' ? printToStderr : print);
      }),
    );
}

function withMoment(command: Command): Command {
  return command
    .option(
      '--at <point>',
      'Use the data as of this time or zxid, such as 2026-12-24T10:00:05Z, 10:00:05 or 0x1f ' +
        '(default: the latest data)',
    )
    .option(
      '--timeline <number>',
      'Timeline to read from a scheduled backup, as listed by "snapshot show". A timeline is a ' +
        "branch of the ensemble's history; a new one begins whenever the ensemble is restored",
      parseCount,
    )
    .option(...ACCEPT_INEXACT_OPTION);
}

function withParsed<Flags extends { readonly at?: string }>(flags: Flags) {
  return { ...flags, moment: flags.at === undefined ? null : parseMoment(flags.at) };
}

function run(work: () => Promise<void>): Promise<void> {
  return endWith(EXIT_FAILED, () => work().catch(rethrowWithAdvice));
}

function positive(text: string): number {
  const seconds = parseSeconds(text);
  return seconds > 0 ? seconds : refuse(text, 'at least 1s');
}

function address(text: string): HostPort {
  return parseHostPort(text) ?? refuse(text, 'host:port');
}
