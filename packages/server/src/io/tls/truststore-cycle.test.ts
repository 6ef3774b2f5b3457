/**
 * Tests CAs that have signed each other. This is a separate file because the process caches them.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { it } from 'node:test';
import { Authority, writePem } from './certificates.test-kit.ts';
import { QuorumTls } from './quorum-tls.ts';
import { directory, SERVER, SETTINGS, until, useSeats } from './tls-fixture.test-kit.ts';

useSeats();

it('members connect with a truststore whose CAs have signed each other', async (test) => {
  const [a, b] = [new Authority('A'), new Authority('B')];
  const crossed = [new Authority('A', { key: a.key }, b), new Authority('B', { key: b.key }, a)];
  const issuer = new Authority('Issuer', {}, a);
  const member = new QuorumTls(
    {
      ...SETTINGS,
      keyFile: writePem(directory, 'member.pem', issuer.issue(SERVER) + issuer.pem),
      trustFile: writePem(directory, 'crossed.pem', crossed.map(({ pem }) => pem).join('')),
      dialsTls: true,
      takesPlain: false,
      acceptedHostCheck: 'none',
      dialedHostCheck: 'none',
    },
    () => {},
  );
  const streams: net.Socket[] = [];
  const onReady = (stream: net.Socket): void => void streams.push(stream.on('error', () => {}));
  const server = net.createServer((accepted) => {
    member.preface('election', 'accepted', accepted, onReady, '127.0.0.1');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = net.connect((server.address() as net.AddressInfo).port, '127.0.0.1');
  test.after(() => {
    for (const stream of [...streams, socket]) stream.destroy();
    server.close();
    member.close();
  });
  await once(socket, 'connect');
  member.preface('election', 'dialed', socket, onReady, 'localhost');
  await until(() => streams.length === 2);
  assert.ok(streams.every((stream) => 'authorized' in stream && stream.authorized));
});
