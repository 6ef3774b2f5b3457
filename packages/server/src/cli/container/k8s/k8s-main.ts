/**
 * `zabra k8s`: a server as a pod, and the members of an ensemble as pods come and go. `start` is
 * what a pod runs. `leave`, `join` and `scale` change who votes, with checks, and never call the
 * Kubernetes API. Only what a command needs is loaded.
 */

import process from 'node:process';
import { Command, Option } from 'commander';
import { parseCount as count, parseSeconds } from '../../terminal/quantities.ts';
import { withSession } from '../../terminal/session-options.ts';
import { FIRST_ORDINAL_VARIABLE } from '../pod/pod-identity.ts';
import type { BackupFlags, JoinFlags, LeaveFlags, ScaleFlags } from './change-main.ts';
import type { StartFlags } from './start-main.ts';

const CONFIG = '/etc/zookeeper/config';
const PASSWORD_FILE = '/etc/zookeeper/admin/password';

export async function runK8s(args: readonly string[]): Promise<void> {
  const program = new Command('zabra k8s')
    .description('a server as a pod, and members that come and go with pods')
    .showHelpAfterError();
  withPod(program.command('start').description('what a pod of a StatefulSet runs'))
    .option('--config <path>', 'the part of zoo.cfg that all pods share, or its parts', CONFIG)
    .option('--home <directory>', 'on the volume; conf is made in it', '/var/lib/zookeeper')
    .option('--members-file <file>', 'holds the value of --members', '')
    .action(async (flags: StartFlags) => (await import('./start-main.ts')).runStart(flags));
  const leaving = program.command('leave').description('removes the members above so many pods');
  withFirstOrdinal(withChange(leaving))
    .requiredOption('--replicas <count>', 'how many pods there will be', count)
    .option(
      '--set <name>',
      'name of the StatefulSet, for the line of kubectl; default: by host names',
    )
    .option('--first-id <id>', 'server id of its ordinal 0', count, 1)
    .action(async (flags: LeaveFlags) => (await import('./change-main.ts')).runLeave(flags));
  withChange(withPod(program.command('join').description('makes the server of this pod a member')))
    .option('--line <server line>', 'server.N=… to add, instead of the one of this pod')
    .action(async (flags: JoinFlags) => (await import('./change-main.ts')).runJoin(flags));
  const scaling = program.command('scale').description('makes the pods of a set its voters');
  withPorts(withFirstOrdinal(withSession(scaling)))
    .requiredOption('--replicas <count>', 'how many pods the set has, or will have', count)
    .requiredOption('--set <name>', 'name of the StatefulSet')
    .requiredOption('--domain <name>', 'of its pods: SERVICE.NAMESPACE.svc.cluster.local')
    .option('--shrink-only', 'before the set changes: only remove the votes of pods that will go')
    .option('--former-replicas <count>', 'Size of the set before the change', count, 0)
    .option('--members-file <file>', 'Read --former-replicas from this file, if it exists', '')
    .option('--secure-port <port>', 'for clients, with --client-port 0', count, 2281)
    .option('--timeout <duration>', 'how long it may take, such as 120 or 30m', parseSeconds, 120)
    .action(async (flags: ScaleFlags) => (await import('./change-main.ts')).runScale(flags));
  withChange(program.command('backup').description('a copy of the whole state, at any time'))
    .requiredOption('--to <directory>', 'where backups are kept')
    .option('--keep <count>', 'how many, the newest; 0: all', count, 0)
    .option('--config <path>', 'what members share, for TLS between servers', '')
    .option('--id <id>', 'of the recorder; default: a random one', count)
    .option('--quorum-port <port>', 'of the recorder, at 127.0.0.1; default: a free one', count)
    .option('--election-port <port>', 'of the recorder; default: a free one', count)
    .action(async (flags: BackupFlags) => (await import('./change-main.ts')).runBackup(flags));
  program
    .command('status <servers>')
    .description('zabra status, with the logins of a pod')
    .action(async (servers: string) => {
      (await import('./pod-logins.ts')).useLogins(process.env);
      await (await import('../../status/status-main.ts')).runStatus([servers]);
    });
  await program.parseAsync([...args], { from: 'user' });
}

/** Ids go by ordinals, whichever is the first. */
function withFirstOrdinal(command: Command): Command {
  return command.addOption(
    new Option('--first-ordinal <n>', 'of the set of members, as its .spec.ordinals.start says')
      .env(FIRST_ORDINAL_VARIABLE)
      .argParser((text) => (text === '' ? 0 : count(text)))
      .default(0),
  );
}

/** Which pod this is, and who the first members are. */
function withPod(command: Command): Command {
  return withPorts(withFirstOrdinal(command))
    .option('--members <count>', 'how many members the ensemble begins with', count, 3)
    .option('--member-set <name>', 'set of these; default: the one of this pod', '')
    .option('--first-id <id>', 'server id of ordinal 0', count, 1)
    .addOption(
      new Option('--role <role>', 'of this pod')
        .choices(['participant', 'observer'])
        .default('participant'),
    )
    .option('--host <name>', 'host name of this pod; default: as `hostname -s` says')
    .option('--domain <name>', 'what follows it; default: as `hostname -d` says');
}

/** What all pods of a set share. */
function withPorts(command: Command): Command {
  return command
    .option('--client-port <port>', 'for clients, 0: none without TLS', count, 2181)
    .option('--quorum-port <port>', 'for learners', count, 2888)
    .option('--election-port <port>', 'for elections', count, 3888)
    .option('--admin-password-file <file>', 'password of the user super', PASSWORD_FILE);
}

/** How a running ensemble is looked at and changed. */
function withChange(command: Command): Command {
  withSession(command)
    .option('--server <hosts>', 'where to connect, host:port,host:port', '127.0.0.1:2181')
    .option('--timeout <duration>', 'how long it may take, such as 120 or 30m', parseSeconds, 120)
    .option('--dry-run', 'only say what would be done');
  if (!command.options.some(({ long }) => long === '--client-port')) {
    command
      .option('--client-port <port>', 'of members whose line has none', count, 2181)
      .option('--admin-password-file <file>', 'password of the user super', PASSWORD_FILE);
  }
  return command;
}
