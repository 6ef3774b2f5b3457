/**
 * Defines the commands of `zabra`. The code of a command is loaded only when the command runs.
 * Starting a server therefore does not load the simulator, and starting the shell does not load the
 * server.
 */

import process from 'node:process';
import { Argument, Command } from 'commander';
import { guardSharedMemory } from '../host/shared-memory.ts';
import { versionText } from '../host/version.ts';
import { exitIfWaitingForKdc } from '../io/kerberos/kdc-waits.ts';
import type { DoctorCommandOptions } from './doctor/doctor-main.ts';
import type { EnsembleOptions } from './ensemble/ensemble-main.ts';
import type { HandOverOptions } from './hand-over-main.ts';
import type { RecoverCommandOptions } from './recover/recover-main.ts';
import type { SimArguments } from './sim-main.ts';
import { protectTerminal } from './terminal/escaping.ts';
import { newCommand, optionDescription, withExamples } from './terminal/examples.ts';
import { repeated, SECURE_OPTION } from './terminal/session-options.ts';

/** These draw on the terminal or log to it, and escape their output themselves. */
const OWN_TERMINAL: readonly string[] = ['ensemble', 'proxy', 'server', 'shell'];

/** These need more memory for a larger tree. */
const DATA_COMMANDS: readonly string[] = ['console', 'doctor', 'snapshot', 'tool', 'tree', 'trial'];

/** Commands whose options are defined in their own modules. */
const LAZY = {
  status: async () => (await import('./status/status-main.ts')).statusCommand(),
  top: async () => (await import('./top/top-main.ts')).topCommand(),
  reload: async () => (await import('./reload-main.ts')).reloadCommand(),
  'end-session': async () => (await import('./end-session-main.ts')).endSessionCommand(),
  member: async () => (await import('./member/member-main.ts')).memberCommand(),
  console: async () => (await import('./console/console-main.ts')).consoleCommand(),
  tree: async () => (await import('./tree/tree-main.ts')).treeCommand(),
  snapshot: async () => (await import('./snapshot/snapshot-main.ts')).snapshotCommand(),
  check: async () => (await import('./check/check-main.ts')).checkCommand(),
  proxy: async () => (await import('./proxy/proxy-main.ts')).proxyCommand(),
  trial: async () => (await import('./trial/trial-main.ts')).trialCommand(),
  k8s: async () => (await import('./container/k8s/k8s-main.ts')).k8sCommand(),
} as const;

export async function runProgram(): Promise<void> {
  if (!OWN_TERMINAL.includes(process.argv[2] ?? '')) {
    protectTerminal(process.stdout);
    protectTerminal(process.stderr);
  }
  const [first = '', name = '', ...rest] = process.argv.slice(2);
  if (first === 'help' && name === 'help') showHelpOfHelp();
  const isBackup = first === 'k8s' && name === 'backup';
  if (isBackup || DATA_COMMANDS.includes(first)) await guardSharedMemory();
  const program = createProgram();
  const isKnown =
    /^(-|$)/.test(name) || program.commands.some((command) => command.name() === name);
  if (first === 'help' && !isKnown) program.error(`error: unknown command '${name}'`);
  // The stub of a lazy command knows none of its options.
  const isLazyHelp = first === 'help' && Object.hasOwn(LAZY, name);
  const args = isLazyHelp ? [name, ...rest, '--help'] : process.argv.slice(2);
  await program.parseAsync(args, { from: 'user' });
  await exitIfWaitingForKdc();
}

/** Commander's built-in help command has no help of its own. */
function showHelpOfHelp(): never {
  const command = new Command('zabra help')
    .description('Show help for a command. Without a command, list all commands.')
    .helpOption(false)
    .argument('[command...]', 'The command, and optionally one of its subcommands');
  return withExamples(command, ['zabra help', 'zabra help doctor', 'zabra help tree ls']).help();
}

/** The program and its public commands at every depth, each under its full name. */
export async function allCommands(): Promise<ReadonlyMap<string, Command>> {
  const found = new Map([['zabra', createProgram()]]);
  for (const [path, parent] of found) {
    for (const command of parent.createHelp().visibleCommands(parent)) {
      const name = command.name();
      const isLazy = path === 'zabra' && Object.hasOwn(LAZY, name);
      const loaded = isLazy ? await LAZY[name as keyof typeof LAZY]() : command;
      if (name !== 'help') found.set(`${path} ${name}`, loaded);
    }
  }
  return found;
}

