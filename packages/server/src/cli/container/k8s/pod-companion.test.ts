/** Tests when a stopping pod waits for the others, with a mocked server and mocked DNS. */

import assert from 'node:assert/strict';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, it } from 'node:test';
import type { RunningServer } from '../../../daemon/server-main.ts';
import { parseEnsembleText } from '../../../zab/ensemble-text.ts';
import { podCompanion } from './pod-companion.ts';
import type { PodPlan } from './pod-config.ts';

const PLAN: PodPlan = {
  name: 'zk-2',
  domain: 'zk-hs.test',
  memberSet: '',
  memberCount: 3,
  firstOrdinal: 0,
  firstId: 1,
  role: 'participant',
  clientPort: 2181,
  quorumPort: 2888,
  electionPort: 3888,
};

describe('a stopping pod that the quorum needs', () => {
  for (const [what, a, aaaa, waits] of [
    ['waits while it has an IPv4 address', '', 'ENODATA', true],
    ['waits while it has only an IPv6 address', 'ENODATA', '', true],
    ['stops at once without a name', 'ENOTFOUND', 'ENOTFOUND', false],
  ] as const) {
    it(what, async (t) => {
      const answer = (code: string) => () =>
        code === '' ? Promise.resolve([]) : Promise.reject(Object.assign(new Error(), { code }));
      t.mock.method(Resolver.prototype, 'resolve4', answer(a));
      t.mock.method(Resolver.prototype, 'resolve6', answer(aaaa));
      const pods = http.createServer((_, response) => response.end('{"stopping":true}'));
      t.after(() => pods.close());
      await once(pods.listen(0, '127.0.0.1'), 'listening');
      const lines = [1, 2, 3].map((sid) => `server.${sid}=127.0.0.1:288${sid}:388${sid}`);
      const { config: ensemble } = parseEnsembleText(lines.join('\n'));
      const levels: string[] = [];
      const server = {
        settings: { edge: { health: pods.address() as AddressInfo } },
        status: () => ({ sid: 3, ensemble, isInSync: true }),
        print: (level: string) => void levels.push(level),
      } as unknown as RunningServer;
      const options = { plan: PLAN, replicasFile: '', stopWait: 0.5, adminPasswordFile: '' };
      await podCompanion(options)(server).beforeStop();
      assert.deepEqual(levels, waits ? ['warn', 'error'] : []);
    });
  }
});
