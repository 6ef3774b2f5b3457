/**
 * Detects whether a server is using the data directories:
 * - A Zabra server is detected by the lock that it holds.
 * - An Apache server is detected by the PID file of zkServer.sh or, on Linux, by the arguments and
 *   open files of its process.
 *
 * The server's version and mode come from the four-letter word `srvr`, which is always enabled.
 */

import fs from 'node:fs';
import path from 'node:path';
import { formatHostPort, type HostPort } from '@zabra/protocol';
import { orElse } from '../../config/attempt.ts';
import type { DataDirectories } from '../../config/data-directories.ts';
import {
  commandLineOf,
  PID_FILE,
  serverArguments,
  serverOfPidFile,
} from '../../host/server-processes.ts';
import { lockHolder } from '../../io/lock/directory-lock.ts';
import { localHost } from '../../io/net/listening.ts';
import { askWord, parseSrvr } from '../../remote/four-letter-word.ts';

interface RunningServer {
  /** 0 when it is not known. */
  readonly pid: number;
  /** Empty when it cannot be read. */
  readonly commandLine: readonly string[];
}

const ASK_MS_MAX = 2000;

/** Returns null if no server is found. */
export async function findRunningServer(
  configFile: string,
  directories: DataDirectories,
): Promise<RunningServer | null> {
  for (const directory of new Set([directories.log, directories.snap])) {
    if (!fs.existsSync(directory)) continue;
    const holder = await lockHolder(directory);
    if (holder !== null) return serverOf(Number(holder) || 0);
  }
  const dataDir = path.dirname(directories.snap);
  const pidFile = path.join(dataDir, PID_FILE);
  const pid = processAtWork(configFile, directories) ?? serverOfPidFile(pidFile, dataDir);
  return pid === null ? null : serverOf(pid);
}

/** A server's reply to `srvr`; the fields are null if there is no reply. */
interface ServerWord {
  readonly version: string | null;
  readonly mode: string | null;
}

/** Queries the server at this local address, and also returns the address used. */
export async function askServer({ host, port }: HostPort): Promise<[ServerWord, where: string]> {
  const at = { host: localHost(host), port };
  const answer = port > 0 ? await askWord(at.host, port, 'srvr', ASK_MS_MAX).catch(() => '') : '';
  const { version, mode } = parseSrvr(answer);
  return [{ version, mode }, formatHostPort(at)];
}

function serverOf(pid: number): RunningServer {
  return { pid, commandLine: pid === 0 ? [] : commandLineOf(pid) };
}

function processAtWork(configFile: string, { log, snap }: DataDirectories): number | null {
  for (const entry of namesIn('/proc')) {
    const pid = Number(entry);
    if (!(pid > 0) || pid === process.pid) continue;
    const line = commandLineOf(pid);
    if (serverArguments(line)?.includes(configFile) === true) return pid;
    const open = `/proc/${entry}/fd`;
    for (const fd of namesIn(open)) {
      const directory = path.dirname(orElse('', () => fs.readlinkSync(path.join(open, fd))));
      if (directory === log || directory === snap) return pid;
    }
  }
  return null;
}

function namesIn(directory: string): readonly string[] {
  return orElse([], () => fs.readdirSync(directory));
}
