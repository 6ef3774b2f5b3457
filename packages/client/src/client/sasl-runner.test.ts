/** Tests `saslMechanism` over sockets: each connection has one exchange, disposed of once. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ErrorCode } from '@zabra/protocol';
import type { SaslMechanism, SaslStepResult } from './client-options.ts';
import { connect } from './connect.ts';
import { type Asked, ScriptedServer, stateOf } from './scripted-server.test-kit.ts';

/** Replies to the token 1 with a challenge, and accepts any other token. */
function challenging({ xid, body, connection }: Asked): void {
  const token = body.bytes()?.[0] === 1 ? Uint8Array.of(7) : null;
  connection.reply({ xid }, 0, ErrorCode.OK, (w) => w.bytes(token));
}

async function step(challenge: Uint8Array): Promise<SaslStepResult> {
  await nextTurn();
  const isComplete = challenge.length > 0;
  return { token: Uint8Array.of(isComplete ? 2 : 1), isComplete };
}

test('SaslRunner creates an exchange for each connection, and survives a failed one', async () => {
  await using server = await ScriptedServer.listen(challenging);
  const log: string[] = [];
  const saslMechanism: SaslMechanism = ({ host, port, address }) => {
    log.push(`${host}:${port} ${address}`);
    if (log.length === 3) throw new Error('no KDC');
    const dispose = () => {
      log.push('disposed');
      throw new Error('ignored');
    };
    return { step, dispose };
  };
  const client = await connect(server.address, { saslMechanism });
  const back = stateOf(client, 'CONNECTED');
  server.cut();
  await back;
  await client.close();
  const begun = `${server.address} 127.0.0.1`;
  assert.deepEqual(log, [begun, 'disposed', begun, begun, 'disposed']);
  assert.equal(server.connects.length, 2);
});

test('SaslRunner aborts a step that hangs, and then disposes of its exchange', async () => {
  await using server = await ScriptedServer.listen(challenging);
  const log: string[] = [];
  let finish = (_: SaslStepResult): void => {};
  const saslMechanism: SaslMechanism = ({ signal }) => {
    signal.addEventListener('abort', () => log.push('aborted'));
    const hanging = new Promise<SaslStepResult>((resolve) => {
      finish = resolve;
    });
    return { step: () => hanging, dispose: () => void log.push('disposed') };
  };
  const connecting = connect(server.address, { saslMechanism, connectTimeoutMs: 300 });
  await assert.rejects(connecting, { code: 'CONNECTIONLOSS', message: /SASL mechanism did not/ });
  await nextTurn();
  assert.deepEqual(log, ['aborted']);
  finish({ token: Uint8Array.of(1), isComplete: false });
  await nextTurn();
  assert.deepEqual(log, ['aborted', 'disposed']);
  assert.deepEqual(server.connects, []);
});

test('connect reports what a mechanism throws, and refuses unusable options', async () => {
  await using server = await ScriptedServer.listen(challenging);
  const saslMechanism = () => Promise.reject(new Error('no ticket'));
  await assert.rejects(connect(server.address, { saslMechanism }), {
    code: 'AUTHFAILED',
    message: 'Cannot connect: the SASL mechanism failed: no ticket',
  });
  const sasl = { username: 'bob', password: 'secret' };
  await assert.rejects(connect(server.address, { saslMechanism, sasl }), /both set/);
  await assert.rejects(connect(server.address, { saslMechanism: {} as never }), /a function/);
});