export function createProgram(): Command {
  const program = newCommand('zabra', 'A ZooKeeper-compatible distributed coordinator')
    .configureHelp({ subcommandTerm: (command) => command.name(), optionDescription })
    .enablePositionalOptions()
    .option('-V, --version', 'Print the version');
  program.on('option:version', () => {
    printVersion();
    process.exit(0);
  });
  addServers(program.commandsGroup('Run servers:'));
  addData(program.commandsGroup('Work with data:'));
  addOperations(program.commandsGroup('Operate an ensemble:'));
  addRepairs(program.commandsGroup('Diagnose and repair:'));
  addFileTools(program);
  addOthers(program.commandsGroup('Other commands:'));
  addInternal(program);
  return withExamples(program, [
    'zabra ensemble',
    'zabra status zk1:2181',
    'zabra tree ls zk1:2181/',
    'zabra help snapshot',
  ]);
}

/** A command that parses its arguments itself. */
function passThrough(program: Command, name: string, description: string, hidden = false): Command {
  return program
    .command(name, { hidden })
    .description(description)
    .argument('[arguments...]')
    .allowUnknownOption()
    .passThroughOptions();
}

function addLazy(program: Command, name: keyof typeof LAZY, summary: string): void {
  passThrough(program, name, summary)
    .helpOption(false)
    .action(async (args: string[]) => {
      await (await LAZY[name]()).parseAsync(args, { from: 'user' });
    });
}

function addServers(program: Command): void {
  const server = passThrough(program, 'server', 'Run one server in the foreground')
    .usage('<zoo.cfg> | <port> <dataDir> [tickTime [maxClientCnxns]]')
    .action(async (args: string[]) => {
      // Node opens all modules of an import at once, which a low `ulimit -n` would not allow.
      await import('../ops/replicated-state.ts');
      await import('../peer/context/server-context.ts');
      await import('../peer/peer.ts');
      await (await import('../daemon/server-main.ts')).runServer(args);
    });
  withExamples(server, ['zabra server conf/zoo.cfg', 'zabra server 2181 ./data']);
  const ensemble = program
    .command('ensemble')
    .summary('Run a local ensemble for development')
    .description('Run a local ensemble and show its state. Ctrl-C stops it and keeps its data.')
    .option(
      '--base-port <port>',
      'Client port of the first server; the other servers use consecutive ports. A server with ' +
        'client port P also uses P+100 (quorum), P+200 (election) and P+1000 (health checks)',
      '2181',
    )
    .option('--data <directory>', "Directory for the servers' files", './data')
    .option('--servers <count>', 'Number of servers', '3')
    .option('--no-console', 'Do not start the web console (its port is --base-port + 1100)')
    .action(async (options: EnsembleOptions) => {
      await (await import('./ensemble/ensemble-main.ts')).runEnsemble(options);
    });
  withExamples(ensemble, ['zabra ensemble --servers 5 --base-port 12181']);
  addLazy(program, 'proxy', "Keep an application's clients connected while members restart");
  addLazy(program, 'k8s', 'Run a server in a Kubernetes pod, or add and remove members');
}

function addData(program: Command): void {
  passThrough(program, 'shell', "Open ZooKeeper's shell, like zkCli.sh")
    .usage('[-stop-on-error] [host:port] [command [arguments]]')
    .helpOption(false)
    .action(async () => {
      // Commander would drop a `--` from the arguments.
      await (await import('./shell/shell-main.ts')).runShellProcess(process.argv.slice(3));
    });
  addLazy(program, 'tree', 'List, search, compare, copy, delete, export and import znodes');
  addLazy(program, 'snapshot', 'Save, inspect, verify and restore backups');
}

