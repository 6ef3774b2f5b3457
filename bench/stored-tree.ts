/** Writes the snapshot of a tree with many znodes of 100 B, and times a server's start. */

import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { adler32, JuteWriter, ZXID_NONE } from '@zabra/protocol';
import { snapshotName } from '#server/log/file-names.js';
import { writeSeal, writeSnapshotHeader } from '#server/log/snapshot-format.js';
import type { ServerProcess } from '../test/integration/process/server-process.ts';

export const DATA = new Uint8Array(100).fill(0x78);
const CHILD_COUNT = 1000;
const START_MS = 600_000;

const parentOf = (n: number): string => `/parent-${Math.floor(n / CHILD_COUNT)}`;
export const pathOf = (n: number): string => `${parentOf(n)}/child-${n % CHILD_COUNT}`;

export const directoryOf = ({ configFile }: ServerProcess): string =>
  join(dirname(configFile), 'data/version-2');

/** Gives a new server its data. Returns the name of the file. */
export function writeSnapshot(server: ServerProcess, znodeCount: number): string {
  const file = join(directoryOf(server), snapshotName(1));
  fs.mkdirSync(dirname(file));
  const fd = fs.openSync(file, 'w');
  const w = new JuteWriter();
  let sum = 1;
  const flush = (): void => {
    sum = adler32(w.buffer, 0, w.position, sum);
    fs.writeFileSync(fd, w.buffer.subarray(0, w.position));
    w.reset();
  };
  const add = (path: string): void => {
    w.string(path);
    w.bytes(DATA);
    // The open ACL, czxid, mzxid, ctime, mtime, three versions, the owner and pzxid.
    for (const number of [-1, 1, 1, 1, 1]) w.number(number);
    for (const version of [0, 0, 0]) w.int(version);
    for (const number of [0, 1]) w.number(number);
  };
  writeSnapshotHeader(w, ZXID_NONE);
  for (const sessionsOrAcls of [0, 0]) w.int(sessionsOrAcls);
  for (const path of ['', '/zookeeper', '/zookeeper/config', '/zookeeper/quota']) add(path);
  for (let n = 0; n < znodeCount; n++) {
    if (n % CHILD_COUNT === 0) {
      flush();
      add(parentOf(n));
    }
    add(pathOf(n));
  }
  w.string('/');
  flush();
  writeSeal(w, sum);
  flush();
  fs.fsyncSync(fd);
  fs.closeSync(fd);
  return file;
}

export async function secondsToStart(server: ServerProcess): Promise<number> {
  const startMs = performance.now();
  server.start();
  await server.waitUntilServing(START_MS);
  return (performance.now() - startMs) / 1000;
}
