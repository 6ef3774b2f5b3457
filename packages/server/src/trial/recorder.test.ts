/** Tests the recorder around a scripted machine, and the reading of what it wrote. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import * as wire from '@zabra/protocol';
import { JuteReader, JuteWriter, OpCode, utf8Encode } from '@zabra/protocol';
import * as fc from 'fast-check';
import type { Machine } from '../peer/api/machine.ts';
import { type Output, Ready, takeOutput } from '../peer/api/ready.ts';
import { decodeAnswer, decodeRequest } from './recording/decoding.ts';
import { type Exchange, exchangesOf } from './recording/exchanges.ts';
import { HEADER_BYTES, RecordKind, readLogin } from './recording/recording-format.ts';
import { RecordingMachine, withRecording } from './recording/recording-machine.ts';
import { RecordingReader } from './recording/recording-reader.ts';
import { QUEUE_BYTES_MAX, RecordingWriter } from './recording/recording-writer.ts';
import { inZxidOrder } from './recording/zxid-order.ts';
import { ValueText } from './replay/value-text.ts';
import * as kit from './trial.test-kit.ts';

const RUNS = { seed: 67, numRuns: 60 };
const SECRET = 'open-sesame-1234';
const LIMITS = { bytesMax: 2 ** 30, durationMsMax: 60_000, isSecure: false };

function frame(write: (w: JuteWriter) => void): Uint8Array {
  const w = new JuteWriter();
  w.int(0);
  write(w);
  w.patchInt(0, w.position - 4);
  return w.toBytes();
}

const request = (xid: number, type: number, ...texts: string[]): Uint8Array =>
  frame((w) => {
    wire.writeRequestHeader(w, { xid, type });
    for (const text of texts) w.string(text);
  });
const reply = (xid: number, text = ''): Uint8Array =>
  frame((w) => {
    wire.writeReplyHeader(w, { xid, zxid: 5, err: 0 });
    w.string(text);
  });
const SESSION = { sessionHi: 1, sessionLo: 2, password: utf8Encode(SECRET), readOnly: false };
const TERMS = { protocolVersion: 0, timeoutMs: 4000, ...SESSION };
const HELLO = frame((w) => wire.writeConnectRequest(w, { ...TERMS, lastZxidSeen: 0 }));
const WELCOME = frame((w) => wire.writeConnectResponse(w, TERMS));

/** A recorder around a machine with one client, and the driver's part of each turn. */
class Scene {
  readonly file = kit.newPath();
  readonly log: string[] = [];
  readonly writer: RecordingWriter;
  readonly machine: RecordingMachine;
  readonly output = { id: 7, lane: 'client', bytes: new JuteWriter(), isWithheld: false };
  receivedBytes = 0;

  constructor(limits: Partial<typeof LIMITS> = {}) {
    const options = { file: this.file, ...LIMITS, ...limits };
    this.writer = new RecordingWriter(options, (_, message) => this.log.push(message));
    const inner: Partial<Machine> = {
      ready: new Ready(),
      onClock: () => undefined,
      endTurn: () => undefined,
      onClientOpen: () => this.output as Output,
      onClientBytes: (_id, _buffer, start, end) => void (this.receivedBytes += end - start),
    };
    this.machine = new RecordingMachine(inner as Machine, this.writer);
    this.machine.onClock(0, 0);
    this.machine.onClientOpen('127.0.0.1', 1, null);
  }

  fromClient(bytes: Uint8Array): this {
    this.machine.onClientBytes(this.output.id, bytes, 0, bytes.length);
    return this;
  }

  toClient(bytes: Uint8Array): this {
    this.output.bytes.raw(bytes, 0, bytes.length);
    this.machine.ready.touch(this.output as Output);
    this.machine.endTurn();
    if (!this.output.isWithheld) takeOutput(this.output as Output);
    this.machine.ready.clear();
    return this;
  }

  finish() {
    this.writer.endNow('the test ended');
    const reader = new RecordingReader(this.file);
    const records = [...reader.records()];
    return { records, kinds: records.map(({ kind }) => kind), endReason: reader.endReason };
  }
}

