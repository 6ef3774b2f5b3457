/** Tests the misspelled zoo.cfg keys that are accepted as aliases of the correct keys. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { load, notes, STANDALONE, useDirectory } from './zoo-cfg.test-kit.ts';

useDirectory();

it('loadSettings reads the misspelled purge interval key of the tutorial, and reports it', () => {
  const lines = [...STANDALONE, 'autopurge.purgeInteval=12'];
  assert.equal(load({ lines }).peer.autopurgeIntervalMs, 12 * 3_600_000);
  assert.match(notes({ lines }), /"autopurge\.purgeInteval" as "autopurge\.purgeInt/);
  const both = [...lines, 'autopurge.purgeInterval=1'];
  assert.equal(load({ lines: both }).peer.autopurgeIntervalMs, 3_600_000);
});
