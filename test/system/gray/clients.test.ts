/** Tests that a pipelined probe sees every wait, and counts a failure once. */

import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import { ConnectionLossError } from '@zabra/client';
import { waitFor } from '../../integration/process/wait-for.ts';
import { Clients } from './clients.ts';
import type { Member } from './testbed.ts';

const PERIOD_MS = 5;
const DEADLINE_MS = 10_000;

interface Sent {
  readonly sentMs: number;
  readonly resolve: (reply: null) => void;
  readonly reject: (error: Error) => void;
}

/** Starts a probe whose requests wait until the test settles them. */
function startProbe(t: TestContext) {
  const clients = new Clients({ server: { running: true } } as Member);
  t.after(() => clients.close());
  const sent: Sent[] = [];
  const send = () =>
    new Promise((resolve, reject) => sent.push({ sentMs: performance.now(), resolve, reject }));
  clients.pipeline(PERIOD_MS, send, 1);
  const awaitSent = (count: number) =>
    waitFor(`${count} requests`, DEADLINE_MS, () => sent.length >= count);
  return { clients, sent, awaitSent };
}

it('a slow reply does not hide the wait of the request behind it', async (t) => {
  const { clients, sent, awaitSent } = startProbe(t);
  await awaitSent(10);
  const [first, second] = sent as [Sent, Sent];
  first.resolve(null);
  await awaitSent(sent.length + 10);
  const waitedMs = Math.floor(performance.now() - second.sentMs);
  assert.ok(clients.take().longStallMs >= waitedMs);
});

it('requests that fail together count as one error, and wait until a retry succeeds', async (t) => {
  const { clients, sent, awaitSent } = startProbe(t);
  await awaitSent(10);
  const failed = sent.splice(0);
  const loss = new ConnectionLossError('lost', { code: 'CONNECTIONLOSS', op: 'create' });
  for (const { reject } of failed) reject(loss);
  await awaitSent(1);
  assert.equal(sent.length, 1);
  const waitedMs = Math.floor(performance.now() - (failed[0] as Sent).sentMs);
  sent[0]?.resolve(null);
  await awaitSent(3);
  const { errors, longStallMs } = clients.take();
  assert.deepEqual(errors, { CONNECTIONLOSS: 1 });
  assert.ok(longStallMs >= waitedMs);
});