test('the records have the identities but no secret, however the bytes are split', async () => {
  const sent = Buffer.concat([
    HELLO,
    request(-4, OpCode.auth, '', 'digest', `alice:${SECRET}`),
    request(-4, OpCode.auth, '', 'digest', SECRET),
    request(-4, OpCode.auth, '', SECRET, SECRET),
    request(1, OpCode.sasl, `charset=utf-8,username="bob",response=${SECRET}`),
    request(2, OpCode.sasl, `\u0060ticket ${SECRET}`),
    request(3, OpCode.sync, '/path'),
  ]);
  const answered = Buffer.concat([WELCOME, reply(1, SECRET), reply(2, SECRET), reply(3, '/path')]);
  const property = fc.property(fc.integer({ min: 1, max: 200 }), (size) => {
    const scene = new Scene();
    for (let at = 0; at < sent.length; at += size) scene.fromClient(sent.subarray(at, at + size));
    for (let at = 0; at < answered.length; at += size) {
      scene.toClient(answered.subarray(at, at + size));
    }
    const { records } = scene.finish();
    assert.ok(!fs.readFileSync(scene.file).includes(SECRET));
    const logins = records.slice(0, 5).map(({ payload }) => {
      const { scheme, id } = readLogin(new JuteReader().reset(payload, 8, payload.length));
      return `${scheme} ${id?.replace(/:.{28}$/, ':HASH')}`;
    });
    const expected = ['digest alice:HASH', 'digest undefined', ' undefined', 'sasl bob'];
    assert.deepEqual(logins, [...expected, 'sasl undefined']);
    assert.deepEqual([...(records.at(-1)?.payload ?? [])], [...reply(3, '/path').subarray(4)]);
    assert.equal(scene.receivedBytes, sent.length);
  });
  await fc.assert(property, RUNS);
});

/** The SHA-256 identities of SECRET without a name, and of alice with it. */
const NAMELESS = `${SECRET}:GnzHwZNCJtjqEB8Dxdn3jm/a0eXBlzlDmFrtJLJRUow=`;
const ALICE = 'alice:yZQTk/VKA0TP0l7T/GeAlwyvUGpTs/8MdO0zlcctWD0=';
const aclOf = (scheme: string, id: string): wire.Acl[] => [{ perms: 31, scheme, id }];

for (const [what, acl, isKept] of [
  ['a password after auth', aclOf('auth', `alice:${SECRET}`), false],
  ['a password in place of a hash', aclOf('digest', `alice:${SECRET}`), false],
  ['a password in place of an ID', aclOf('digest', SECRET), false],
  ['a credential as a name', aclOf('digest', NAMELESS), false],
  ['a credential as a name, without its hash', aclOf('digest', `${SECRET}:x`), false],
  ['a name and a hash', aclOf('digest', ALICE), true],
  ['a SASL user', aclOf('sasl', 'author'), true],
] as const) {
  test(`an ACL with ${what} is ${isKept ? 'recorded as it is' : 'masked'}`, () => {
    const create = { path: '/a', data: utf8Encode('auth'), acl: [...acl, ...acl], flags: 0 };
    const withBody = (xid: number, type: number, write: (w: JuteWriter) => void): Uint8Array =>
      frame((w) => {
        wire.writeRequestHeader(w, { xid, type });
        write(w);
      });
    const sent = [
      withBody(1, OpCode.create2, (w) => wire.writeCreateRequest(w, create)),
      withBody(2, OpCode.setACL, (w) => wire.writeSetACLRequest(w, { ...create, version: -1 })),
      withBody(3, OpCode.multi, (w) => {
        wire.writeMultiRequest(w, [{ type: OpCode.create, request: create }]);
      }),
      request(4, OpCode.getACL, '/a'),
    ];
    const answer = frame((w) => {
      wire.writeReplyHeader(w, { xid: 4, zxid: 5, err: 0 });
      wire.writeAclVector(w, acl);
      w.raw(new Uint8Array(68), 0, 68);
    });
    const before = Buffer.concat([...sent, answer]);
    const scene = new Scene().fromClient(HELLO).toClient(WELCOME);
    for (const bytes of sent) scene.fromClient(bytes);
    const records = scene.toClient(answer).finish().records.slice(1);
    assert.deepEqual(Buffer.concat([...sent, answer]), before);
    assert.ok(!fs.readFileSync(scene.file).includes(SECRET));
    const recorded = Buffer.concat(records.map(({ payload }) => payload));
    const original = Buffer.concat([...sent, answer].map((bytes) => bytes.subarray(4)));
    assert.equal(recorded.length, original.length);
    assert.equal(recorded.equals(original), isKept);
  });
}

