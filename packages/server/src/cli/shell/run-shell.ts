/**
 * Runs ZooKeeper's shell from start to exit. It connects, runs either a single command or the
 * interactive prompt, closes the session, and returns the exit code (operations.md 4.1 and 4.2).
 */

import process from 'node:process';
import { setTimeout as delay } from 'node:timers/promises';
import { open } from '@zabra/client';
import { ConfigError } from '../../config/config-error.ts';
import { clientLimits, clientSecurity } from '../../remote/client-configuration.ts';
import type { OpenClient, ShellClient } from './command.ts';
import { runInteractive, ShellOutput } from './interactive.ts';
import { Printer } from './printer.ts';
import { Shell } from './shell.ts';
import { EXIT_FAILURE, EXIT_OK, failureLine, keeperLine } from './shell-failure.ts';
import { parseShellOptions, type ShellOptions } from './shell-options.ts';

/** How long to wait for a session before the first prompt, which shows the session state. */
const FIRST_PROMPT_WAIT_MS = 1000;

export interface ShellStreams {
  readonly input: NodeJS.ReadStream;
  readonly output: NodeJS.WriteStream;
  readonly error: NodeJS.WriteStream;
}

export async function runShell(
  args: readonly string[],
  streams: ShellStreams,
  openClient: OpenClient = open,
): Promise<number> {
  const options = parseShellOptions(args);
  const output = new ShellOutput(streams.output);
  const isOld = process.env['ZK_CLI_COMPAT'] === '3.4';
  const printer = new Printer(output, streams.error, isOld);
  for (const note of options.notes) printer.errorLine(note);
  if (options.isHelp) return EXIT_OK;
  printer.line(`Connecting to ${options.servers}`);
  let shell: Shell;
  try {
    const warn = (warning: string): void => printer.errorLine(warning);
    const security = clientSecurity(options.configurationFile, process.env, warn);
    const limits = clientLimits(options.configurationFile, process.env, warn);
    const openLimited: OpenClient = (servers, rest) => openClient(servers, { ...rest, ...limits });
    shell = new Shell(options, printer, openLimited, security);
  } catch (error) {
    printer.errorLine(error instanceof Error ? error.message : failureLine(error));
    return error instanceof ConfigError ? error.exitCode : EXIT_FAILURE;
  }
  // Commands run in a pod as soon as it starts, when there may be no leader yet.
  const isWaiting = options.waitForConnection || (isOld && options.command.length > 0);
  if (isWaiting && !(await hasSession(shell, options))) {
    printer.errorLine(keeperLine('CONNECTIONLOSS', null));
    await shell.leave();
    return EXIT_FAILURE;
  }
  await run(shell, options, streams, output);
  await shell.leave();
  return shell.exitCode;
}

async function run(
  shell: Shell,
  options: ShellOptions,
  streams: ShellStreams,
  output: ShellOutput,
): Promise<void> {
  // The command itself reports an unreachable server.
  const reached = shell.reached();
  if (options.command.length > 0) {
    await reached;
    await shell.run(options.command);
    return;
  }
  await Promise.race([reached, delay(FIRST_PROMPT_WAIT_MS, undefined, { ref: false })]);
  shell.printer.line('Welcome to ZooKeeper!');
  // Scripts that drive ZooKeeper's shell through a pipe wait for this line.
  shell.printer.line('JLine support is enabled');
  await runInteractive(shell, streams.input, output);
}

/** The shell replaces its client when an optional login fails. */
async function hasSession(shell: Shell, options: ShellOptions): Promise<boolean> {
  const { client } = shell;
  if (await hasConnected(client, options)) return true;
  return client !== shell.client && (await hasConnected(shell.client, options));
}

/** A read-only server counts only if read-only mode is allowed. */
function hasConnected(
  client: ShellClient,
  { timeoutMs, readOnly, waitForConnection }: ShellOptions,
): Promise<boolean> {
  return new Promise((resolve) => {
    const finish = (isConnected: boolean): void => {
      stopListening();
      clearTimeout(timer);
      resolve(isConnected);
    };
    const timer = setTimeout(() => finish(false), timeoutMs);
    const stopListening = client.onState((state) => {
      const isReadOnly = state === 'CONNECTEDREADONLY' && readOnly && !waitForConnection;
      if (state === 'CONNECTED' || isReadOnly) finish(true);
      // A session that has ended will never connect.
      if (state === 'EXPIRED' || state === 'AUTH_FAILED' || state === 'CLOSED') finish(false);
    });
  });
}
