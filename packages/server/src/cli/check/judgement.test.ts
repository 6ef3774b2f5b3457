/** Tests the grades and messages for measured latencies. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { judgeDelays, judgeDisk, judgeTrips } from './judgement.ts';

const waits = (p99: number) => ({ count: 100, median: p99 / 2, p99, max: 2 * p99 });

const ROWS = [
  [
    'a fast disk',
    judgeDisk('/d', waits(2)),
    'good',
    /^The disk is fast enough for a server\n.* 99th percentile 2\.0 ms/,
  ],
  ['a slow disk', judgeDisk('/d', waits(30)), 'slow', /^Writes will wait .*dataLogDir/],
  ['a disk that is none', judgeDisk('/d', waits(400)), 'bad', /too slow for a server/],
  [
    'a neighbour',
    judgeTrips('zk1', waits(0.3), waits(2)),
    'good',
    /^Latency to zk1 is low\n  round trips:/,
  ],
  ['another site', judgeTrips('zk1', waits(160), waits(180)), 'slow', /is high/],
  ['the moon', judgeTrips('zk1', waits(2600), waits(5200)), 'bad', /would time out/],
  ['a free processor', judgeDelays(1), 'good', /has spare capacity/],
  ['a busy processor', judgeDelays(50), 'slow', /respond late/],
  ['no processor', judgeDelays(900), 'bad', /sessions may expire/],
] as const;

for (const [name, { grade, text }, wanted, pattern] of ROWS) {
  it(`${name} is ${wanted}`, () => {
    assert.equal(grade, wanted);
    assert.match(text, pattern);
  });
}
