/**
 * Tests mixed ensembles that use TLS, SASL or both between servers. Both directions are covered,
 * because who connects to whom depends on the sid and on who leads. Zabra and Apache must both
 * refuse a server with a wrong password.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { TestEnsemble } from '../process/ensemble.ts';
import {
  EVERY_SASL,
  exercise,
  makeObserver,
  type QuorumKeys,
  roll,
  withSecured,
  writeEverywhere,
} from '../process/quorum-security.test-kit.ts';
import { sampled } from '../process/sampled.ts';
import type { ServerKind } from '../process/server-process.ts';

const OLD = 'apache-3.9.5';
const NEW = 'apache-3.10.0';
const ENSEMBLES: readonly (readonly ServerKind[])[] = [
  ['zabra', NEW, NEW],
  [OLD, OLD, 'zabra'],
  [NEW, 'zabra', 'zabra'],
];
const SECURITY: readonly (readonly [string, (keys: QuorumKeys) => readonly string[]])[] = [
  ['TLS', (keys) => keys.tls('sslQuorum')],
  ['TLS with port unification', (keys) => keys.tls('sslQuorum', 'portUnification')],
  ['SASL', (keys) => keys.sasl(...EVERY_SASL)],
  ['TLS and SASL', (keys) => [...keys.tls('sslQuorum'), ...keys.sasl(...EVERY_SASL)]],
];

async function withEnsemble(
  kinds: readonly ServerKind[],
  lines: (keys: QuorumKeys) => readonly string[],
  use: (ensemble: TestEnsemble, keys: QuorumKeys) => Promise<void>,
): Promise<void> {
  await withSecured({ kinds }, lines, use);
}

describe('security between Zabra and Apache servers', { concurrency: 1 }, () => {
  for (const [index, [name, lines]] of SECURITY.entries()) {
    for (const kinds of sampled(ENSEMBLES, index)) {
      it(`${kinds.join(', ')} form a quorum over ${name}`, async () => {
        await withEnsemble(kinds, lines, async (ensemble) => await exercise(ensemble));
      });
    }
  }

  // Before 3.9.4, Apache voters did not authenticate to observers, and lost those with low sids.
  for (const kinds of [
    ['zabra', OLD, OLD],
    [NEW, 'zabra', 'zabra'],
  ] as const) {
    it(`S24: the observer 1 gets in by SASL, voters dial it: ${kinds.join(', ')}`, async () => {
      const lines = (keys: QuorumKeys): string[] => keys.sasl(...EVERY_SASL);
      await withEnsemble(kinds, lines, async (ensemble) => {
        await Promise.all(ensemble.servers.map((server) => server.end('SIGTERM')));
        makeObserver(ensemble, 1);
        await ensemble.start();
        assert.equal(await ensemble.servers[0]?.mode(), 'observer');
        await writeEverywhere(ensemble, 'observed');
      });
    });
  }

  it('SASL is enabled by a rolling restart', async () => {
    await withEnsemble(
      [OLD, 'zabra', 'zabra'],
      () => [],
      async (ensemble, keys) => {
        for (const count of [1, 2, 3]) {
          await roll(ensemble, keys.sasl(...EVERY_SASL.slice(0, count)));
        }
        await exercise(ensemble);
      },
    );
  });

  it('TLS is enabled by a rolling restart', async () => {
    await withEnsemble(
      [NEW, 'zabra', 'zabra'],
      () => [],
      async (ensemble, keys) => {
        await roll(ensemble, keys.tls('portUnification'));
        await roll(ensemble, keys.tls('portUnification', 'sslQuorum'));
        await roll(ensemble, keys.tls('sslQuorum'));
        await exercise(ensemble);
      },
    );
  });

  for (const wrong of sampled([0, 2] as const)) {
    const kinds = [OLD, 'zabra', 'zabra'] as const;
    const who = `server ${wrong + 1} of ${kinds.join(', ')}`;
    it(`${who} with a wrong password is refused`, async () => {
      await withEnsemble(
        kinds,
        (keys) => keys.sasl(...EVERY_SASL),
        async (ensemble, keys) => {
          const server = ensemble.servers[wrong];
          assert.ok(server !== undefined);
          await server.end('SIGTERM');
          keys.useJaas('wrong.conf');
          server.start();
          await (ensemble.servers[1] ?? server).waitForLog(
            /Refused .*: its user name or password is wrong/,
          );
          assert.equal(await server.mode(), null);
          keys.useJaas('jaas.conf');
          await server.end('SIGTERM');
          server.start();
          await server.waitUntilServing();
        },
      );
    });
  }
});
