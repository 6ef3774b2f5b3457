/**
 * The differential test: for operations generated from a seed, clients must see the same from Zabra
 * as from a real Apache ZooKeeper server. `ZABRA_DIFF_SEED` repeats a run, `ZABRA_DIFF_COUNT` sets
 * the number of operations against 3.9.5 (other runs scale with it), and `ZABRA_DIFF_VERSION`
 * selects one server. `docs/internals/compatibility.md` lists the exceptions.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import type { ApachePeer } from '../differential/apache-peer.ts';
import { runCampaign } from '../differential/campaign.ts';
import { renderFailure } from '../differential/report.ts';
import { apachePair } from '../differential/server-pair.ts';
import { oneIn } from '../process/sampled.ts';
import { ROOT } from '../process/server-process.ts';

const COUNT_DEFAULT = 20_000;
/** A server, with the divisor for its number of operations. */
type Peer = readonly [ApachePeer, number];
const PEERS: readonly Peer[] = [
  ['3.9.5', 1],
  ...oneIn<Peer>(4, [
    ['3.10.0', 4],
    ['3.9.5-follower', 4],
    ['3.9.5-plain', 8],
    ['3.8.0', 8],
  ]),
];
/** The number of commit id digits used as the seed; few enough to fit a double exactly. */
const SEED_DIGITS = 12;

describe('clients see the same from Apache ZooKeeper and Zabra', { concurrency: 1 }, () => {
  const seed = seedOf(process.env['ZABRA_DIFF_SEED']);
  const count = Number(process.env['ZABRA_DIFF_COUNT'] ?? COUNT_DEFAULT);
  const only = process.env['ZABRA_DIFF_VERSION'];
  for (const [peer, share] of PEERS) {
    if (only !== undefined && only !== peer) continue;
    it(`compared with ${peer}`, async (t) => {
      const wanted = Math.ceil(count / share);
      const { operations, coverage, failure } = await runCampaign(apachePair(peer), seed, wanted);
      t.diagnostic(`differential: seed ${seed}, ${operations} operations against ${peer}`);
      if (failure !== null) assert.fail(renderFailure(failure));
      assert.ok(operations >= wanted);
      // Coverage is checked only for 3.9.5, because the other programs exclude more inputs.
      if (peer === '3.9.5' && wanted >= COUNT_DEFAULT) assert.deepEqual(coverage.missing(), []);
    });
  }
});

/** Defaults to a seed from the commit id, or to 1 outside git, as in an unpacked archive. */
function seedOf(given: string | undefined): number {
  if (given !== undefined) return Number(given);
  if (!existsSync(join(ROOT, '.git'))) return 1;
  const id = execFileSync('git', ['rev-parse', 'HEAD'], { cwd: ROOT, encoding: 'utf8' });
  return Number.parseInt(id.slice(0, SEED_DIGITS), 16);
}
