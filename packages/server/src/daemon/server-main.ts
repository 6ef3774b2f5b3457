/**
 * `zabra server`: parses the arguments, runs a server and shuts it down. Every fatal error prints
 * one line on standard error.
 *
 * The first SIGTERM, SIGINT or SIGHUP starts a graceful shutdown. A second signal ends the process
 * immediately. These cases are special:
 * - If the server writes its log messages to files, SIGHUP only reopens those files.
 * - Under `nohup`, SIGHUP never stops the server.
 * - If `zabra ensemble` started the server, the server also shuts down when that command exits.
 */

import fs from 'node:fs';
import os from 'node:os';
import { AssertionError } from '@zabra/protocol';
import {
  ConfigError,
  EXIT_DATA_DIRECTORY,
  EXIT_HEALTH_PORT,
  EXIT_UNEXPECTED,
  EXIT_WRITE,
} from '../config/config-error.ts';
import type { ServerSettings } from '../config/settings.ts';
import { loadSettings } from '../config/zoo-cfg.ts';
import { type DataLock, lockData } from '../host/data-lock.ts';
import { whyMergeUnfinished } from '../host/merge-mark.ts';
import { versionText } from '../host/version.ts';
import { isAskingKdc } from '../io/kerberos/kerberos-tickets.ts';
import { logConsole, SIGNAL_EXIT_BASE } from '../io/logging/log-console.ts';
import { framesOf, type LogSink, safeMessage, type TracedEvent } from '../io/logging/log-lines.ts';
import type { LogLevel } from '../peer/api/ready.ts';
import { openData } from './open-data.ts';
import type { SettingsSource } from './reloader.ts';
import { PLAIN_LOG, ServerLog } from './server-log.ts';
import { ServerProcess } from './server-process.ts';
import { purgeIfLow, withSpace } from './startup-space.ts';

const ENDING_SIGNALS = ['SIGTERM', 'SIGINT', 'SIGHUP'] as const;
/** On Linux this gives the scheduling weight of six normal threads. */
const NICENESS = -8;
/** A graceful shutdown that takes longer is aborted. */
const STOP_MS_MAX = 10_000;

/** ZooKeeper's messages for a failed start, by exit code. */
const FAILURES: Readonly<Record<number, string>> = {
  1: 'Unexpected exception, exiting abnormally',
  2: 'Invalid config, exiting abnormally',
  [EXIT_DATA_DIRECTORY]: 'Unable to access datadir, exiting abnormally',
  [EXIT_HEALTH_PORT]: 'Unable to start the health server, exiting abnormally',
  [EXIT_WRITE]: 'Severe unrecoverable error, exiting',
};

export interface RunningServer {
  readonly settings: ServerSettings;
  readonly status: ServerProcess['status'];
  readonly setOpenHosts: ServerProcess['setOpenHosts'];
  readonly print: (level: LogLevel, message: string) => void;
}

/** Is called when the server has started. A graceful shutdown first waits for `beforeStop`. */
export type Companion = (server: RunningServer) => { beforeStop(): Promise<void> };

export async function runServer(
  args: readonly string[],
  companion?: Companion,
  source = filesOf(args),
): Promise<void> {
  nameProcess(process.env['ZABRA_PROCESS_NAME']);
  askForProcessor();
  let { write: log } = new ServerLog(PLAIN_LOG);
  process.on('uncaughtException', (error) => {
    const event: TracedEvent = {
      level: 'error',
      thread: 'main',
      source: 'ZooKeeperServer',
      message: `${FAILURES[1]}: ${String(error)}`,
      frames: framesOf(error),
    };
    log([event]);
    die(EXIT_UNEXPECTED, error.message);
  });
  try {
    const settings = loadSettings(args, process.env, versionText());
    const serverLog = new ServerLog(settings.edge);
    log = serverLog.write;
    log(settings.notes);
    describe(settings, log);
    const warn = (message: string): void => print(log, 'warn', message);
    const warnings = await withSpace(settings, warn, () => openData(settings.edge));
    for (const warning of warnings) warn(warning);
    purgeIfLow(settings, (message) => print(log, 'warn', message, 'Purge'));
    const onLost = (reason: string) => fail(log, EXIT_DATA_DIRECTORY, reason);
    let server: ServerProcess | null = null;
    const answer = (command: string): string => server?.answerLocally(command) ?? '';
    // Held until the process exits, or until another process takes over the directories.
    const lock = await withSpace(settings, warn, () =>
      lockData(settings.edge.directories, { log: warn, onLost, answer }),
    );
    const unfinished = whyMergeUnfinished(settings.edge.directories.snap);
    if (unfinished !== null) throw new Error(unfinished);
    serverLog.openFiles();
    server = await serve(settings, lock, serverLog, companion);
    server.reloadFrom(source, (edge) => serverLog.reload(edge));
  } catch (error) {
    const code = error instanceof ConfigError ? error.exitCode : EXIT_UNEXPECTED;
    const { message } = error as Error;
    if (error instanceof ConfigError) log(error.notes);
    fail(log, code, message);
  }
}

function filesOf(args: readonly string[]): SettingsSource {
  const read = () => loadSettings(args, process.env, versionText(), 'reload');
  return { read, files: [], isAutomatic: () => false };
}

