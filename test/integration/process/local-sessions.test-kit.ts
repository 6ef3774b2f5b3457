/**
 * Shared tests of local sessions as clients see them (quorum-protocol.md 11.4). They run against
 * Zabra, Apache and mixed ensembles.
 */

import assert from 'node:assert/strict';
import { connect, isZooKeeperError, type ZooKeeperClient } from '@zabra/client';
import { catchUp } from './catch-up.ts';
import { TestEnsemble } from './ensemble.ts';
import { askSrvr, askWord } from './four-letter-word.ts';
import { RawClient } from './raw-client.ts';
import type { ServerKind, ServerProcess } from './server-process.ts';
import { waitFor } from './wait-for.ts';

const SESSION_TIMEOUT_MS = 10_000;
const DEADLINE_MS = 30_000;
/** The timeout of a session without pings; long enough to count the session before it expires. */
const SILENT_TIMEOUT_MS = 6000;

/** The leader and its followers, as reported by four-letter words. */
interface Roles {
  readonly leader: ServerProcess;
  readonly followers: readonly ServerProcess[];
}

/** Runs both drills: sessions that can become global, and those that cannot. */
export async function drillLocalSessions(kinds: readonly ServerKind[]): Promise<void> {
  for (const upgrading of [true, false]) {
    const extra = ['localSessionsEnabled=true', `localSessionsUpgradingEnabled=${upgrading}`];
    const ensemble = await TestEnsemble.create({ kinds, tickTimeMs: 1000, extra });
    let failed = true;
    try {
      await ensemble.start();
      const leader = await ensemble.leader();
      const roles = { leader, followers: ensemble.servers.filter((server) => server !== leader) };
      for (const server of [...roles.followers, leader]) {
        await drillCommon(server, roles);
        if (upgrading) await drillUpgrade(server, roles);
        else await drillRefusal(server, roles);
      }
      if (upgrading) await Promise.all(ensemble.servers.map(drillExpiry));
      failed = false;
    } finally {
      await ensemble.end(failed);
    }
  }
}

/** The checks that apply whether or not sessions can be upgraded to global. */
async function drillCommon(server: ServerProcess, { leader, followers }: Roles): Promise<void> {
  const path = `/common-${server.clientPort}`;
  const first = await join(server);
  // This server must have applied the earlier writes of other clients.
  await catchUp(first);
  const zxid = await askSrvr(server.clientPort, 'Zxid');
  await first.close();
  const zk = await join(server);
  await waitForSessions(server, { local: 1, global: 0 });
  assert.equal(await askSrvr(server.clientPort, 'Zxid'), zxid, 'it costs no transaction');
  await zk.create(path, 'x');
  await zk.setData(path, 'y');
  await zk.multi([{ op: 'create', path: `${path}/m` }]);
  await zk.sync();
  const written = await askSrvr(server.clientPort, 'Zxid');
  // No other server knows the local session.
  for (const other of [leader, ...followers]) {
    if (other !== server) await assertExpired(join(other, zk));
  }
  zk.abandon();
  const back = await join(server, zk);
  assert.equal(back.sessionId, zk.sessionId);
  await back.close();
  await assertExpired(join(server, back));
  assert.equal(await askSrvr(server.clientPort, 'Zxid'), written);
}

/** Checks that a silent local session expires on its server. */
async function drillExpiry(server: ServerProcess): Promise<void> {
  const silent = await RawClient.withSession(server.clientPort, SILENT_TIMEOUT_MS);
  await waitForSessions(server, { local: 1, global: 0 });
  silent.close();
  await waitForSessions(server, { local: 0, global: 0 });
}

async function drillUpgrade(server: ServerProcess, { leader, followers }: Roles): Promise<void> {
  const path = `/ephemeral-${server.clientPort}`;
  const other = [leader, ...followers].find((one) => one !== server) as ServerProcess;
  for (const create of [
    (zk: ZooKeeperClient) => zk.create(path, null, { ephemeral: true }),
    (zk: ZooKeeperClient) => zk.multi([{ op: 'create', path, ephemeral: true }]),
  ]) {
    const zk = await join(server);
    const { sessionId } = zk;
    await create(zk);
    assert.equal(zk.sessionId, sessionId);
    await waitForSessions(server, { local: 0, global: 1 });
    zk.abandon();
    const moved = await join(other, zk);
    assert.equal(moved.sessionId, sessionId);
    await catchUp(moved);
    assert.equal((await moved.exists(path))?.ephemeralOwner, sessionId);
    await moved.close();
    const watcher = await join(server);
    await catchUp(watcher);
    assert.equal(await watcher.exists(path), null);
    await watcher.close();
  }
}

async function drillRefusal(server: ServerProcess, { leader }: Roles): Promise<void> {
  const path = `/refused-${server.clientPort}`;
  const zk = await join(server);
  assert.equal(await codeOf(zk.create(path, null, { ephemeral: true })), 'EPHEMERALONLOCALSESSION');
  const batch = zk.multi([
    { op: 'create', path: `${path}-plain` },
    { op: 'create', path, ephemeral: true },
  ]);
  // For a multi the error comes from the leader, which knows only its own local sessions.
  const wanted = server === leader ? 'EPHEMERALONLOCALSESSION' : 'SESSIONEXPIRED';
  assert.equal(await codeOf(batch), wanted);
  await zk.create(path, 'not ephemeral');
  await waitForSessions(server, { local: 1, global: 0 });
  await zk.close();
}

/** Connects to this server only. With `from`, takes over that client's session. */
function join({ clientPort }: ServerProcess, from?: ZooKeeperClient): Promise<ZooKeeperClient> {
  return connect(`127.0.0.1:${clientPort}`, {
    sessionTimeoutMs: SESSION_TIMEOUT_MS,
    ...(from && { session: { id: from.sessionId, password: from.sessionPassword } }),
  });
}

/** Polls the session counts, which change shortly after the client gets its reply. */
async function waitForSessions(
  { clientPort }: ServerProcess,
  wanted: { readonly local: number; readonly global: number },
): Promise<void> {
  const { local, global } = wanted;
  await waitFor(`${local} local and ${global} global sessions`, DEADLINE_MS, async () => {
    const mntr = await askWord(clientPort, 'mntr');
    return Object.entries(wanted).every(([name, count]) => {
      return mntr.includes(`\nzk_${name}_sessions\t${count}\n`);
    });
  });
}

async function assertExpired(attempt: Promise<ZooKeeperClient>): Promise<void> {
  assert.equal(await codeOf(attempt), 'SESSIONEXPIRED');
}

async function codeOf(attempt: Promise<unknown>): Promise<string> {
  const error = await attempt.then(
    () => 'nothing',
    (reason: unknown) => reason,
  );
  return isZooKeeperError(error) ? error.code : String(error);
}
