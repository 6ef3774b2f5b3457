/**
 * Which process is a ZooKeeper server, ours or Apache's, and with which data. A process id in a
 * file outlives the process: after a reboot it is somebody else's, and nobody may take that for a
 * server, let alone end it.
 */

import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { orElse } from '../config/attempt.ts';
import { readConfiguration } from '../config/configuration.ts';
import { isJvmFlag } from '../config/jvm-flags.ts';

/** How a server is started: the class of Apache's, the command of ours. */
const APACHE_CLASS = /^(?:.*\.)?(?:QuorumPeerMain|ZooKeeperServerMain)$/;
const OUR_PROGRAM = /(?:^|\/)zabra(?:\.js)?$/;
/** In the data directory, where zkServer.sh writes it. */
export const PID_FILE = 'zookeeper_server.pid';

/** The words that a process was started with; empty when there is none, or it cannot be seen. */
export function commandLineOf(pid: number): readonly string[] {
  try {
    return fs.readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0').slice(0, -1);
  } catch {
    if (fs.existsSync('/proc/self/cmdline')) return [];
  }
  const { status, stdout } = spawnSync('ps', ['-ww', '-o', 'command=', '-p', String(pid)], {
    encoding: 'utf8',
  });
  return status === 0 ? stdout.trim().split(/\s+/) : [];
}

/** What the server was given: a zoo.cfg, or port and directory; null for any other program. */
export function serverArguments(commandLine: readonly string[]): readonly string[] | null {
  const [command, ...ours] = wordsBehind(commandLine, OUR_PROGRAM);
  const words = command === 'server' ? ours : wordsBehind(commandLine, APACHE_CLASS);
  const args = words.filter((word) => !isJvmFlag(word));
  return args.length === 0 ? null : args;
}

function wordsBehind(words: readonly string[], program: RegExp): readonly string[] {
  const at = words.findIndex((word) => program.test(word));
  return at < 0 ? [] : words.slice(at + 1);
}

/** The server with that data directory whose process id stands in the file; null when none runs. */
export function serverOfPidFile(file: string, dataDir: string): number | null {
  if (!fs.existsSync(file)) return null;
  const pid = Number(fs.readFileSync(file, 'latin1').trim());
  if (!Number.isSafeInteger(pid) || pid <= 0) return null;
  const words = serverArguments(commandLineOf(pid));
  if (words === null) return null;
  const other = dataDirOf(pid, words);
  return other === null || realPath(other) === realPath(dataDir) ? pid : null;
}

/** Null when it cannot be told, as where its zoo.cfg is gone. */
function dataDirOf(pid: number, words: readonly string[]): string | null {
  return orElse(null, () => {
    const from = fs.readlinkSync(`/proc/${pid}/cwd`);
    const [first = '', ...rest] = words;
    const place = rest.length === 0 ? path.resolve(from, first) : first;
    const dataDir = readConfiguration([place, ...rest], {}).values.get('dataDir');
    return dataDir === '' ? null : path.resolve(from, dataDir);
  });
}

function realPath(place: string): string {
  return fs.existsSync(place) ? fs.realpathSync(place) : path.resolve(place);
}
