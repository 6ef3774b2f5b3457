/**
 * Tests the repair of a real member that has lost the last log file of an epoch: among Zabra
 * members, with and without digests, and under an Apache leader with files that Apache wrote.
 */

import assert from 'node:assert/strict';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { connect } from '@zabra/client';
import { assertNoAlarm } from '../process/alarms.ts';
import { TestEnsemble } from '../process/ensemble.ts';
import { dataOf, zabra } from '../process/recover-command.ts';
import { type ServerKind, ServerProcess } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';

const BATCH = 100;
const DEADLINE_MS = 60_000;

async function write(server: ServerProcess, prefix: string): Promise<void> {
  const zk = await connect(`127.0.0.1:${server.clientPort}`);
  await Promise.all(Array.from({ length: BATCH }, (_, index) => zk.create(`/${prefix}${index}`)));
  await zk.close();
}

async function countOn(server: ServerProcess): Promise<number> {
  await server.waitUntilServing(DEADLINE_MS);
  const zk = await connect(`127.0.0.1:${server.clientPort}`);
  const { children } = await zk.getChildren('/');
  await zk.close();
  return children.length - 1;
}

/** Writes three batches in two epochs, stops all servers, and deletes batch 2 from server 1. */
async function loseEndOfEpoch(ensemble: TestEnsemble): Promise<void> {
  const [victim, ...others] = ensemble.servers as [ServerProcess, ...ServerProcess[]];
  const stopAll = () => Promise.all(ensemble.servers.map((server) => server.end('SIGKILL')));
  // The victim must not lead, so that its restart starts a new log file but not a new epoch.
  for (const server of others) server.start();
  await ensemble.leader(DEADLINE_MS);
  victim.start();
  await victim.waitUntilServing(DEADLINE_MS);
  await write(victim, 'a');
  await victim.end('SIGKILL');
  victim.start();
  await victim.waitUntilServing(DEADLINE_MS);
  await write(victim, 'b');
  await stopAll();
  const namesOf = (prefix: string) =>
    readdirSync(dataOf(victim)).filter((name) => name.startsWith(prefix));
  const lost = namesOf('log.').sort().at(-1) ?? '';
  await ensemble.start();
  await write(victim, 'c');
  await waitFor('the last batch everywhere', DEADLINE_MS, async () =>
    (await Promise.all(others.map(countOn))).every((count) => count === 3 * BATCH),
  );
  await stopAll();
  // Apache takes a snapshot at each start. Keep only the first, so that recovery needs the log.
  const snapshots = namesOf('snapshot.').filter((name) => name !== 'snapshot.0');
  for (const name of [lost, ...snapshots]) rmSync(join(dataOf(victim), name));
}

async function drill(kind: ServerKind, extra: readonly string[]): Promise<void> {
  const options = { kinds: [kind, kind, kind], extra: ['preAllocSize=64', ...extra] };
  await TestEnsemble.run(options, async (ensemble) => {
    await loseEndOfEpoch(ensemble);
    const [{ configFile, logFile, clientPort }, ...others] = ensemble.servers as [
      ServerProcess,
      ServerProcess,
      ServerProcess,
    ];
    const victim = new ServerProcess('zabra', configFile, logFile, clientPort);
    ensemble.servers[0] = victim;
    const doctor = await zabra('doctor', configFile);
    assert.equal(doctor.code, 2, doctor.text);
    victim.start();
    for (const server of others) server.start();
    assert.equal(await countOn(victim), 3 * BATCH);
    await victim.waitForLog(/Repaired the history from the leader/);
    assertNoAlarm(others);
    await victim.end('SIGKILL');
    assert.notEqual((await zabra('doctor', configFile)).code, 2);
  });
}

describe('a member without the end of an epoch repairs itself before it serves', () => {
  it('among Zabra members', () => drill('zabra', []));
  it('with digests off', () => drill('zabra', ['digest.enabled=false']));
  it("with Apache's files, from Apache's leader", () => drill('apache-3.9.5', []));
});