function addOperations(program: Command): void {
  addLazy(program, 'status', 'Show the role, lag and health of every member');
  addLazy(program, 'member', 'List, add, promote, remove and replace members');
  addLazy(program, 'console', 'Serve a web console for an ensemble');
  addLazy(program, 'top', 'Show the busiest hosts, clients and paths');
  addLazy(program, 'reload', 'Apply changed settings without a restart');
  addLazy(program, 'end-session', 'End a session and delete its ephemeral znodes');
  const handOver = program
    .command('hand-over')
    .summary('Transfer leadership to another server')
    .description(
      'Transfer leadership to another server.\n\n' +
        'By default, host:port must be the leader, which steps down and chooses a successor. ' +
        'With the --to flag, host:port must be the follower that should become the leader.\n\n' +
        'The request is a four-letter word: ydld (yield leadership) by default, or rqld (request ' +
        'leadership) with --to. Enable it in 4lw.commands.whitelist on the server at host:port.',
    )
    .argument('[host:port]', 'The server to send the request to', '127.0.0.1:2181')
    .option('--to', 'Ask the server at host:port to become the leader, rather than to step down')
    .option(...SECURE_OPTION)
    .action(async (address: string, options: HandOverOptions) => {
      await (await import('./hand-over-main.ts')).runHandOver(address, options);
    });
  withExamples(handOver, ['zabra hand-over zk1:2181', 'zabra hand-over --to zk2:2181']);
  const word = program
    .command('word')
    .description('Send a four-letter word to a server and print the reply')
    .argument('<word>', 'The word, such as ruok, srvr or mntr')
    .argument('[host:port]', 'The server', '127.0.0.1:2181')
    .option(...SECURE_OPTION)
    .action(async (letters: string, address: string, options: { secure?: boolean }) => {
      await (await import('./word-main.ts')).runWord(letters, address, options.secure === true);
    });
  withExamples(word, ['zabra word srvr zk1:2181']);
}

function addRepairs(program: Command): void {
  const doctor = program
    .command('doctor')
    .summary("Check a server's configuration and data")
    .description('Check whether Zabra can run with a zoo.cfg and its data, without changing them')
    .usage('[--json] [--stopped] [-Dname=value ...] <zoo.cfg>')
    .argument('<zoo.cfg...>')
    .option('--json', 'Print JSON')
    .option('--stopped', 'Fail if a server is still using the data directories')
    .allowUnknownOption()
    .action(async (args: string[], options: DoctorCommandOptions) => {
      await (await import('./doctor/doctor-main.ts')).runDoctor(args, options);
    });
  withExamples(doctor, ['zabra doctor /etc/zookeeper/conf/zoo.cfg']);
  addLazy(program, 'trial', 'Compare Zabra with Apache on a copy of your data and traffic');
  addLazy(program, 'check', 'Measure disk, CPU and network performance');
  addRecover(program);
}

function addRecover(program: Command): void {
  const recover = program
    .command('recover')
    .summary('Recover from the permanent loss of a quorum')
    .description(
      'Rebuild an ensemble after most of its members are lost or damaged. Stop one surviving ' +
        'server and pass its zoo.cfg. The command shows its plan and asks you to confirm.',
    )
    .usage('[options] [-Dname=value ...] <zoo.cfg>')
    .argument('[arguments...]')
    .addOption(
      repeated(
        '--merge [location]',
        "Repair this server's damaged data, filling the gaps from the given location: a backup " +
          "or another member's data directory. May be repeated. Without a location, rebuild the " +
          "data from the intact parts of this server's own snapshots and logs",
      ).preset(''),
    )
    .option('--accept-loss', 'With --merge, continue even if transactions may be lost')
    .option(
      '--proceed',
      "End this running member's wait, and accept the loss that zabra status describes",
    )
    .option('--keep <ids>', 'IDs of the members to keep, such as 1,3 (default: only this server)')
    .addOption(repeated('--add <line>', 'Add a member, given as a server.N line; may be repeated'))
    .option(
      '--epoch <number>',
      'Leader epoch of the recovered ensemble (default: well above all known epochs)',
    )
    .option(
      '--backup <directory>',
      "Copy the server's files to this new directory before changing them (default: " +
        'dataDir/before-recovery-ZXID)',
    )
    .option(
      '--kept <directory>',
      'Instead of recovering, write to <directory> any data that the server set aside ' +
        "because it conflicted with the leader's (the zabra.kept.* files)",
    )
    .option(
      '--yes <confirmation>',
      'Skip the prompt by passing the confirmation code. Run without --yes first to see the code',
    )
    .allowUnknownOption()
    .action(async (args: string[], options: RecoverCommandOptions) => {
      await (await import('./recover/recover-main.ts')).runRecover(args, options);
    });
  withExamples(recover, ['zabra recover zoo.cfg', 'zabra recover --merge /mnt/zk2/data zoo.cfg']);
}

