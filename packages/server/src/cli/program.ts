/**
 * The one program: `zabra <command>`. Each command is loaded when it is asked for, so that a server
 * starts without the simulator and a shell without the server.
 */

import { Command, Option } from 'commander';
import { exitIfWaitingForKdc } from '../io/kerberos/kdc-waits.ts';
import type { DoctorCommandOptions } from './doctor/doctor-main.ts';
import type { EnsembleOptions } from './ensemble/ensemble-main.ts';
import type { HandOverOptions } from './hand-over-main.ts';
import type { RecoverCommandOptions } from './recover/recover-main.ts';
import type { SimArguments } from './sim-main.ts';
import { protectTerminal } from './terminal/escaping.ts';

/** Of every command, so that no other meaning of its exit codes is taken for this one. */
const EXIT_BAD_ARGUMENTS = 2;

/** They draw on the terminal or log to it, and escape what they print themselves. */
const OWN_TERMINAL: readonly string[] = ['ensemble', 'server', 'shell'];

if (!OWN_TERMINAL.includes(process.argv[2] ?? '')) {
  protectTerminal(process.stdout);
  protectTerminal(process.stderr);
}

const program = new Command('zabra')
  .description('A distributed coordinator that is ZooKeeper to everybody who talks to it')
  .enablePositionalOptions()
  .showHelpAfterError()
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : EXIT_BAD_ARGUMENTS));

/** A command that reads its arguments itself, whatever they look like. */
function reader(name: string, description: string): Command {
  return program
    .command(name)
    .description(description)
    .argument('[arguments...]')
    .allowUnknownOption()
    .passThroughOptions();
}

reader('server', 'one server, from a zoo.cfg or from a port and a data directory')
  .usage('<zoo.cfg> | <port> <dataDir> [tickTime [maxClientCnxns]]')
  .action(async (args: string[]) => {
    // Node opens all modules of an import at once, which a low `ulimit -n` would not allow.
    await import('../ops/replicated-state.ts');
    await import('../peer/context/server-context.ts');
    await import('../peer/peer.ts');
    await (await import('../daemon/server-main.ts')).runServer(args);
  });

program
  .command('ensemble')
  .description('a local ensemble with a view of it; ends on Ctrl-C, its data stays')
  .option(
    '--base-port <port>',
    'client port of the first server; 100, 200 and 1000 above are taken too',
    '2181',
  )
  .option('--data <directory>', 'where the data is kept', './data')
  .option('--servers <count>', 'how many servers', '3')
  .action(async (options: EnsembleOptions) => {
    await (await import('./ensemble/ensemble-main.ts')).runEnsemble(options);
  });

reader('shell', 'the shell of ZooKeeper, as bin/zkCli.sh')
  .helpOption(false)
  .action(async () => {
    await (await import('./shell/shell-main.ts')).runShellProcess(process.argv.slice(3));
  });

program
  .command('doctor')
  .description('what of a zoo.cfg and its data will and will not carry over; changes nothing')
  .usage('[--json] [--stopped] [-Dname=value ...] <zoo.cfg>')
  .argument('<arguments...>')
  .option('--json', 'for programs')
  .option('--stopped', 'the server has been stopped: one that runs all the same is a blocker')
  .allowUnknownOption()
  .action(async (args: string[], options: DoctorCommandOptions) => {
    await (await import('./doctor/doctor-main.ts')).runDoctor(args, options);
  });

program
  .command('recover')
  .description('recover a stopped server when most members are lost or damaged')
  .usage('[options] [-Dname=value ...] <zoo.cfg>')
  .argument('[arguments...]')
  .addOption(
    new Option('--merge [place]', "merge with another member's data; may be repeated")
      .argParser(collect)
      .preset('')
      .default([]),
  )
  .option('--accept-loss', 'with --merge: go on although transactions are or may be lost')
  .option('--keep <ids>', 'members of the present list that go on; default: this server alone')
  .option('--add <line>', 'a server line of a member that joins; may be repeated', collect, [])
  .option('--epoch <number>', 'the new epoch; default: far enough above all that are known')
  .option('--backup <directory>', 'where the present files are copied to')
  .option('--kept <directory>', 'only copy histories there that others have replaced')
  .option('--yes <confirmation>', 'do it; without, it is only shown, or asked for on a terminal')
  .allowUnknownOption()
  .action(async (args: string[], options: RecoverCommandOptions) => {
    await (await import('./recover/recover-main.ts')).runRecover(args, options);
  });

