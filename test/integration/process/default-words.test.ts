/** `zabra status` and `zabra top` on an ensemble that answers only `srvr`, as by default. */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { it } from 'node:test';
import { connect } from '@zabra/client';
import { runZabra } from '#server/host/program.test-kit.js';
import type { EnsembleActivity } from '#server/remote/ensemble-activity.js';
import type { Finding } from '#server/remote/findings.js';
import { ProxiedEnsemble } from '../chaos/proxied-ensemble.ts';
import { PATIENT, TestEnsemble } from './ensemble.ts';

async function zabra(...args: string[]) {
  const program = runZabra(...args);
  const { code } = await program.ended;
  return { code, out: program.out, err: program.err };
}

it('shows what srvr reveals, and names the setting for the rest in one line', async (test) => {
  await TestEnsemble.run(
    { kinds: ['zabra', 'zabra', 'zabra'], extra: PATIENT },
    async (ensemble) => {
      for (const { configFile } of ensemble.servers) {
        writeFileSync(configFile, readFileSync(configFile, 'utf8').replace(/^4lw.*$/m, ''));
      }
      const network = new ProxiedEnsemble();
      test.after(() => network.close());
      await network.interpose(ensemble);
      await ensemble.start();
      const leader = await ensemble.leader();
      const address = `127.0.0.1:${leader.clientPort}`;
      const client = await connect(address);
      const reader = setInterval(() => void client.exists('/').catch(() => null), 10);
      test.after(() => [clearInterval(reader), client.abandon()]);

      for (const [command, exitCode] of [
        ['status', 0],
        ['top', 1],
      ] as const) {
        const { code, out, err } = await zabra(command, address);
        assert.deepEqual([code, err], [exitCode, '']);
        assert.match(out, /^(?:.+\n){4}\n.*4lw\.commands\.whitelist.*\n$/);
      }
      const { members }: EnsembleActivity = JSON.parse((await zabra('top', '--json', address)).out);
      assert.deepEqual(
        members.map(({ requests = NaN }) => Math.sign(requests)),
        members.map((one) => Number(one.address === address)),
      );

      const sid = 1 + ensemble.servers.findIndex((one) => one !== leader);
      network.impair(sid, (bytes) => ({ delayMs: 0, sendMs: bytes / 10 }));
      await client.create('/large', new Uint8Array(500_000));
      const { findings } = JSON.parse((await zabra('status', '--json', address)).out);
      assert.deepEqual(
        findings.map((one: Finding) => [one.cause, one.sid]),
        [['lagging-member', sid]],
      );
    },
  );
});
