/** A host that uses the wrong protocol is logged, with the right port, at a limited rate. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { foreignProtocol } from '@zabra/protocol';
import { configOf } from '../fixture-config.test-kit.ts';
import { MemberFixture } from '../member-fixture.test-kit.ts';
import { WrongProtocolLog } from './wrong-protocol-log.ts';

const CLIENT_HELLO = Uint8Array.of(0x16, 3, 1, 2, 0, 1, 0, 1, 0xfc, 3, 3, 0, 0, 0, 0, 0, 0, 0, 0);
const REQUEST = new TextEncoder().encode('GET /health HTTP/1.1\r\nHost: zk1\r\n\r\n');

describe('WrongProtocolLog', () => {
  it('logs a host once in ten minutes, and another host immediately', () => {
    const said: string[] = [];
    let nowMs = 0;
    const strangers = new WrongProtocolLog({
      nowMs: () => nowMs,
      log: (_level, _source, message) => void said.push(message),
    });
    strangers.onHeard('client', '10.0.0.1', 'HTTP');
    assert.match(said[0] ?? '', /10\.0\.0\.1: it speaks HTTP at the clientPort\. .*healthPort$/);
    nowMs = 599_999;
    strangers.onHeard('client', '10.0.0.1', 'HTTP');
    assert.equal(said.length, 1);
    strangers.onHeard('client', '10.0.0.2', 'HTTP');
    assert.equal(said.length, 2);
    nowMs = 600_000;
    strangers.onHeard('client', '10.0.0.1', 'HTTP');
    assert.equal(said.length, 3);
  });
});

describe('a server that receives the wrong protocol', () => {
  const rows = [
    ['TLS', CLIENT_HELLO, /speaks TLS at the clientPort\. TLS clients must use secureClientPort/],
    ['HTTP', REQUEST, /speaks HTTP at the clientPort\. Probes .* zabra\.healthPort/],
  ] as const;
  for (const [protocol, bytes, says] of rows) {
    it(`logs ${protocol} at the client port, and closes the connection`, () => {
      const fixture = new MemberFixture({ ensemble: configOf({}).ensemble });
      for (let count = 0; count < 3; count++) {
        const client = fixture.connect('10.0.0.7');
        fixture.onClientBytes(client.connection.id, bytes);
        fixture.run();
        assert.ok(client.connection.destroy || client.connection.closeAfterFlush);
      }
      assert.equal(fixture.says().filter((line) => says.test(line)).length, 1);
      assert.equal(fixture.says().filter((line) => /Len error/.test(line)).length, 0);
    });
  }

  for (const kind of ['quorum', 'election'] as const) {
    it(`logs both protocols at the ${kind} port`, () => {
      const fixture = new MemberFixture();
      fixture.run();
      for (const bytes of [CLIENT_HELLO, REQUEST, REQUEST]) {
        const { id } = fixture.peer.onLinkOpen(kind, '10.0.0.7', 40_000);
        fixture.peer.onLinkBytes(id, bytes, 0, bytes.length);
        fixture.run();
      }
      const said = fixture.says().filter((line) => line.includes(`at the ${kind} port`));
      assert.equal(said.length, 2);
      assert.match(said[0] ?? '', /speaks TLS .*sslQuorum/);
    });
  }
});

it('foreignProtocol never mistakes ZooKeeper traffic for another protocol', () => {
  const heads = ['ruok', 'srvr', 'conf', 'gtmk'].map((word) => Buffer.from(word).readInt32BE());
  for (const head of [0, 45, 1_048_575, -1, 0x5f5a4b5f, ...heads]) {
    assert.equal(foreignProtocol(head), null, head.toString(16));
  }
});
