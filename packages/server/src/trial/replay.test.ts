/** Replays the files of real Apache servers, whole and with parts missing. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import {
  ErrorCode,
  JuteWriter,
  OpCode,
  WatcherType,
  writeCheckWatchesRequest,
  Xid,
} from '@zabra/protocol';
import { loadSettings } from '../config/zoo-cfg.ts';
import { createBody, StateFixture, setDataBody } from '../ops/state-fixture.test-kit.ts';
import { RecordKind, type TrafficRecord, writeLogin } from './recording/recording-format.ts';
import { EXPLANATIONS, explain } from './replay/explanations.ts';
import type { Replay } from './replay/replay.ts';
import { comparedIn, totalOf } from './replay/results.ts';
import { RELEVANCE_RULES, relevantDifferences } from './report/relevance.ts';
import * as kit from './trial.test-kit.ts';

const OLD = path.join(kit.CHECKOUT, 'test/golden/apache-3.8.0');
const int = ({ payload }: TrafficRecord, at: number): number => (payload as Buffer).readInt32BE(at);
const reasonsIn = ({ results }: Replay, subject = 'requests'): string[] =>
  results.skips.flatMap((skip) => (skip.subject === subject ? [skip.reason] : [])).sort();
const unexplainedIn = ({ results }: Replay): number => results.countByExplanation.get(null) ?? 0;

function without(pattern: RegExp): string {
  const dataDir = kit.copyOfData();
  const directory = path.join(dataDir, 'version-2');
  for (const name of fs.readdirSync(directory)) {
    if (pattern.test(name)) fs.rmSync(path.join(directory, name));
  }
  return dataDir;
}

test('every recorded request and event is counted once, and all but the logins are equal', () => {
  const records = kit.recordsOf(kit.GOLDEN_RECORDING);
  const count = (kind: number, isCounted: (xid: number) => boolean): number =>
    records.filter((record) => record.kind === kind && isCounted(int(record, 0))).length;
  const found = kit.replayOf(kit.GOLDEN_DATA, kit.GOLDEN_RECORDING);
  const { requests, events } = found.results.tallies;
  assert.equal(
    totalOf(requests),
    count(RecordKind.REQUEST, (xid) => xid !== Xid.PING),
  );
  assert.equal(
    comparedIn(events),
    count(RecordKind.REPLY, (xid) => xid === Xid.NOTIFICATION),
  );
  assert.ok(requests.equal > 500 && events.equal > 200);
  assert.deepEqual(
    reasonsIn(found).filter((reason) => reason !== 'unanswered'),
    ['login'],
  );
  assert.deepEqual([unexplainedIn(found), found.problems], [0, []]);
});

for (const name of ['standalone', 'snappy', 'extended', 'no-digest', 'derived-fuzzy-renamed']) {
  test(`the writes of Apache 3.8.0 are equal: ${name}`, () => {
    const found = kit.replayOf(path.join(OLD, name), null);
    const { writes, digests } = found.results.tallies;
    assert.deepEqual([found.results.differences, found.problems], [[], []]);
    assert.ok(writes.equal > 0);
    assert.equal(digests.equal === 0, name === 'no-digest');
  });
}

const PARTIAL = [
  ['the oldest log is purged', /^log\.100000001$/, null, 'before'],
  ['the oldest snapshots are purged', /^snapshot\.(?:0|100000000)$/, null, 'before'],
  ['the newest log is missing', /^log\.2/, null, 'after'],
  ['a log in the middle is missing', /^log\.1(?!00000001$)/, /gap: .* continued from/, 'before'],
] as const;

for (const [name, removed, problem, reason] of PARTIAL) {
  test(`requests outside the files are not compared: ${name}`, () => {
    const found = kit.replayOf(without(removed), kit.GOLDEN_RECORDING);
    const { requests } = found.results.tallies;
    assert.ok(reasonsIn(found).includes(reason), reasonsIn(found).join());
    assert.ok(requests.skipped > 50 && requests.equal > 50);
    assert.equal(unexplainedIn(found), 0);
    if (problem !== null) assert.match(found.problems.join(), problem);
    else if (reason === 'before') assert.deepEqual(found.problems, []);
  });
}

test('a watch from before the first snapshot does not make checkWatches differ', () => {
  const records = kit.recordsOf(kit.GOLDEN_RECORDING);
  const isRequest = (opcode: number) => (record: TrafficRecord) =>
    record.kind === RecordKind.REQUEST && int(record, 4) === opcode;
  const { connection } = records.find(isRequest(OpCode.addWatch)) as TrafficRecord;
  const own = records.filter((record) => record.connection === connection);
  const last = own.findLast(
    (one) => one.kind === RecordKind.REPLY && int(one, 0) > 0,
  ) as TrafficRecord;
  const w = new JuteWriter();
  w.long(9999, OpCode.checkWatches);
  writeCheckWatchesRequest(w, { path: '/app', type: WatcherType.ANY });
  const reply = Buffer.from(last.payload.subarray(0, 16)).fill(0, 12);
  reply.writeInt32BE(9999, 0);
  const added = [
    { ...last, kind: RecordKind.REQUEST, payload: w.toBytes() },
    { ...last, payload: reply },
  ];
  const recording = kit.writeRecording(records.toSpliced(records.indexOf(last) + 1, 0, ...added));
  const whole = kit.replayOf(kit.GOLDEN_DATA, recording);
  const purged = kit.replayOf(without(/^snapshot\.(?:0|100000000)$/), recording);
  assert.deepEqual([unexplainedIn(whole), unexplainedIn(purged)], [0, 0]);
  assert.deepEqual(
    [whole, purged].map((one) => reasonsIn(one).includes('watches')),
    [false, true],
  );
});

test('a recording of another ensemble is refused, whether or not its zxids overlap', () => {
  assert.throws(
    () => kit.replayOf(path.join(OLD, 'quorum-single'), kit.GOLDEN_RECORDING),
    /the logs have none of its sessions and writes, so the files belong to another ensemble/,
  );
  assert.throws(
    () => kit.replayOf(path.join(OLD, 'standalone'), kit.GOLDEN_RECORDING),
    /the files have 0x0 to 0x4e\. The files belong to another ensemble, or were copied before/,
  );
});

test('an answer that needs an unknown identity is not compared, until that is given', () => {
  const records = kit.recordsOf(kit.GOLDEN_RECORDING).map((record) => {
    if (record.kind !== RecordKind.REQUEST || int(record, 4) !== OpCode.auth) return record;
    const w = new JuteWriter();
    w.long(Xid.AUTH, OpCode.auth);
    writeLogin(w, { scheme: 'digest', id: null });
    return { ...record, payload: w.toBytes() };
  });
  const recording = kit.writeRecording(records);
  const unknown = kit.replayOf(kit.GOLDEN_DATA, recording);
  assert.ok(reasonsIn(unknown).includes('identity'));
  assert.equal(unexplainedIn(unknown), 0);
  const identities = [{ scheme: 'digest', id: 'mallory:x' }];
  const wrong = kit.replayOf(kit.GOLDEN_DATA, recording, { identities });
  assert.ok(!reasonsIn(wrong).includes('identity'));
  assert.ok(unexplainedIn(wrong) > 0);
});

test('requests and answers with masked IDs are not compared, and are no difference', () => {
  const records = kit.recordsOf(kit.GOLDEN_RECORDING).map((record) => {
    if (record.kind === RecordKind.REQUEST && int(record, 4) === OpCode.auth) return record;
    const text = Buffer.from(record.payload).toString('latin1');
    const masked = text.replaceAll(/alice:[\w+/]{27}=/g, (id) => id.replaceAll(/[^:]/g, '*'));
    return { ...record, payload: Buffer.from(masked, 'latin1') };
  });
  const replay = kit.replayOf(kit.GOLDEN_DATA, kit.writeRecording(records));
  assert.ok(reasonsIn(replay).includes('masked'));
  assert.equal(unexplainedIn(replay), 0);
});

test('events of one closed session in another order are a documented difference', () => {
  const records = kit.recordsOf(kit.GOLDEN_RECORDING);
  const isDeletion = (record: TrafficRecord, name: string): boolean =>
    record.kind === RecordKind.REPLY &&
    int(record, 0) === Xid.NOTIFICATION &&
    int(record, 16) === 2 &&
    Buffer.from(record.payload).toString('latin1').endsWith(`/alice-0/${name}`);
  const [a = 0, z = 0] = ['a', 'z'].map((name) => records.findIndex((r) => isDeletion(r, name)));
  const swapped = records.with(a, records[z] as TrafficRecord).with(z, records[a] as TrafficRecord);
  const { countByExplanation } = kit.replayOf(kit.GOLDEN_DATA, kit.writeRecording(swapped)).results;
  assert.deepEqual([...countByExplanation.keys()], [EXPLANATIONS.closeOrder]);
});

test('a failed multi that Apache applied before it logged it is equal', () => {
  const dataDir = kit.copyOfData();
  let changedCount = 0;
  kit.editLogs(dataDir, (txn) => {
    // The traffic's only multi that starts with a delete is the one that fails.
    if (txn.readInt32BE(28) !== OpCode.multi || txn.readInt32BE(36) !== OpCode.delete) return;
    txn.writeInt32BE(OpCode.error, 36);
    changedCount++;
  });
  assert.ok(changedCount > 0);
  assert.deepEqual(kit.replayOf(dataDir, kit.GOLDEN_RECORDING).results.differences, []);
});

test('a container with new data that Apache deleted is a documented difference', () => {
  const dataDir = without(/^(?:log\.|snapshot\.[^0])/);
  const fixture = new StateFixture();
  const container = { opcode: OpCode.createContainer, flags: 4 };
  for (const name of ['/plain', '/changed'])
    fixture.write(container.opcode, createBody(name, container));
  fixture.write(OpCode.setData, setDataBody('/changed', 'data'));
  for (const name of ['/plain', '/changed']) {
    fixture.commit(fixture.prepare(OpCode.deleteContainer, (w) => w.string(name)));
  }
  kit.writeLog(dataDir, fixture.entries);
  const { differences, tallies } = kit.replayOf(dataDir, null).results;
  assert.deepEqual(
    differences.map(({ request, explanation }) => [request, explanation]),
    [['deleteContainer {path: "/changed"}', EXPLANATIONS.keptContainer]],
  );
  assert.equal(tallies.writes.equal, 4);
});

test('a documented difference explains only its own case', () => {
  const { OK, NOAUTH, NONODE, QUOTAEXCEEDED, BADARGUMENTS, MARSHALLINGERROR } = ErrorCode;
  const { exists, getData, setData, multiRead } = OpCode;
  const quota = '/zookeeper/quota/a/zookeeper_limits';
  const cases = [
    [exists, '/a', OK, NOAUTH, { isBefore39: true }, EXPLANATIONS.existsWithoutRead],
    [exists, '/a', OK, NOAUTH, {}, null],
    [getData, '/a', OK, NOAUTH, { isBefore39: true }, null],
    [setData, quota, OK, NOAUTH, {}, EXPLANATIONS.quotaPermission],
    [setData, quota, NONODE, NOAUTH, {}, null],
    [setData, quota, OK, BADARGUMENTS, {}, EXPLANATIONS.malformedQuota],
    [setData, '/a', OK, BADARGUMENTS, {}, null],
    [setData, '/a', OK, QUOTAEXCEEDED, { enforceQuota: true }, EXPLANATIONS.quotaInFlight],
    [setData, '/a', OK, QUOTAEXCEEDED, {}, null],
    [multiRead, '/a', OK, MARSHALLINGERROR, { replyBytesMax: 99 }, EXPLANATIONS.longReply],
    [multiRead, '/a', OK, MARSHALLINGERROR, { replyBytesMax: 100 }, null],
  ] as const;
  for (const [opcode, name, apacheCode, zabraCode, options, expected] of cases) {
    const { database } = new StateFixture({ skipAcl: false, ...options }).state;
    const answers = { opcode, paths: [name], apacheCode, zabraCode, apacheReplyBytes: 100 };
    assert.equal(explain(answers, database, 'isBefore39' in options), expected);
  }
});

test('the relevant differences follow from the configuration and the data', () => {
  const { peer } = loadSettings(['2181', '/nowhere'], {}, '');
  const reasons = (dataDir: string): string[] => {
    const { database } = kit.replayOf(path.join(OLD, dataDir), null).state;
    return relevantDifferences(peer, false, database).map(({ because }) => because);
  };
  assert.match(reasons('standalone').join('\n'), /has 1 quota\n/);
  assert.match(reasons('extended').join('\n'), /TTL znodes?, and extendedTypesEnabled is not set/);
  assert.doesNotMatch(reasons('roll-by-size').join('\n'), /quota|TTL|ensemble/);
});

test('the manual has every entry that a trial names', () => {
  const entries = [...Object.values(EXPLANATIONS), ...RELEVANCE_RULES.map(([, entry]) => entry)];
  for (const { page, section, phrase } of entries) {
    const sections = fs.readFileSync(path.join(kit.CHECKOUT, 'docs', page), 'utf8').split(/^#+ /m);
    const text = sections.find((one) => one.startsWith(`${section}\n`));
    assert.ok(text?.includes(phrase), `${page}, ${section}: ${phrase}`);
  }
});
