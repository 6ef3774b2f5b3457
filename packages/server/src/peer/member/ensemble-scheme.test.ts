/**
 * The `ensemble` auth scheme: when a connection gets a reply, and when it is closed without one
 * (client-protocol.md 13.3 and 13.5).
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { OpCode, utf8Encode } from '@zabra/protocol';
import { NO_SCHEMES } from '../../ops/identity/auth.ts';
import { NO_AUTHENTICATION } from '../api/authentication-config.ts';
import type { FixtureClient } from '../fixture-client.test-kit.ts';
import { ServerFixture } from '../server-fixture.test-kit.ts';

function bedOf(names: readonly string[] | null): ServerFixture {
  const ensembleNames = names === null ? null : new Set(names);
  const schemes = { ...NO_SCHEMES, ensemble: true, ensembleNames };
  return new ServerFixture({ authentication: { ...NO_AUTHENTICATION, schemes } });
}

function ask(client: FixtureClient, xid: number, name: string | null): void {
  client.request(xid, OpCode.auth, (w) => {
    w.int(0);
    w.string('ensemble');
    w.bytes(name === null ? null : utf8Encode(name));
  });
}

function counts({ server }: ServerFixture): number[] {
  const { ensembleAuthSuccessCount, ensembleAuthFailCount, ensembleAuthSkipCount } = server.stats;
  return [ensembleAuthSuccessCount, ensembleAuthFailCount, ensembleAuthSkipCount];
}

describe('a client that asks for an ensemble', () => {
  it('continues with unchanged identities if the name matches', () => {
    const fixture = bedOf(['east', 'west']);
    const client = fixture.client();
    for (const [index, name] of ['east', 'west', '', null].entries()) ask(client, index, name);
    client.request(9, OpCode.whoAmI);
    fixture.run();
    const replies = client.replies();
    assert.deepEqual(
      replies.map(({ xid, err }) => [xid, err]),
      [0, 1, 2, 3, 9].map((xid) => [xid, 'OK']),
    );
    assert.equal(replies[0]?.zxid, 0);
    assert.equal(client.connection.identities.length, 1);
    assert.deepEqual(counts(fixture), [2, 0, 2]);
  });

  it('is closed silently if the name differs, and keeps its session', () => {
    const fixture = bedOf(['east']);
    const client = fixture.connect();
    const session = client.handshake();
    ask(client, -4, 'north');
    client.create(1, '/late');
    fixture.run();
    assert.deepEqual([client.closed, client.raw().length], ['cut', 0]);
    assert.deepEqual(fixture.connect().handshake({ session }), session);
    assert.deepEqual(counts(fixture), [0, 1, 0]);
    assert.equal(fixture.server.stats.authFailedCount, 0);
  });

  it('is accepted with any name if the ensemble has none', () => {
    const fixture = bedOf(null);
    const client = fixture.client();
    ask(client, -4, 'anything');
    fixture.run();
    assert.deepEqual(client.xids(), [-4]);
    assert.deepEqual(counts(fixture), [0, 0, 1]);
  });
});