program
  .command('sim')
  .description('whole ensembles under faults in simulated time; a seed repeats its run to the byte')
  .requiredOption('--seed <number>', 'the first seed')
  .option('--count <number>', 'how many seeds from there on', '1')
  .option('--damage', 'also damage files on the disks')
  .option('--trace', 'print every event')
  .action(async (options: SimArguments) => (await import('./sim-main.ts')).runSim(options));

program
  .command('word')
  .description('sends a four-letter word and prints the answer')
  .argument('<word>', 'ruok, srvr, mntr, ...')
  .argument('[host:port]', 'a server', '127.0.0.1:2181')
  .option('--secure', 'over TLS, with the keys that CLIENT_JVMFLAGS names')
  .action(async (word: string, address: string, options: { secure?: boolean }) => {
    await (await import('./word-main.ts')).runWord(word, address, options.secure === true);
  });

reader('status', 'all members of an ensemble in one table, found from one address')
  .usage('[--json] [--watch] [host:port | zoo.cfg]')
  .helpOption(false)
  .action(async (args: string[]) => (await import('./status/status-main.ts')).runStatus(args));

reader('top', 'the busiest hosts, clients and paths of all members, live')
  .usage('[--json] [--once] [--sort bytes] [host:port]')
  .helpOption(false)
  .action(async (args: string[]) => (await import('./top/top-main.ts')).runTop(args));

reader('tree', 'znodes on servers, in snapshots and in texts: look, search, compare, copy')
  .usage('ls | get | put | cp | mv | diff | find | grep | top | export | import | watch | watchers')
  .helpOption(false)
  .action(async (args: string[]) => (await import('./tree/tree-main.ts')).runTree(args));

reader('snapshot', 'backups: taken from running servers, looked at, restored to any moment')
  .usage('save | show | verify | restore')
  .helpOption(false)
  .action(async (args: string[]) =>
    (await import('./snapshot/snapshot-main.ts')).runSnapshot(args),
  );

reader('check', 'whether this machine carries an ensemble')
  .usage('perf [host:port ...]')
  .helpOption(false)
  .action(async (args: string[]) => (await import('./check/check-main.ts')).runCheck(args));

program
  .command('places')
  .description('where the files of the server of a zoo.cfg are, for bin/zkServer.sh')
  .argument('<zoo.cfg>')
  .action(async (file: string) => (await import('./places-main.ts')).runPlaces(file));

program
  .command('hand-over')
  .description('moves the leadership away from a server, or to it, and waits until it has moved')
  .argument('[host:port]', 'a server that enables the words ydld and rqld', '127.0.0.1:2181')
  .option('--to', 'this server is to lead')
  .option('--secure', 'over TLS, with the keys that CLIENT_JVMFLAGS names')
  .action(async (address: string, options: HandOverOptions) => {
    await (await import('./hand-over-main.ts')).runHandOver(address, options);
  });

reader('k8s', 'a server as a pod of a StatefulSet, and members that leave and join with pods')
  .usage('start | leave | join | backup [options]')
  .helpOption(false)
  .action(async (args: string[]) => (await import('./container/k8s/k8s-main.ts')).runK8s(args));

reader('pod-files', 'the configuration of a pod, for bin/start-zookeeper and bin/zkGenConfig.sh')
  .helpOption(false)
  .action(async (args: string[]) =>
    (await import('./container/pod/pod-main.ts')).runPodFiles(args),
  );

program
  .command('image-files')
  .description('the configuration from the variables of an image, for bin/docker-entrypoint.sh')
  .action(async () => (await import('./container/image/image-main.ts')).runImageFiles());

reader('cleanup', 'removes old snapshots and logs, for bin/zkCleanup.sh')
  .helpOption(false)
  .action(async (args: string[]) => (await import('./cleanup-main.ts')).runCleanup(args));

reader('tool', 'looks into log files and snapshots, for the scripts of ZooKeeper')
  .usage('txn-log | snapshot | snapshot-summary | snapshot-comparer [arguments]')
  .helpOption(false)
  .action(async (args: string[]) => (await import('./toolkits/tools-main.ts')).runTool(args));

program
  .command('version')
  .description('prints the version')
  .action(async () => {
    process.stdout.write(`${(await import('../host/version.ts')).versionText()}\n`);
  });

await program.parseAsync();

function collect(line: string, lines: readonly string[]): readonly string[] {
  return [...lines, line];
}
await exitIfWaitingForKdc();
