/**
 * Measures a standalone server with millions of znodes of 100 B: how long it takes to start from a
 * snapshot, and how many bytes it writes to disk for each write of 100 B.
 *
 *   npm run bench -- large-tree start [--znodes N (10000000)] [--rounds N (3)]
 *   npm run bench -- large-tree disk [--znodes N (3000000)] [--rounds N (2)]
 *   npm run bench -- large-tree replay [--znodes N (1000000)] [--rounds N (5)]
 *
 * `start` alternates with Apache, whose heap is 600 B for each znode, and at least its default.
 *
 * `replay` measures the time that a million such writes in the log add to a start.
 * Its floor is the time to read and verify that log without applying it.
 *
 * For `disk`, a round lasts from the end of one snapshot to the end of the next. The server is then
 * killed and started again, which shows the time that the replay of its log adds.
 */

import { parseArgs } from 'node:util';
import { type JuteWriter, OpCode } from '@zabra/protocol';
import { FileReader } from '#server/io/disk/file-reader.js';
import { isSegmentName } from '#server/log/file-names.js';
import { RECORD_BYTES_MAX, SegmentReader } from '#server/log/segment-reader.js';
import { TestEnsemble } from '../test/integration/process/ensemble.ts';
import type { ServerProcess } from '../test/integration/process/server-process.ts';
import { median, numberOf } from './figures.ts';
import { APACHE } from './peer.ts';
import { usageOf } from './process-usage.ts';
import { Side } from './side.ts';
import { DATA, directoryOf, pathOf, secondsToStart, writeSnapshot } from './stored-tree.ts';

const { values, positionals } = parseArgs({
  options: { znodes: { type: 'string' }, rounds: { type: 'string' } },
  allowPositionals: true,
});
const MODES = {
  start: { znodes: '1e7', rounds: '3', run: measureStart, extra: [] },
  disk: { znodes: '3e6', rounds: '2', run: countDiskBytes, extra: [] },
  replay: { znodes: '1e6', rounds: '5', run: measureReplay, extra: ['snapCount=100000000'] },
};
const mode = Object.entries(MODES).find(([name]) => name === positionals[0])?.[1];
if (mode === undefined) throw new Error('Expected "start", "disk" or "replay"');
const znodeCount = numberOf('--znodes', values.znodes ?? mode.znodes, 1);
const roundCount = numberOf('--rounds', values.rounds ?? mode.rounds, 1);

const APACHE_ZNODE_BYTES = 600;
const REPLAYED_COUNT = 1_000_000;

let written = 0;
/** Updates znodes throughout the tree. */
const WRITES = {
  name: 'writes',
  payloadBytes: DATA.length,
  shape: {
    opcode: OpCode.setData,
    outstanding: 50,
    writeBody(w: JuteWriter): void {
      written = (written + 7919) % znodeCount;
      w.string(pathOf(written));
      w.bytes(DATA);
      w.int(-1);
    },
  },
};

async function timeStart(server: ServerProcess): Promise<number> {
  const seconds = await secondsToStart(server).finally(() => server.end('SIGKILL'));
  console.log(`start of ${server.kind}: ${seconds.toFixed(2)} s`);
  return seconds;
}

/** Returns the median of the seconds that the server takes to start. */
async function timeStarts(server: ServerProcess): Promise<number> {
  const rounds: number[] = [];
  while (rounds.length < roundCount) rounds.push(await timeStart(server));
  return median(rounds);
}

async function measureStart(server: ServerProcess): Promise<void> {
  const heapMb = Math.max(1000, Math.ceil((znodeCount * APACHE_ZNODE_BYTES) / 2 ** 20));
  const environment = { ZABRA_APACHE_HEAP: `${heapMb}m` };
  await TestEnsemble.run({ kinds: [APACHE], environment }, async ({ servers }) => {
    const [apache] = servers as [ServerProcess];
    writeSnapshot(apache, znodeCount);
    const [ours, theirs]: [number[], number[]] = [[], []];
    while (ours.length < roundCount) {
      ours.push(await timeStart(server));
      theirs.push(await timeStart(apache));
    }
    const [seconds, apacheSeconds] = [median(ours), median(theirs)];
    const rate = `${Math.round(znodeCount / seconds)} znodes a second`;
    const ratio = `${(seconds / apacheSeconds).toFixed(2)} of Apache's time`;
    console.log(`median: ${seconds.toFixed(2)} s, ${rate}, ${ratio}`);
  });
}

function secondsToVerifyLog(directory: string, entriesMin: number): number {
  const startMs = performance.now();
  const files = new FileReader({ log: directory, snap: directory });
  const segment = new SegmentReader(files, RECORD_BYTES_MAX);
  let count = 0;
  for (const name of files.list('log').filter(isSegmentName)) {
    segment.open(name);
    while (segment.next() === 'entry') count++;
  }
  files.close();
  if (count < entriesMin) throw new Error(`The log has ${count} of ${entriesMin} transactions`);
  return (performance.now() - startMs) / 1000;
}

async function measureReplay(server: ServerProcess, ensemble: TestEnsemble): Promise<void> {
  const without = await timeStarts(server);
  await secondsToStart(server);
  const side = await Side.of(ensemble);
  await side.connect(12);
  let count = 0;
  while (count < REPLAYED_COUNT) count += (await side.run(WRITES, 200)).count;
  side.disconnect();
  await server.end('SIGKILL');
  const addedSeconds = (await timeStarts(server)) - without;
  console.log(`${count} transactions add ${addedSeconds.toFixed(2)} s`);
  const floors = Array.from({ length: roundCount }, () =>
    secondsToVerifyLog(directoryOf(server), count),
  );
  const rounds = floors.map((seconds) => seconds.toFixed(2)).join(', ');
  console.log(`reading and verifying alone: ${median(floors).toFixed(2)} s (${rounds})`);
}

async function countDiskBytes(server: ServerProcess, ensemble: TestEnsemble): Promise<void> {
  console.log(`start without a log: ${(await secondsToStart(server)).toFixed(1)} s`);
  const side = await Side.of(ensemble);
  await side.connect(12);
  const snapshotCount = (): number => server.log().split('Wrote a snapshot').length;
  let writeCount = 0;
  // The first round is not counted: it has no snapshot at its start.
  for (let round = 0; round <= roundCount; round++) {
    const [snapshots, { writtenBytes }] = [snapshotCount(), usageOf([server.pid])];
    for (writeCount = 0; snapshotCount() === snapshots;) {
      writeCount += (await side.run(WRITES, 500)).count;
    }
    const each = Math.round((usageOf([server.pid]).writtenBytes - writtenBytes) / writeCount);
    if (round > 0) console.log(`${writeCount} writes, ${each} B each (target: at most 700)`);
  }
  let replayed = 0;
  while (replayed < writeCount / 2) replayed += (await side.run(WRITES, 500)).count;
  side.disconnect();
  await server.end('SIGKILL');
  const seconds = await secondsToStart(server);
  console.log(`start ${replayed} writes after a snapshot: ${seconds.toFixed(1)} s`);
}

await TestEnsemble.run({ kinds: ['zabra'], extra: mode.extra }, async (ensemble) => {
  const [server] = ensemble.servers as [ServerProcess];
  writeSnapshot(server, znodeCount);
  await mode.run(server, ensemble);
});
