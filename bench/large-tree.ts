/**
 * Measures a standalone server with millions of znodes of 100 B: how long it takes to start from a
 * snapshot, beside release 0.2.0, and how many bytes it writes to disk for each write of 100 B.
 *
 *   npm run bench:large-tree -- start [--znodes N (10000000)] [--rounds N (3)]
 *   npm run bench:large-tree -- disk [--znodes N (3000000)] [--rounds N (2)]
 *
 * For `disk`, a round lasts from the end of one snapshot to the end of the next. The server is then
 * killed and started again, which shows the time that the replay of its log adds.
 */

import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { adler32, JuteWriter, OpCode, ZXID_NONE } from '@zabra/protocol';
import { snapshotName } from '#server/log/file-names.js';
import { writeSeal, writeSnapshotHeader } from '#server/log/snapshot-format.js';
import { TestEnsemble } from '../test/integration/process/ensemble.ts';
import { ServerProcess } from '../test/integration/process/server-process.ts';
import { median, numberOf } from './figures.ts';
import { usageOf } from './process-usage.ts';
import { Side } from './side.ts';

const { values, positionals } = parseArgs({
  options: { znodes: { type: 'string' }, rounds: { type: 'string' } },
  allowPositionals: true,
});
const isDisk = positionals[0] === 'disk';
if (!isDisk && positionals[0] !== 'start') throw new Error('Expected "start" or "disk"');
const znodeCount = numberOf('--znodes', values.znodes ?? (isDisk ? '3e6' : '1e7'), 1);
const roundCount = numberOf('--rounds', values.rounds ?? (isDisk ? '2' : '3'), 1);

const DATA = new Uint8Array(100).fill(0x78);
const CHILD_COUNT = 1000;
const START_MS = 600_000;
const parentOf = (n: number): string => `/parent-${Math.floor(n / CHILD_COUNT)}`;
const pathOf = (n: number): string => `${parentOf(n)}/child-${n % CHILD_COUNT}`;

function writeSnapshot(directory: string): void {
  fs.mkdirSync(directory);
  const fd = fs.openSync(join(directory, snapshotName(1)), 'w');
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
}

async function secondsToStart(server: ServerProcess): Promise<number> {
  const startMs = performance.now();
  server.start();
  await server.waitUntilServing(START_MS);
  return (performance.now() - startMs) / 1000;
}

async function compareStarts(ours: ServerProcess): Promise<void> {
  const older = new ServerProcess('zabra-0.2.0', ours.configFile, ours.logFile, ours.clientPort);
  // Starting the older release builds it.
  older.start();
  await older.end('SIGKILL');
  const ratios: number[] = [];
  while (ratios.length < roundCount) {
    const seconds: number[] = [];
    for (const server of [ours, older]) {
      seconds.push(await secondsToStart(server).finally(() => server.end('SIGKILL')));
    }
    const [now = 0, before = 0] = seconds;
    ratios.push(now / before);
    console.log(`start: ${now.toFixed(1)} s; release 0.2.0: ${before.toFixed(1)} s`);
  }
  console.log(`median ratio: ${median(ratios).toFixed(2)} (target: at most 0.5)`);
}

async function countDiskBytes(ensemble: TestEnsemble, server: ServerProcess): Promise<void> {
  console.log(`start without a log: ${(await secondsToStart(server)).toFixed(1)} s`);
  const side = await Side.of(ensemble);
  await side.connect(12);
  let next = 0;
  const writeBody = (w: JuteWriter): void => {
    next = (next + 7919) % znodeCount;
    w.string(pathOf(next));
    w.bytes(DATA);
    w.int(-1);
  };
  const shape = { opcode: OpCode.setData, writeBody, outstanding: 50 };
  const load = { name: 'writes', payloadBytes: DATA.length, shape };
  const snapshotCount = (): number => server.log().split('Wrote a snapshot').length;
  let writeCount = 0;
  // The first round is not counted: it has no snapshot at its start.
  for (let round = 0; round <= roundCount; round++) {
    const [snapshots, { writtenBytes }] = [snapshotCount(), usageOf([server.pid])];
    for (writeCount = 0; snapshotCount() === snapshots; ) {
      writeCount += (await side.run(load, 500)).count;
    }
    const each = Math.round((usageOf([server.pid]).writtenBytes - writtenBytes) / writeCount);
    if (round > 0) console.log(`${writeCount} writes, ${each} B each (target: at most 700)`);
  }
  let replayed = 0;
  while (replayed < writeCount / 2) replayed += (await side.run(load, 500)).count;
  side.disconnect();
  await server.end('SIGKILL');
  const seconds = await secondsToStart(server);
  console.log(`start ${replayed} writes after a snapshot: ${seconds.toFixed(1)} s`);
}

await TestEnsemble.run({ kinds: ['zabra'] }, async (ensemble) => {
  const [server] = ensemble.servers as [ServerProcess];
  writeSnapshot(join(dirname(server.configFile), 'data/version-2'));
  await (isDisk ? countDiskBytes(ensemble, server) : compareStarts(server));
});
