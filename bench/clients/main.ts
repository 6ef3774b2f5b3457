/**
 * Compares our client, the Java client, kazoo and node-zookeeper-client on one Zabra server. They
 * run in alternation, and the table shows medians.
 *
 *   npm run bench -- clients     --rounds N (5)  --seconds S (3)
 */

import { parseArgs } from 'node:util';
import { median, numberOf } from '../figures.ts';
import { CLIENTS, type Figures, withClients } from './programs.ts';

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

await withClients(async (run) => {
  console.log('| load | client | operations /s | p50 ms | p99 ms | processor µs each |');
  console.log('| --- | --- | --- | --- | --- | --- |');
  for (const shape of SHAPES) {
    const figures = new Map(CLIENTS.map((client) => [client, [] as Figures[]]));
    for (let round = 0; round < rounds; round++) {
      for (const [client, rows] of figures) rows.push(run(client, shape, seconds));
    }
    for (const [client, rows] of figures) {
      const shown = (['perSecond', 'p50Ms', 'p99Ms', 'processorUs'] as const).map((column) => {
        return median(rows.map((row) => row[column])).toFixed(column === 'perSecond' ? 0 : 2);
      });
      console.log(`| ${[shape.name, client, ...shown].join(' | ')} |`);
    }
  }
});
