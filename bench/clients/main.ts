/**
 * Compares our client, the Java client, kazoo and node-zookeeper-client on one Zabra server. They
 * run in alternation, and the table shows medians.
 *
 *   npm run bench -- clients     --rounds N (5)  --seconds S (3)
 */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { connect } from '@zabra/client';
import { TestEnsemble } from '../../test/integration/process/ensemble.ts';
import { CACHE, ROOT } from '../../test/integration/process/server-process.ts';
import { median, numberOf } from '../figures.ts';

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, seconds: { type: 'string', default: '3' } },
});
const rounds = numberOf('--rounds', values.rounds, 1);
const seconds = numberOf('--seconds', values.seconds, 0.1);

const SHAPES = [
  { name: 'reads, one at a time', operation: 'get', outstanding: 1 },
  { name: 'reads, 50 in flight', operation: 'get', outstanding: 50 },
  { name: 'writes, one at a time', operation: 'set', outstanding: 1 },
  { name: 'writes, 50 in flight', operation: 'set', outstanding: 50 },
] as const;

const classes = mkdtempSync(join(tmpdir(), 'zabra-clients-'));
const jars = join(CACHE, 'apache-3.9.5/lib/*');
const source = join(ROOT, 'bench/clients/JavaLoad.java');
execFileSync('javac', ['-d', classes, '-cp', jars, source]);

const node = [process.execPath, join(import.meta.dirname, 'node.js')];
const CLIENTS: ReadonlyMap<string, readonly string[]> = new Map([
  ['@zabra/client', [...node, 'zabra']],
  ["Java's", ['java', '-cp', `${classes}:${jars}`, 'JavaLoad']],
  ['kazoo', ['python3', join(ROOT, 'bench/clients/kazoo_load.py')]],
  ['node-zookeeper-client', [...node, join(CACHE, 'node-client-1.1.3')]],
]);
const env = { ...process.env, PYTHONPATH: join(CACHE, 'kazoo-2.10.0') };

await TestEnsemble.run({ kinds: ['zabra'] }, async (ensemble) => {
  await ensemble.start();
  const zk = await connect(ensemble.connectString);
  await zk.create('/bench', Buffer.alloc(1024, 'x'));
  await zk.close();
  console.log('| load | client | operations /s | p50 ms | p99 ms | processor µs each |');
  console.log('| --- | --- | --- | --- | --- | --- |');
  for (const { name, operation, outstanding } of SHAPES) {
    const figures = new Map([...CLIENTS.keys()].map((client) => [client, [] as number[][]]));
    for (let round = 0; round < rounds; round++) {
      for (const [client, [command = '', ...first]] of CLIENTS) {
        const load = [ensemble.connectString, operation, String(outstanding), String(seconds)];
        const line = execFileSync(command, [...first, ...load], { env, encoding: 'utf8' });
        figures.get(client)?.push(line.trim().split(' ').map(Number));
      }
    }
    for (const [client, rows] of figures) {
      const [rate = 0, ...rest] = [0, 1, 2, 3].map((column) => {
        return median(rows.map((row) => row[column] ?? Number.NaN));
      });
      const shown = [rate.toFixed(0), ...rest.map((figure) => figure.toFixed(2))];
      console.log(`| ${[name, client, ...shown].join(' | ')} |`);
    }
  }
});
rmSync(classes, { recursive: true, force: true });
