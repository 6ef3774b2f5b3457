/**
 * Tests TLS on client ports over loopback, with generated certificates: which clients are accepted
 * and with which identity, which are refused and why, and port unification.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { describe, it } from 'node:test';
import type tls from 'node:tls';
import { readToEnd } from '../fake-machine.test-kit.ts';
import type { TlsFrontSettings } from './tls-front.ts';
import {
  ALICE,
  alice,
  connect,
  hello,
  open,
  openings,
  ours,
  stale,
  stranger,
  until,
  useSeats,
} from './tls-fixture.test-kit.ts';
import { TlsServer } from './tls-server.ts';

useSeats();

describe('TlsFront, a secure port', () => {
  it('carries bytes both ways and identifies the client by its certificate', async () => {
    const fixture = await open();
    assert.equal(await hello(fixture, alice), '<hello>');
    assert.deepEqual(openings(fixture), ['client over TLS x509 CN=alice,O=Acme\\, Inc.']);
    assert.match(
      fixture.log[0] ?? '',
      /^info Serving TLS with the certificate of "CN=server", valid/,
    );
    assert.equal(fixture.log.length, 1);
  });

  it('carries long streams, and closes after the last byte', async () => {
    const fixture = await open();
    const { machine } = fixture.world;
    const total = 5 << 20;
    let received = 0;
    machine.onInput = (heard, output) => {
      if (heard.what !== 'client bytes' || output === undefined) return;
      received = machine.bytesReceived;
      if (received < total) return;
      machine.write(output, `${'y'.repeat(total)}end`);
      output.closeAfterFlush = true;
    };
    const socket = connect(fixture, alice);
    socket.write(Buffer.alloc(total));
    const text = await readToEnd(socket);
    assert.equal(received, total);
    assert.equal(text.length, total + 3);
    assert.ok(text.endsWith('end'));
  });

  it('does not resume sessions: each client is checked against the current CAs', async () => {
    const fixture = await open();
    const first = connect(fixture, alice, { maxVersion: 'TLSv1.2' });
    await once(first, 'secureConnect');
    const session = first.getSession();
    assert.ok(session !== undefined);
    const second = connect(fixture, alice, { session, maxVersion: 'TLSv1.2' });
    await once(second, 'secureConnect');
    assert.equal(second.isSessionReused(), false);
    first.destroy();
    second.destroy();
  });

  it('refuses to renegotiate, which could replace the validated certificate', async () => {
    const socket = connect(await open(), alice, { maxVersion: 'TLSv1.2' });
    await once(socket, 'secureConnect');
    const outcome = await new Promise((resolve) => {
      socket.resume().on('error', ({ message }) => resolve(message));
      socket.renegotiate({}, (error) => resolve(error?.message ?? 'renegotiated'));
    });
    socket.destroy();
    assert.match(String(outcome), /no renegotiation/);
  });

  const refused: readonly (readonly [
    string,
    Partial<TlsFrontSettings>,
    string | null,
    tls.ConnectionOptions,
    RegExp,
  ])[] = [
    ['without a certificate', {}, null, {}, /it sent no certificate/],
    ["of another authority's making", {}, stranger, {}, /its certificate is invalid: /],
    [
      "of another authority's making, though none is needed",
      { clientAuth: 'want' },
      stranger,
      {},
      /its certificate is invalid: /,
    ],
    ['that has expired', {}, stale, {}, /CERT_HAS_EXPIRED/],
    ['that does not name its address', { checksClientAddress: true }, alice, {}, /127\.0\.0\.1$/],
    [
      'with too old a version',
      { minVersion: 'TLSv1.3' },
      alice,
      { maxVersion: 'TLSv1.2' },
      /unsupported protocol/,
    ],
    [
      'with no suite in common',
      { ciphers: 'ECDHE-ECDSA-AES256-GCM-SHA384', maxVersion: 'TLSv1.2' },
      alice,
      { ciphers: 'ECDHE-ECDSA-AES128-GCM-SHA256' },
      /no shared cipher/,
    ],
  ];
  for (const [name, changes, pem, more, says] of refused) {
    it(`refuses a client ${name}`, async () => {
      const fixture = await open(changes);
      assert.notEqual(await hello(fixture, pem, more), '<hello>');
      await until(() => fixture.log.length > 1);
      assert.match(fixture.log[1] ?? '', /^warn Refused TLS with \/127\.0\.0\.1:\d+: /);
      assert.match(fixture.log[1] ?? '', says);
      assert.deepEqual(openings(fixture), []);
    });
  }

  it('logs a client that does not use TLS once, and disconnects it', async () => {
    const fixture = await open();
    for (const said of ['a connect request of a plain client', 'ruok', 'GET / HTTP/1.1\r\n\r\n']) {
      const socket = await fixture.world.connect();
      socket.write(said);
      assert.equal(await readToEnd(socket), '');
    }
    assert.deepEqual(openings(fixture), []);
    const [, plain, http, ...more] = fixture.log.filter((line) => !line.startsWith('debug'));
    assert.match(plain ?? '', /127\.0\.0\.1: it does not speak TLS at the secureClientPort\. Cl/);
    assert.match(http ?? '', /it speaks HTTP at the secureClientPort/);
    assert.deepEqual(more, []);
  });

  it('admits a client without a certificate anonymously if none is required', async () => {
    for (const clientAuth of ['want', 'none'] as const) {
      const fixture = await open({ clientAuth });
      assert.equal(await hello(fixture, null), '<hello>');
      assert.deepEqual(openings(fixture), ['client over TLS']);
    }
    const asked = await open({ clientAuth: 'want' });
    assert.equal(await hello(asked, alice), '<hello>');
    assert.match(openings(asked)[0] ?? '', /CN=alice/);
    const unasked = await open({ clientAuth: 'none', trustFile: '' });
    assert.equal(await hello(unasked, alice), '<hello>');
    assert.deepEqual(openings(unasked), ['client over TLS']);
  });

  it('admits a certificate that names the address if that is required', async () => {
    const fixture = await open({ checksClientAddress: true });
    assert.equal(
      await hello(fixture, ours.issue({ subject: ALICE, ips: ['127.0.0.1'] })),
      '<hello>',
    );
  });

  it('counts refused certificates as failed handshakes', async () => {
    const fixture = await open();
    for (const pem of [null, stale, stranger, alice]) await hello(fixture, pem);
    assert.deepEqual(fixture.handshakes, { outstanding: 0, failed: 3, refused: 0 });
  });

  it('limits handshakes in progress, and forgets those that fail', async () => {
    const fixture = await open({ handshakesMax: 2 });
    for (let count = 0; count < 6; count++) {
      assert.notEqual(await hello(fixture, null), '<hello>');
      const plain = await fixture.world.connect();
      plain.end('x');
      await readToEnd(plain);
    }
    assert.equal(await hello(fixture, alice), '<hello>');
    const silent = [await fixture.world.connect(), await fixture.world.connect()];
    assert.notEqual(await hello(fixture, alice), '<hello>');
    assert.match(fixture.log.at(-1) ?? '', /2 handshakes are already in progress/);
    // The oldest silent connection is soon evicted, long before its handshake would time out.
    const gone = silent.map((socket) => once(socket.resume(), 'close'));
    const untilMs = performance.now() + 8000;
    while ((await hello(fixture, alice)) !== '<hello>') {
      assert.ok(performance.now() < untilMs, 'nobody makes room');
    }
    await gone[0];
    assert.equal(silent[1]?.destroyed, false);
    silent[1]?.destroy();
    await gone[1];
  });
});

describe('TlsFront, a port between servers', () => {
  it('closes the oldest of too many silent connections to admit the newest', async () => {
    const fixture = await open({ handshakesMax: 2, closesOldest: true }, 'client');
    const silent = [await fixture.world.connect(), await fixture.world.connect()];
    const [first, second] = silent.map((socket) => once(socket, 'close'));
    assert.equal(await hello(fixture, alice), '<hello>');
    await first;
    assert.equal(silent[1]?.destroyed, false);
    silent[1]?.destroy();
    await second;
  });
});

describe('TlsFront, a unified port', () => {
  it('accepts plain and TLS connections, distinguished by the first byte', async () => {
    const fixture = await open({}, 'client');
    assert.equal(await hello(fixture, alice), '<hello>');
    const plain = await fixture.world.connect();
    plain.write('ruok');
    assert.equal(String((await once(plain, 'data'))[0]), '<ruok>');
    plain.destroy();
    assert.deepEqual(openings(fixture), ['client over TLS x509 CN=alice,O=Acme\\, Inc.', 'client']);
  });

  it('accepts both when they arrive byte by byte', async () => {
    const fixture = await open({}, 'client');
    const plain = await fixture.world.connect();
    plain.setNoDelay(true);
    plain.write('r');
    assert.equal(String((await once(plain, 'data'))[0]), '<r>');
    plain.destroy();
    // The client connects through a relay that forwards one byte at a time.
    const relay = net.createServer((near) => {
      const far = net.connect({ port: fixture.world.port, host: '127.0.0.1', noDelay: true });
      near.on('data', (chunk: Buffer) => {
        for (const byte of chunk) far.write(Buffer.from([byte]));
      });
      far.pipe(near);
      near.on('error', () => far.destroy()).on('close', () => far.destroy());
    });
    relay.listen(0, '127.0.0.1');
    await once(relay, 'listening');
    const { port } = relay.address() as net.AddressInfo;
    assert.equal(await hello(fixture, alice, { port }), '<hello>');
    relay.close();
  });

  it('validates certificates like a secure port, and forgets silent disconnects', async () => {
    const fixture = await open({ handshakesMax: 2 }, 'client');
    assert.notEqual(await hello(fixture, null), '<hello>');
    for (let count = 0; count < 5; count++) {
      const socket = await fixture.world.connect();
      socket.end();
      await readToEnd(socket);
    }
    assert.equal(await hello(fixture, alice), '<hello>');
    assert.match(openings(fixture).join(), /^client over TLS x509/);
  });
});

describe('TlsFront, at startup', () => {
  it('builds the context of its server once', async ({ mock }) => {
    const build = mock.method(TlsServer.prototype, 'setSecureContext');
    await open();
    assert.equal(build.mock.callCount(), 1);
  });
});
