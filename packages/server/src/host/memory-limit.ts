/**
 * How much memory this process may have: the smallest limit of its control group and those around
 * it, of either version, or the memory of the machine. What the kernel shows of groups depends on
 * how a container was made: the group that it names may not be in view, and then the top of what is
 * mounted is the container's.
 */

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { orElse } from '../config/attempt.ts';
import { refusal } from '../config/config-error.ts';
import { heapFlag, splitFlags } from '../config/jvm-flags.ts';

const MOUNT = 'sys/fs/cgroup';

/** `root` is where the file systems of the kernel are mounted. */
export function memoryLimitBytes(root = '/'): number {
  const limits = [os.totalmem()];
  for (const line of textOf(path.join(root, 'proc/self/cgroup')).split('\n')) {
    const [, controllers, group] = /^\d+:([^:]*):(.*)$/.exec(line) ?? [];
    if (controllers === undefined || group === undefined) continue;
    if (controllers === '') {
      // Version 2 has one hierarchy; beside version 1 it is mounted below, without this controller.
      limits.push(...limitsAt(path.join(root, MOUNT), group, ['memory.max', 'memory.high']));
    } else if (controllers.split(',').includes('memory')) {
      limits.push(...limitsAt(path.join(root, MOUNT, 'memory'), group, ['memory.limit_in_bytes']));
    }
  }
  return Math.min(...limits);
}

/** Of a group and all around it. No limit is `max`, or in version 1 more than there can be. */
function limitsAt(mount: string, group: string, names: readonly string[]): readonly number[] {
  const directories = [mount];
  for (const name of group.split('/').filter((part) => part !== '' && part !== '..')) {
    directories.push(path.join(directories.at(-1) ?? mount, name));
  }
  return directories.flatMap((directory) => {
    return names.flatMap((name) => {
      const text = textOf(path.join(directory, name)).trim();
      return /^\d+$/.test(text) ? [Number(text)] : [];
    });
  });
}

/** Empty for a file that is not there or not ours to read. */
function textOf(file: string): string {
  return orElse('', () => fs.readFileSync(file, 'utf8'));
}

/** What a server needs beside its data: code, sockets, buffers of the kernel. */
const SHARE_MAX = 0.75;
const MIB = 1024 * 1024;

export interface Heap {
  /** As -Xmx takes it. */
  readonly text: string;
  readonly bytes: number;
  /** Null when there is nothing to say. */
  readonly warning: string | null;
}

export function heapBytes(text: string): number {
  const power = ['', 'k', 'm', 'g'].indexOf(text.replace(/[0-9]/g, '').toLowerCase());
  return Number.parseInt(text, 10) * 1024 ** power;
}

/**
 * The memory that a server is given, against what its container may have: a server that is promised
 * more than there is ends in the middle of its work, so that is refused before anything is written.
 * A heap that nobody asked for is made to fit; one that was and does not is a ConfigError.
 */
export function fitHeap(text: string, isGiven: boolean, limitBytes: number, name: string): Heap {
  const bytes = heapBytes(text);
  const most = limitBytes * SHARE_MAX;
  const limit = `${Math.floor(limitBytes / MIB)}M`;
  if (!isGiven && bytes > most) {
    const fitting = Math.max(1, Math.floor(most / MIB));
    return { text: `${fitting}M`, bytes: fitting * MIB, warning: null };
  }
  if (bytes > limitBytes) refuse(`${name}=${text}`, '', limitBytes);
  const warning =
    bytes > most ? `${name}=${text} is above 3/4 of the memory limit, which is ${limit}` : null;
  return { text, bytes, warning };
}

/** Variables with flags of the server, in the order of their effect; `-Xmx` becomes its budget. */
const FLAG_VARIABLES = ['SERVER_JVMFLAGS', 'JVMFLAGS', 'KAFKA_HEAP_OPTS'] as const;
const HEAP_VARIABLE = 'ZK_SERVER_HEAP';

/** A ConfigError when the budget that the variables of a server ask for is above the limit. */
export function checkHeapVariables(
  environment: Readonly<Record<string, string | undefined>>,
  limitBytes: number,
): void {
  for (const name of FLAG_VARIABLES) {
    const flag = splitFlags(environment[name]).findLast((word) => word.startsWith('-Xmx'));
    if (flag === undefined) continue;
    const text = flag.slice('-Xmx'.length);
    if (!/^[0-9]{1,12}[kmg]?$/i.test(text)) {
      throw refusal(`Cannot read "${flag}" of ${name}: wanted bytes, like 512m or 2g`);
    }
    if (heapBytes(text) > limitBytes) refuse(flag, ` of ${name}`, limitBytes);
  }
  const heap = environment[HEAP_VARIABLE] ?? '';
  const [flag = '-Xmx0'] = heapFlag(heap);
  if (heapBytes(flag.slice('-Xmx'.length)) > limitBytes) {
    refuse(`${HEAP_VARIABLE}=${heap}`, '', limitBytes);
  }
}

function refuse(what: string, where: string, limitBytes: number): never {
  const limit = `${Math.floor(limitBytes / MIB)}M`;
  throw refusal(`Cannot use "${what}"${where}: the memory limit is ${limit}`);
}
