/**
 * Pauses and partitions the leader while Curator holds a latch on every member, and keeps writes in
 * flight. With ZABRA_NIGHT=1 there are 20 rounds instead of 2.
 */

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { connect } from '@zabra/client';
import { type Operation, unlinearizable } from '../../integration/chaos/history.ts';
import type { TestEnsemble } from '../../integration/process/ensemble.ts';
import { CACHE, ROOT, SHORT_LIVED_JVM } from '../../integration/process/server-process.ts';
import { waitFor } from '../../integration/process/wait-for.ts';
import { stop, three } from './faults.ts';
import { Namespaces } from './namespaces.ts';

const ROUND_COUNT = process.env['ZABRA_NIGHT'] === '1' ? 20 : 2;
const JARS = join(CACHE, 'curator-5.9.0/lib/*');
const SIDS = [1, 2, 3];
const DEADLINE_MS = 60_000;

interface Write extends Operation {
  readonly zxid: bigint;
}

/** What `BusyLatches.java` has printed. */
class Output {
  /** By client, the acknowledged writes in the order of their calls. */
  readonly writes: Write[][] = SIDS.map(() => []);
  /** All other lines, including failed writes and replies out of order. */
  readonly others: string[] = [];

  onLine(line: string): void {
    const [word, client, number, path = '', call, end, code, version, zxid = ''] = line.split(' ');
    const own = this.writes[Number(client) - 1];
    if (word !== 'write' || code !== '0' || own?.length !== Number(number)) {
      this.others.push(line);
      return;
    }
    const times = { callUs: Number(call), returnUs: Number(end) };
    const result = { outcome: 'ok', version: Number(version), zxid: BigInt(zxid) } as const;
    const value = `${client}:${number}`;
    own.push({ path, kind: 'write', value, expected: -1, ...times, ...result });
  }

  /** Waits for more writes through each member, and expects nothing else. */
  async progress(after: string): Promise<void> {
    const wanted = this.writes.map(({ length }) => length + 200);
    const hasWritten = () => this.writes.every(({ length }, at) => length >= (wanted[at] ?? 0));
    await waitFor(`writes after ${after}`, DEADLINE_MS, () => this.others[0] ?? hasWritten());
    assert.deepEqual(this.others.slice(0, 10), [], `after ${after}`);
  }
}

async function disturb(ensemble: TestEnsemble, network: Namespaces, output: Output): Promise<void> {
  await output.progress('the start');
  for (let round = 0; round < ROUND_COUNT; round++) {
    const part = round / (ROUND_COUNT - 1);
    const pauseMs = Math.round(500 + 7500 * part);
    await stop(await ensemble.leader(), pauseMs);
    await output.progress(`a pause of ${pauseMs} ms`);
    const partitionMs = Math.round(500 + 4500 * part);
    network.separate([ensemble.servers.indexOf(await ensemble.leader()) + 1], SIDS);
    await sleep(partitionMs);
    network.heal();
    await output.progress(`a partition of ${partitionMs} ms`);
  }
}

/** Each znode has exactly one version for each acknowledged write, on every member. */
async function assertOnce({ servers }: TestEnsemble, writes: readonly Write[]): Promise<void> {
  const counts = new Map<string, number>();
  for (const { path } of writes) counts.set(path, (counts.get(path) ?? 0) + 1);
  for (const { clientPort } of servers) {
    await using zk = await connect(`127.0.0.1:${clientPort}`);
    await zk.sync('/');
    for (const [path, count] of counts) {
      const { data, stat } = await zk.getData(path);
      const last = writes.find((write) => write.path === path && write.version === count);
      assert.deepEqual([stat.version, Buffer.from(data ?? []).toString()], [count, last?.value]);
    }
  }
}

it('latches on all members survive pauses and partitions of the leader', async (t) => {
  await Namespaces.run(
    () => three('zabra'),
    async (ensemble, network) => {
      await ensemble.start();
      const { directory, connectString } = ensemble;
      const source = join(ROOT, 'test/system/network/BusyLatches.java');
      await promisify(execFile)('javac', ['-d', directory, '-cp', JARS, source]);
      const main = ['-cp', `${directory}:${JARS}`, 'BusyLatches', ...connectString.split(',')];
      const java = spawn('java', [...SHORT_LIVED_JVM, ...main], {
        stdio: ['pipe', 'pipe', 'ignore'],
      });
      t.after(() => java.kill('SIGKILL'));
      const output = new Output();
      createInterface(java.stdout).on('line', (line) => output.onLine(line));
      await disturb(ensemble, network, output);
      java.stdin.end();
      await once(java, 'close');
      const held = SIDS.map((sid) => `held ${sid} true`);
      assert.deepEqual(output.others.sort(), held);
      for (const own of output.writes) {
        const early = own.find(({ zxid }, index) => zxid <= (own[index - 1]?.zxid ?? 0n));
        assert.equal(early, undefined);
      }
      const writes = output.writes.flat();
      await assertOnce(ensemble, writes);
      assert.deepEqual(await unlinearizable(writes.map(({ zxid: _, ...write }) => write)), []);
      const epochCount = new Set(writes.map(({ zxid }) => zxid >> 32n)).size;
      t.diagnostic(`${writes.length} writes in ${epochCount} epochs`);
      assert.ok(epochCount > ROUND_COUNT);
    },
  );
});
