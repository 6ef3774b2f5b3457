/**
 * Limits on a connection's identities, which are compared on each `auth` and sent with each
 * forwarded write.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  CONNECTION_IDENTITIES_MAX,
  CONNECTION_IDENTITY_CHARACTERS_MAX,
  OpCode,
  utf8Encode,
  writeAuthPacket,
} from '@zabra/protocol';
import type { FixtureClient } from '../fixture-client.test-kit.ts';
import { ServerFixture } from '../server-fixture.test-kit.ts';

function authenticate(client: FixtureClient, xid: number, credentials: string): void {
  client.request(xid, OpCode.auth, (w) =>
    writeAuthPacket(w, { type: 0, scheme: 'digest', auth: utf8Encode(credentials) }),
  );
}

describe('Authentication, of a connection with many identities', () => {
  it('refuses an identity above the limit, and closes the connection', () => {
    const fixture = new ServerFixture();
    const client = fixture.client();
    // The client's address already counts as one identity.
    for (let count = 1; count <= CONNECTION_IDENTITIES_MAX; count++) {
      authenticate(client, count, `user${count}:password`);
    }
    fixture.run();
    const codes = client.replies().map(({ err }) => err);
    assert.deepEqual([...new Set(codes.slice(0, -1))], ['OK']);
    assert.deepEqual([codes.length, codes.at(-1)], [CONNECTION_IDENTITIES_MAX, 'AUTHFAILED']);
    assert.equal(client.closed, 'gently');
    assert.equal(client.connection.identities.length, CONNECTION_IDENTITIES_MAX);
  });

  it('refuses names whose total length is too large', () => {
    const fixture = new ServerFixture();
    const client = fixture.client();
    authenticate(client, 1, `${'x'.repeat(CONNECTION_IDENTITY_CHARACTERS_MAX / 2)}:password`);
    authenticate(client, 2, `${'y'.repeat(CONNECTION_IDENTITY_CHARACTERS_MAX / 2)}:password`);
    fixture.run();
    assert.deepEqual(
      client.replies().map(({ err }) => err),
      ['OK', 'AUTHFAILED'],
    );
    assert.equal(client.closed, 'gently');
  });

  it('accepts the same identity any number of times', () => {
    const fixture = new ServerFixture();
    const client = fixture.client();
    const count = 2 * CONNECTION_IDENTITIES_MAX;
    for (let xid = 1; xid <= count; xid++) authenticate(client, xid, 'bob:bob');
    fixture.run();
    assert.equal(client.replies().filter(({ err }) => err === 'OK').length, count);
    assert.equal(client.connection.identities.length, 2);
  });
});
