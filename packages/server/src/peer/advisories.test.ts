/**
 * Apache ZooKeeper's security advisories about requests on the client port (SECURITY.md): each
 * test shows that this server has neither the fault nor its variants.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type MultiOp, OpCode, Perms, writeMultiEnd, writeMultiHeader } from '@zabra/protocol';
import { NO_SCHEMES } from '../ops/identity/auth.ts';
import {
  createBody,
  multiBody,
  pathBody,
  pathWatchBody,
  setAclBody,
  worldAcl,
} from '../ops/state-fixture.test-kit.ts';
import { NO_AUTHENTICATION } from './api/authentication-config.ts';
import { ReportFixture } from './report-fixture.test-kit.ts';

const CONTAINER = { opcode: OpCode.createContainer, flags: 4 };
const TTL = { opcode: OpCode.createTTL, flags: 5, ttlMs: 1_000_000 };

test('CVE-2026-79993: clients cannot use deleteContainer, directly or in a multi', () => {
  const fixture = new ReportFixture({ extendedTypesEnabled: true });
  const owner = fixture.client();
  for (const [name, options] of Object.entries({ plain: { opcode: 1 }, CONTAINER, TTL })) {
    const path = `/${name}`;
    assert.equal(fixture.ask(owner, options.opcode, createBody(path, options)), 'OK');
    assert.equal(
      fixture.ask(fixture.client(), OpCode.deleteContainer, pathBody(path)),
      'UNIMPLEMENTED',
    );
    const inMulti = fixture.ask(fixture.client(), OpCode.multi, (w) => {
      writeMultiHeader(w, { type: OpCode.deleteContainer, done: false, err: -1 });
      w.string(path);
      writeMultiEnd(w);
    });
    assert.equal(inMulti, 'MARSHALLINGERROR');
    assert.equal(fixture.ask(owner, OpCode.exists, pathWatchBody(path)), 'OK');
  }
});

test('CVE-2026-84501: an ensemble name or an auth scheme forges no log line', () => {
  const schemes = { ...NO_SCHEMES, ensemble: true, ensembleNames: new Set(['ours']) };
  const fixture = new ReportFixture({ authentication: { ...NO_AUTHENTICATION, schemes } });
  const text = `theirs\r\nERROR forged\x1b[2J${'x'.repeat(100_000)}`;
  assert.equal(fixture.authenticate(fixture.client(), 'ensemble', text), 'no reply');
  assert.equal(fixture.authenticate(fixture.client(), text, ''), 'AUTHFAILED');
  const messages = fixture.events.map(({ message }) => message).filter((one) => /theirs/.test(one));
  assert.equal(messages.length, 2);
  for (const message of messages) {
    assert.match(message, /^\P{Cc}{1,300}$/u);
    assert.match(message, /\/10\.0\.0\.1:\d+/);
  }
});

test('a log message is truncated, whatever text it quotes', () => {
  const fixture = new ReportFixture();
  fixture.server.log('warn', 'Peer', 'x'.repeat(1_000_000));
  assert.equal(fixture.events[0]?.message, `${'x'.repeat(16_384)}...[truncated]`);
});

test('CVE-2026-100235: writes in flight after a setACL are checked against the new ACL', () => {
  const fixture = new ReportFixture();
  const [owner, other] = [fixture.client(), fixture.client()];
  for (const path of ['/a', '/a/child']) fixture.ask(owner, OpCode.create, createBody(path));
  fixture.disk.isLogStuck = true;
  owner.request(1, OpCode.setACL, setAclBody('/a', worldAcl(Perms.READ)));
  fixture.turn();
  other.setData(1, '/a', new Uint8Array(1));
  other.create(2, '/a/new');
  other.request(3, OpCode.delete, (w) => {
    w.string('/a/child');
    w.int(-1);
  });
  other.request(4, OpCode.setACL, setAclBody('/a', worldAcl(Perms.ALL)));
  for (let turn = 0; turn < 10; turn++) fixture.turn();
  assert.equal(fixture.server.stats.outstandingRequests, 5);
  fixture.disk.isLogStuck = false;
  fixture.run();
  assert.deepEqual(
    other.replies().map(({ err }) => err),
    ['NOAUTH', 'NOAUTH', 'NOAUTH', 'NOAUTH'],
  );
});

test('CVE-2026-100302: a small multiRead cannot make the server build a huge reply', () => {
  const fixture = new ReportFixture({ clientOutputBytesMax: 1 << 21 });
  const client = fixture.client();
  fixture.ask(client, OpCode.create, createBody('/big', { data: new Uint8Array(500_000) }));
  const op: MultiOp = { type: OpCode.getData, request: { path: '/big', watch: false } };
  const reads = (count: number) => multiBody(Array.from({ length: count }, () => op));
  assert.equal(fixture.ask(client, OpCode.multiRead, reads(20_000)), 'MARSHALLINGERROR');
  assert.ok(client.connection.bytes.buffer.length <= 1 << 23);
  assert.equal(fixture.ask(client, OpCode.multiRead, reads(2)), 'OK');
});