function addFileTools(program: Command): void {
  const tools =
    'Inspect transaction logs and snapshots. Each tool takes the arguments of a ZooKeeper ' +
    'script:\n' +
    '- txn-log: print or repair a log, like zkTxnLogToolkit.sh\n' +
    '- snapshot: print a snapshot, like zkSnapShotToolkit.sh\n' +
    '- snapshot-summary: show subtree sizes, like zkSnapshotRecursiveSummaryToolkit.sh\n' +
    '- snapshot-comparer: compare two snapshots, like zkSnapshotComparer.sh';
  passThrough(program, 'tool', tools)
    .summary("Inspect logs and snapshots with ZooKeeper's toolkits")
    .usage('txn-log | snapshot | snapshot-summary | snapshot-comparer [arguments]')
    .action(async (args: string[]) => (await import('./toolkits/tools-main.ts')).runTool(args));
  const cleanup =
    'Delete old snapshots and transaction logs, like zkCleanup.sh. -n is the number of snapshots ' +
    'to keep, at least 3. Pass the data directories as arguments, or use --config to read their ' +
    'paths from a zoo.cfg.';
  passThrough(program, 'cleanup', cleanup)
    .summary('Delete old snapshots and logs, like zkCleanup.sh')
    .usage('[--config zoo.cfg] [dataLogDir [snapDir]] -n count')
    .action(async (args: string[]) => (await import('./cleanup-main.ts')).runCleanup(args));
}

function addOthers(program: Command): void {
  const sim = program
    .command('sim')
    .summary('Simulate ensembles under injected faults')
    .description('Test Zabra by simulating ensembles with random, reproducible faults')
    .requiredOption('--seed <number>', 'Random seed; the same seed repeats a run exactly')
    .option('--count <number>', 'Number of simulations to run, with consecutive seeds', '1')
    .option('--aged', 'Start every run with counters and clocks just below their limits')
    .option('--damage', 'Also corrupt files on the simulated disks')
    .option('--timing', 'Check the guarantees about time, with one fault after another')
    .option('--scarcity', 'Check the guarantees about overload, with little memory and disk')
    .option('--proxy', 'Check the guarantees of "zabra proxy" while members stop')
    .option('--trace', 'Print every event')
    .action(async (options: SimArguments) => (await import('./sim-main.ts')).runSim(options));
  withExamples(sim, ['zabra sim --seed 1 --count 100']);
  const completion = program
    .command('completion')
    .description('Print a shell completion script')
    .addArgument(new Argument('<shell>', 'The shell').choices(['bash', 'zsh', 'fish']))
    .action(async (shell: 'bash' | 'zsh' | 'fish') => {
      const { completionScript } = await import('./terminal/completion.ts');
      process.stdout.write(completionScript(shell, await allCommands()));
    });
  withExamples(completion, [
    'source <(zabra completion bash)',
    'zabra completion fish > ~/.config/fish/completions/zabra.fish',
  ]);
  program.command('version').description('Print the version').action(printVersion);
  program.helpCommand('help [command]', 'Show help for a command');
}

/** The scripts in bin/ call these. */
function addInternal(program: Command): void {
  program
    .command('places', { hidden: true })
    .description("Print the paths of a server's files as shell variables, for zkServer.sh")
    .argument('<zoo.cfg>')
    .action(async (file: string) => (await import('./places-main.ts')).runPlaces(file));
  passThrough(program, 'pod-files', "Write a pod's configuration, for start-zookeeper", true)
    .helpOption(false)
    .action(async (args: string[]) => {
      await (await import('./container/pod/pod-main.ts')).runPodFiles(args);
    });
  program
    .command('image-files', { hidden: true })
    .description('Write the configuration from environment variables, for docker-entrypoint.sh')
    .action(async () => (await import('./container/image/image-main.ts')).runImageFiles());
}

function printVersion(): void {
  process.stdout.write(`${versionText()}\n`);
}