for (const [credential, user] of [
  [SECRET, '*'.repeat(SECRET.length)],
  [`alice:${SECRET}`, 'alice'],
] as const) {
  test(`whoAmI is recorded with the user ${user}`, () => {
    const login = request(-4, OpCode.auth, '', 'digest', credential);
    const scene = new Scene().fromClient(HELLO).toClient(WELCOME).fromClient(login);
    const answer = frame((w) => {
      wire.writeReplyHeader(w, { xid: 1, zxid: 5, err: 0 });
      wire.writeIdVector(w, [{ scheme: 'digest', id: credential.split(':')[0] ?? '' }]);
    });
    const { records } = scene.fromClient(request(1, OpCode.whoAmI)).toClient(answer).finish();
    const body = records.at(-1)?.payload.subarray(16) ?? wire.EMPTY_BYTES;
    const clientInfo = [{ authScheme: 'digest', user }];
    assert.deepEqual(decodeAnswer(OpCode.whoAmI, { err: 0, body }), { result: 'OK', clientInfo });
  });
}

test('withheld and shared output is recorded once, as the client receives it', () => {
  const scene = new Scene().fromClient(HELLO).toClient(WELCOME);
  scene.output.isWithheld = true;
  scene.toClient(reply(1)).toClient(reply(2));
  scene.output.isWithheld = false;
  Object.assign(scene.output, { shared: [{ at: reply(1).length, bytes: reply(9) }] });
  const { records } = scene.toClient(reply(3)).finish();
  assert.deepEqual(
    records.slice(1).map(({ payload }) => payload[3]),
    [1, 9, 2, 3],
  );
});

test('a four-letter word leaves no record, and only the owner can read the file', () => {
  const scene = new Scene().fromClient(utf8Encode('ruok')).toClient(utf8Encode('imok'));
  assert.deepEqual(scene.finish().kinds, []);
  assert.equal(fs.statSync(scene.file).mode & 0o777, 0o600);
});

const LARGE = request(1, OpCode.setData, '/a', 'x'.repeat(1 << 20));
const ENDINGS = [
  ['it reached its size limit', { bytesMax: 3 << 20 }, 0, 4],
  ['it reached its time limit', { durationMsMax: 1000 }, 1000, 4],
  // No write can complete, because the test does not return to the event loop.
  ['the disk was too slow', {}, 0, QUEUE_BYTES_MAX / 2 ** 20 + 2],
] as const;

for (const [reason, limits, nowMs, count] of ENDINGS) {
  test(`the recording ends and the traffic continues if ${reason}`, () => {
    const scene = new Scene(limits).fromClient(HELLO).fromClient(LARGE);
    scene.machine.onClock(nowMs, nowMs);
    for (let index = 1; index < count; index++) scene.fromClient(LARGE);
    const { records, endReason } = scene.finish();
    assert.equal(endReason, reason);
    assert.ok(records.length > 0 && records.length < count);
    assert.ok(fs.statSync(scene.file).size <= { ...LIMITS, ...limits }.bytesMax);
    assert.equal(scene.receivedBytes, HELLO.length + count * LARGE.length);
  });
}

