/**
 * `zabra k8s`: runs a server in a pod, and changes the membership as pods are added and removed.
 * Each pod runs the `start` command. The commands `leave`, `join` and `scale` change the voters
 * after safety checks, and never call the Kubernetes API. Each command's code is loaded on demand.
 */

import { type Command, Option } from 'commander';
import { newCommand, withExamples } from '../../terminal/examples.ts';
import { parseCount as count, parseSeconds } from '../../terminal/quantities.ts';
import { withSession } from '../../terminal/session-options.ts';
import { FIRST_ORDINAL_VARIABLE } from '../pod/pod-identity.ts';
import type { BackupFlags, JoinFlags, LeaveFlags, ScaleFlags } from './change-main.ts';
import type { StartFlags } from './start-main.ts';

const CONFIG = '/etc/zookeeper/config';
const PASSWORD_OPTION = [
  '--admin-password-file <file>',
  'File with the password of the ZooKeeper superuser, "super"',
  '/etc/zookeeper/admin/password',
] as const;

const EXAMPLES = ['zabra k8s start --members 3', 'zabra k8s leave --replicas 3 --dry-run'];

export function k8sCommand(): Command {
  const program = newCommand(
    'zabra k8s',
    'Run a server in a pod of a StatefulSet, or add and remove ensemble members',
  ).helpCommand('help [command]', 'Show the help of a command');
  withPod(program.command('start').description('Configure and run the server in this pod'))
    .option('--config <path>', 'zoo.cfg shared by all pods, or a directory of *.cfg files', CONFIG)
    .option(
      '--home <directory>',
      'Persistent directory; the generated configuration is written to its conf/ subdirectory',
      '/var/lib/zookeeper',
    )
    .option('--members-file <file>', 'File with the number of voters; overrides --members', '')
    .action(async (flags: StartFlags) => (await import('./start-main.ts')).runStart(flags));
  addMembershipCommands(program);
  withChange(program.command('backup').description('Save a backup of a running ensemble'))
    .requiredOption('--to <directory>', 'Directory for the backups')
    .option('--keep <count>', 'Number of backups to keep; 0 keeps all', count, 0)
    .option('--source <name>', 'Label of this backup; --keep deletes only backups with this label')
    .option('--config <path>', "The members' zoo.cfg; needed for quorum TLS", '')
    .option(
      '--id <id>',
      'Server ID of the temporary observer that fetches the data (default: random)',
      count,
    )
    .option(
      '--quorum-port <port>',
      'Quorum port of the temporary observer that fetches the data (default: a free port)',
      count,
    )
    .option(
      '--election-port <port>',
      'Election port of the temporary observer that fetches the data (default: a free port)',
      count,
    )
    .action(async (flags: BackupFlags) => (await import('./change-main.ts')).runBackup(flags));
  program
    .command('status <servers>')
    .description('Run zabra status, and check that every pod listed in <servers> is a member')
    .action(async (servers: string) => (await import('./pod-status.ts')).runPodStatus(servers));
  return withExamples(program, EXAMPLES);
}

function addMembershipCommands(program: Command): void {
  const leaving = program.command('leave').description('Remove members before scaling down');
  withFirstOrdinal(withChange(leaving))
    .requiredOption('--replicas <count>', 'Number of pods that will remain', count)
    .option(
      '--set <name>',
      'Name of the StatefulSet; used only to print the suggested "kubectl scale" command ' +
        "(default: from the members' host names)",
    )
    .option('--first-id <id>', 'Server ID of the pod with ordinal 0', count, 1)
    .action(async (flags: LeaveFlags) => (await import('./change-main.ts')).runLeave(flags));
  withChange(withPod(program.command('join').description('Add this pod to the ensemble')))
    .option('--line <server line>', 'Server to add instead of this pod, as a server.N line')
    .action(async (flags: JoinFlags) => (await import('./change-main.ts')).runJoin(flags));
  const scaling = program
    .command('scale')
    .description('Add or remove voting members so that they match the pods of the StatefulSet');
  withPorts(withFirstOrdinal(withSession(scaling)))
    .requiredOption('--replicas <count>', 'New number of pods', count)
    .requiredOption('--set <name>', 'Name of the StatefulSet')
    .requiredOption('--domain <name>', 'Domain of the pods: SERVICE.NAMESPACE.svc.cluster.local')
    .option('--shrink-only', 'Remove voters but add none; use before resizing the StatefulSet')
    .option('--former-replicas <count>', 'Number of pods before scaling; 0 if unknown', count, 0)
    .option(
      '--members-file <file>',
      'File with the former number of pods; overrides --former-replicas',
      '',
    )
    .option('--secure-port <port>', 'TLS client port to use if --client-port is 0', count, 2281)
    .option('--timeout <duration>', 'Time limit, such as 120 (seconds) or 30m', parseSeconds, 120)
    .action(async (flags: ScaleFlags) => (await import('./change-main.ts')).runScale(flags));
}

/** Server IDs derive from pod ordinals, regardless of the first ordinal. */
function withFirstOrdinal(command: Command): Command {
  return command.addOption(
    new Option('--first-ordinal <n>', 'Ordinal of the first voter pod (.spec.ordinals.start)')
      .env(FIRST_ORDINAL_VARIABLE)
      .argParser((text) => (text === '' ? 0 : count(text)))
      .default(0),
  );
}

/** Adds the options for this pod's identity and the initial members. */
function withPod(command: Command): Command {
  return withPorts(withFirstOrdinal(command))
    .option('--members <count>', 'Initial number of voters', count, 3)
    .option(
      '--member-set <name>',
      "Name of the StatefulSet that runs the voters (default: this pod's StatefulSet)",
      '',
    )
    .option('--first-id <id>', 'Server ID of the pod with ordinal 0', count, 1)
    .addOption(
      new Option('--role <role>', 'Role of this pod')
        .choices(['participant', 'observer'])
        .default('participant'),
    )
    .option('--host <name>', 'Host name of this pod (default: hostname -s)')
    .option('--domain <name>', 'Domain of this pod (default: hostname -d)');
}

/** Adds the options that all pods of a StatefulSet share. */
function withPorts(command: Command): Command {
  return command
    .option('--client-port <port>', 'Plaintext client port; 0 disables it', count, 2181)
    .option('--quorum-port <port>', 'Port that followers and observers connect to', count, 2888)
    .option('--election-port <port>', 'Port for leader elections', count, 3888)
    .option(...PASSWORD_OPTION);
}

/** Adds the options for connecting to a running ensemble and changing it. */
function withChange(command: Command): Command {
  withSession(command)
    .option('--server <hosts>', 'Servers to connect to, as host:port,host:port', '127.0.0.1:2181')
    .option('--timeout <duration>', 'Time limit, such as 120 (seconds) or 30m', parseSeconds, 120)
    .option('--dry-run', 'Print the changes without making them');
  if (!command.options.some(({ long }) => long === '--client-port')) {
    command
      .option('--client-port <port>', 'Client port to use if a server.N line has none', count, 2181)
      .option(...PASSWORD_OPTION);
  }
  return command;
}
