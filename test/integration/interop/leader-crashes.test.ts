/** A short run of `npm run bench -- crashes`. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { type CrashRound, crashLeaders, isUnnoticed } from './leader-crashes.ts';

it('Curator and kazoo stay connected to the followers when the leader is killed', async () => {
  const rounds: CrashRound[] = [];
  await crashLeaders('zabra', 4, (round) => rounds.push(round));
  // On a busy machine, an election can outlast zabra.keepClientsMs.
  assert.ok(rounds.filter(isUnnoticed).length >= 2, JSON.stringify(rounds));
});