test('a full disk ends the recording with a warning', async (t) => {
  t.mock.method(fs, 'write', (...args: unknown[]) => {
    setImmediate(args.at(-1) as (error: Error) => void, new Error('ENOSPC: no space left'));
  });
  const scene = new Scene().fromClient(HELLO);
  await new Promise(setImmediate);
  scene.fromClient(LARGE);
  assert.deepEqual([scene.writer.isRecording, scene.receivedBytes > LARGE.length], [false, true]);
  assert.match(scene.log.join(), /^Cannot write the recording .*ENOSPC.* without recording$/);
});

test('an existing file is kept, and the machine runs without a recording', () => {
  const [file, machine, log] = [kit.newPath(), {} as Machine, [] as string[]];
  fs.writeFileSync(file, 'earlier');
  const result = withRecording(machine, { file, ...LIMITS }, ([e]) => log.push(e?.message ?? ''));
  assert.equal(result, machine);
  assert.equal(fs.readFileSync(file, 'utf8'), 'earlier');
  assert.match(log.join(), /the file exists/);
});

const anyRecord = fc.record({
  kind: fc.constantFrom(RecordKind.SESSION, RecordKind.REQUEST, RecordKind.REPLY, RecordKind.CLOSE),
  connection: fc.nat(2),
  timeMs: fc.nat(),
  payload: fc.uint8Array({ minLength: 16, maxLength: 40 }).map((bytes) => Buffer.from(bytes)),
});

test('a truncated or damaged recording yields its intact start, and says so', async () => {
  const records = fc.array(anyRecord, { maxLength: 12 });
  const property = fc.property(records, fc.nat(), fc.boolean(), (written, position, isCut) => {
    const file = kit.writeRecording(written, 3);
    const plain = (list: Iterable<object>) => [...list].map((record) => ({ ...record }));
    assert.deepEqual(plain(kit.recordsOf(file)), plain(written));
    assert.doesNotThrow(() => [...exchangesOf(written)]);
    const bytes = fs.readFileSync(file);
    const at = HEADER_BYTES + (position % (bytes.length - HEADER_BYTES));
    fs.writeFileSync(file, isCut ? bytes.subarray(0, at) : bytes.with(at, ~(bytes[at] as number)));
    const reader = new RecordingReader(file);
    const read = plain(reader.records());
    assert.deepEqual(read, plain(written.slice(0, read.length)));
    assert.match(
      reader.damage ?? '',
      isCut ? /is truncated after/ : /is (damaged|truncated) after/,
    );
  });
  await fc.assert(property, { ...RUNS, numRuns: 200 });
});

test('any bytes decode to one line of text, for every operation', async () => {
  const opcodes = fc.constantFrom(...Object.values(OpCode), 77);
  const small = fc.array(fc.constantFrom(0, 0, 0, 1, 2, 10, 27, 255), { maxLength: 90 });
  const property = fc.property(opcodes, small, (opcode, bytes) => {
    const body = Uint8Array.from(bytes);
    for (const value of [decodeRequest(opcode, body), decodeAnswer(opcode, { err: 0, body })]) {
      assert.doesNotMatch(new ValueText(true).of(value), /\p{Cc}/u);
    }
  });
  await fc.assert(property, { ...RUNS, numRuns: 2000 });
});

test('exchanges are sorted by zxid within a window that does not grow', async () => {
  const property = fc.property(fc.array(fc.nat(20), { minLength: 300, maxLength: 600 }), (lags) => {
    let [readCount, heldMax] = [0, 0];
    function* exchanges(): Generator<Exchange> {
      for (const [index, lag] of lags.entries()) {
        const connection = { number: readCount++, sessionHi: 0, sessionLo: 0 };
        yield { kind: 'closed', connection, zxid: index - lag, events: [], unanswered: [] };
      }
    }
    const zxids: number[] = [];
    for (const { zxid } of inZxidOrder(exchanges(), () => false, 32 << 10)) {
      heldMax = Math.max(heldMax, readCount - zxids.push(zxid));
    }
    assert.deepEqual(
      zxids,
      lags.map((lag, index) => index - lag).sort((a, b) => a - b),
    );
    assert.ok(heldMax <= 64);
  });
  await fc.assert(property, RUNS);
});
