/**
 * Describes this process with the property names that ZooKeeper logs at startup and shows in
 * `envi`, because monitoring tools look for those names. Properties that apply only to Java, such
 * as `java.version`, have the value `<NA>`.
 */

import os from 'node:os';
import process from 'node:process';
import type { PeerConfig } from '../peer/api/peer-config.ts';
import { orElse } from './attempt.ts';
import { dateText } from './calendar.ts';

const NONE = '<NA>';
const MIB = 1024 * 1024;

/** CPU architectures that Java names differently. */
const JAVA_ARCHITECTURES: Readonly<Record<string, string>> = { x64: 'amd64', arm64: 'aarch64' };

/** The environment and the date format. `memoryBytes` is the budget, 0 for none. */
export function processSurroundings(
  memoryBytes: number,
): Pick<PeerConfig, 'environment' | 'dateText'> {
  return { environment: () => environment(memoryBytes), dateText };
}

/** `free` is the memory that this process has allocated but does not use. */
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
    // In a container the user may have no name, and a directory may not exist.
    ['user.name', userName()],
    ['user.home', orElse(NONE, () => os.homedir())],
    ['user.dir', orElse(NONE, () => process.cwd())],
    // ZooKeeper 3.9 uses `os.memory.*`, and 3.10 uses `jvm.memory.*`.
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
