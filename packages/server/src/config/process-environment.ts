/**
 * What the process runs in, under the names by which ZooKeeper shows it at the head of its log and
 * in `envi`, since monitoring looks for them. There is no Java here: its names have the value that
 * ZooKeeper itself gives where there is none. What has a counterpart has that of this process.
 */

import os from 'node:os';
import process from 'node:process';
import type { PeerConfig } from '../peer/api/peer-config.ts';
import { orElse } from './attempt.ts';
import { dateText } from './calendar.ts';

const NONE = '<NA>';
const MIB = 1024 * 1024;

/** Processors whose names Java has its own for. */
const JAVA_ARCHITECTURES: Readonly<Record<string, string>> = { x64: 'amd64', arm64: 'aarch64' };

/** The environment, and how dates are written here. `memoryBytes` is the budget, 0 for none. */
export function processSurroundings(
  memoryBytes: number,
): Pick<PeerConfig, 'environment' | 'dateText'> {
  return { environment: () => environment(memoryBytes), dateText };
}

/** Of the memory that this process holds `free` is what it does not use. */
function environment(memoryBytes: number): ReturnType<PeerConfig['environment']> {
  const { rss, heapTotal, heapUsed } = process.memoryUsage();
  const memory = [
    ['free', megabytes(heapTotal - heapUsed)],
    ['max', megabytes(memoryBytes === 0 ? os.totalmem() : memoryBytes)],
    ['total', megabytes(rss)],
  ] as const;
  return [
    ['host.name', os.hostname()],
    ['node.version', process.version],
    ['java.version', NONE],
    ['java.vendor', NONE],
    ['java.home', NONE],
    ['java.class.path', NONE],
    ['java.library.path', NONE],
    ['java.io.tmpdir', os.tmpdir()],
    ['java.compiler', NONE],
    ['os.name', os.type()],
    ['os.arch', JAVA_ARCHITECTURES[process.arch] ?? process.arch],
    ['os.version', os.release()],
    // The user of a container may be a number alone, and a directory may be gone.
    ['user.name', userName()],
    ['user.home', orElse(NONE, () => os.homedir())],
    ['user.dir', orElse(NONE, () => process.cwd())],
    // The first are the names of ZooKeeper 3.9, the others those of 3.10.
    ...memory.map(([name, value]) => [`os.memory.${name}`, value] as const),
    ...memory.map(([name, value]) => [`jvm.memory.${name}`, value] as const),
  ];
}

export function userName(): string {
  return orElse(NONE, () => os.userInfo().username);
}

function megabytes(bytes: number): string {
  return `${Math.floor(bytes / MIB)}MB`;
}
