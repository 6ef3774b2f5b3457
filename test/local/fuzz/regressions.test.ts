/**
 * Runs each file in `regressions`, an input that once crashed or hung a server, against a new
 * server of its kind.
 */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../integration/process/server-process.ts';
import { parseRegression } from './input.ts';
import { failureOf } from './lane.ts';
import { serverKind } from './servers.ts';

const FOLDER = join(ROOT, 'test/local/fuzz/regressions');

describe('inputs that once crashed or hung a server', () => {
  const names = readdirSync(FOLDER).filter((name) => name.endsWith('.json'));
  assert.ok(names.length > 0);
  for (const name of names.sort()) {
    const text = readFileSync(join(FOLDER, name), 'utf8');
    const { server, fault, times, batches } = parseRegression(text);
    it(`are now harmless: ${fault}`, () => {
      const all = Array.from({ length: times }, () => batches).flat();
      assert.equal(failureOf(serverKind(server), all), null);
    });
  }
});
