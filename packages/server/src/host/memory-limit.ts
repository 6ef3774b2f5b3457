/**
 * Determines the memory limit of this process. The code reads the limits of the process's cgroup
 * (v1 or v2) and of all its ancestors, and uses the smallest. If no cgroup has a limit, the result
 * is the machine's memory.
 *
 * In some containers, the cgroup path that the kernel reports does not exist under the cgroup
 * mount. In that case, the root of the mount is the container's own cgroup, and its ancestors are
 * not visible. cgroup v1 reports their limit in `memory.stat`; v2 does not report it.
 */

import os from 'node:os';
import path from 'node:path';
import { refusal } from '../config/config-error.ts';
import { heapFlag, splitFlags } from '../config/jvm-flags.ts';
import { groupDirectories, textOf } from './control-groups.ts';

const INHERITED_LIMIT = /^hierarchical_memory_limit (\d+)$/m;

/** The files with the limit at which the kernel kills a process, in cgroup v2 and v1. */
export const HARD_LIMIT_FILES: readonly string[] = ['memory.max', 'memory.limit_in_bytes'];

/** `root` is where the file systems of the kernel are mounted. */
export function memoryLimitBytes(root = '/'): number {
  return tightestGroup([...HARD_LIMIT_FILES, 'memory.high'], root)?.limitBytes ?? os.totalmem();
}

export interface MemoryGroup {
  readonly directory: string;
  readonly limitBytes: number;
}

/** The cgroup with the lowest limit in these files; null if none is below the machine's memory. */
export function tightestGroup(files: readonly string[], root = '/'): MemoryGroup | null {
  let tightest: MemoryGroup | null = null;
  for (const directory of groupDirectories('memory', root)) {
    const inherited = INHERITED_LIMIT.exec(textOf(path.join(directory, 'memory.stat')))?.[1] ?? '';
    for (const text of [...files.map((file) => textOf(path.join(directory, file))), inherited]) {
      // Unlimited is `max`, or a huge number in v1.
      const limitBytes = Number.parseInt(text, 10);
      if (limitBytes < (tightest?.limitBytes ?? os.totalmem()))
        tightest = { directory, limitBytes };
    }
  }
  return tightest;
}

/** The heap's maximum share of the limit. The rest is for code, sockets and kernel buffers. */
const SHARE_MAX = 0.75;
const MIB = 1024 * 1024;

export interface Heap {
  /** In the format of -Xmx. */
  readonly text: string;
  readonly bytes: number;
  /** Null if there is no warning. */
  readonly warning: string | null;
}

export function heapBytes(text: string): number {
  const power = ['', 'k', 'm', 'g'].indexOf(text.replace(/[0-9]/g, '').toLowerCase());
  return Number.parseInt(text, 10) * 1024 ** power;
}

/**
 * Checks a heap size against the container's limit before anything is written, because a server
 * with too large a budget would be killed while running. A default size is reduced to fit. An
 * explicit size that does not fit is a ConfigError.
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

/** Variables with server flags, in the order in which they apply; `-Xmx` sets the budget. */
const FLAG_VARIABLES = ['SERVER_JVMFLAGS', 'JVMFLAGS', 'KAFKA_HEAP_OPTS'] as const;
const HEAP_VARIABLE = 'ZK_SERVER_HEAP';

/** Throws a ConfigError if the variables request a budget above the limit. */
export function checkHeapVariables(
  environment: Readonly<Record<string, string | undefined>>,
  limitBytes: number,
): void {
  for (const name of FLAG_VARIABLES) {
    const flag = splitFlags(environment[name]).findLast((word) => word.startsWith('-Xmx'));
    if (flag === undefined) continue;
    const text = flag.slice('-Xmx'.length);
    if (!/^[0-9]{1,12}[kmg]?$/i.test(text)) {
      throw refusal(`Cannot read "${flag}" of ${name}: expected bytes, like 512m or 2g`);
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