async function serve(
  settings: ServerSettings,
  lock: DataLock,
  serverLog: ServerLog,
  companion: Companion | undefined,
): Promise<ServerProcess> {
  const log = serverLog.write;
  /** Exit code after a graceful shutdown, derived from the signal as in a JVM. */
  let stopCode = 0;
  let attending: ReturnType<Companion> | null = null;
  const server = new ServerProcess(settings, lock.fences, log, ({ code, reason }) => {
    if (code !== 0) die(code, reason);
    leave(stopCode);
  });
  const shutDown = (): void => {
    setTimeout(() => {
      print(log, 'warn', `Shutdown did not finish in ${STOP_MS_MAX} ms: exiting immediately`);
      leave(stopCode);
    }, STOP_MS_MAX).unref();
    server.stop();
  };
  const stop = (code: number, why: string): void => {
    if (server.isStopping) leave(code);
    server.isStopping = true;
    stopCode = code;
    print(log, 'info', `${why}: stopping gracefully`);
    if (attending === null) shutDown();
    else void attending.beforeStop().finally(shutDown);
  };
  // Set by bin/zabra when it runs under `nohup`.
  const ignoresHangup = process.env['ZABRA_IGNORES_HANGUP'] === '1';
  for (const signal of ENDING_SIGNALS) {
    process.on(signal, () => {
      // Log rotation tools send SIGHUP after moving the files.
      if (signal === 'SIGHUP' && serverLog.reopen())
        print(log, 'info', 'SIGHUP: log files reopened');
      else if (signal === 'SIGHUP' && ignoresHangup) {
        print(log, 'info', 'SIGHUP: ignored under nohup');
      } else stop(SIGNAL_EXIT_BASE + os.constants.signals[signal], signal);
    });
  }
  // On SIGQUIT a JVM dumps its threads and keeps running, so operators send it to healthy servers.
  process.on('SIGQUIT', () => {
    try {
      print(log, 'info', `SIGQUIT: ${server.statusLine()}`);
    } catch (error) {
      // The server has logged why there is no status.
      if (error instanceof AssertionError) throw error;
    }
  });
  // Tools that rotate logs send these. Node would open its debugger, or exit without flushing.
  for (const signal of ['SIGUSR1', 'SIGUSR2']) {
    process.on(signal, () => print(log, 'info', `Ignoring ${signal}; SIGHUP reopens log files`));
  }
  process.on('disconnect', () => stop(0, 'The parent process has exited'));
  await server.start();
  if (companion === undefined) return server;
  const status = () => server.status();
  attending = companion({
    settings,
    status,
    setOpenHosts: (hosts) => server.setOpenHosts(hosts),
    print: (level, text) => print(log, level, text, 'Pod'),
  });
  return server;
}

/**
 * Sets the process name for `ps` and `pkill`, if the system supports it. Newer versions of Node
 * rename their main thread, and with it the process.
 */
function nameProcess(name: string | undefined): void {
  if (name === undefined || name === '') return;
  try {
    fs.writeFileSync('/proc/self/comm', name);
  } catch {
    // The name is only a convenience, and not every system supports it.
  }
}

/**
 * Raises the CPU priority, unless the server was started with a non-default one. One thread does
 * all the work for clients. On a busy machine every thread gets an equal share, which favours
 * processes with many threads. This needs root, CAP_SYS_NICE or a resource limit that allows it.
 */
function askForProcessor(): void {
  if (os.getPriority() !== 0) return;
  try {
    os.setPriority(NICENESS);
  } catch {
    // Usually not permitted; the systemd unit or the manifest must then set the CPU weight.
  }
}

/**
 * Exits with the code. An unanswered DNS lookup or KDC request blocks a thread for ten seconds or
 * more, and the runtime would wait for it at exit. In that case the process kills itself with the
 * signal that stopped it, which gives its parent the same code. Process 1 of a container cannot do
 * that, and waits.
 */
function leave(code: number): never {
  const isAsking = process.getActiveResourcesInfo().includes('GetAddrInfoReqWrap');
  const number = code - SIGNAL_EXIT_BASE;
  const signal = ENDING_SIGNALS.find((name) => os.constants.signals[name] === number);
  if ((isAsking || isAskingKdc()) && signal !== undefined) {
    process.emit('exit', code);
    process.removeAllListeners('exit');
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
  }
  process.exit(code);
}

/** Logs the startup banner. */
function describe({ peer, edge }: ServerSettings, log: LogSink): void {
  if (peer.ensemble === null) {
    const why = 'Either no config or no quorum defined in config, running in standalone mode';
    print(log, 'warn', why, 'QuorumPeerMain');
  } else {
    print(log, 'info', `Starting quorum peer, myid=${peer.sid}`, 'QuorumPeerMain');
  }
  const environment = [['zookeeper.version', peer.versionText] as const, ...peer.environment()];
  for (const [name, value] of environment) {
    print(log, 'info', `Server environment:${name}=${value}`, 'Environment');
  }
  print(log, 'info', `tickTime set to ${peer.tickTimeMs} ms`);
  print(log, 'info', `minSessionTimeout set to ${peer.minSessionTimeoutMs} ms`);
  print(log, 'info', `maxSessionTimeout set to ${peer.maxSessionTimeoutMs} ms`);
  if (peer.ensemble !== null) {
    print(log, 'info', `initLimit set to ${peer.initLimitTicks}`, 'QuorumPeer');
    print(log, 'info', `syncLimit set to ${peer.syncLimitTicks}`, 'QuorumPeer');
  }
  const { snap, log: logs } = edge.directories;
  print(log, 'info', `dataLogdir ${logs} snapdir ${snap}`);
}

function print(log: LogSink, level: LogLevel, message: string, source = 'ZooKeeperServer'): void {
  log([{ level, thread: 'main', source, message }]);
}

function fail(log: LogSink, code: number, message: string): never {
  print(log, 'error', `${FAILURES[code]}: ${message}`);
  die(code, message);
}

function die(code: number, message: string): never {
  const reason = safeMessage(message.split('\n', 1)[0] ?? '', false);
  logConsole().stderr.notify(`${FAILURES[code] ?? FAILURES[1]}: ${reason}\n`);
  process.exit(code);
}
