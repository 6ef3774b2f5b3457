/**
 * Tests the order of watch events and replies on one connection, and that no change is missed
 * between a read and the watch that it sets (client-protocol.md 6, traps 44 to 46).
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  AddWatchMode,
  JuteReader,
  OpCode,
  opName,
  readStat,
  STAT_BYTES,
  ZXID_NONE,
} from '@zabra/protocol';
import {
  type Body,
  createBody,
  multiBody,
  NO_BODY,
  pathBody,
  pathVersionBody,
  pathWatchBody,
  setDataBody,
} from '../../ops/state-fixture.test-kit.ts';
import { eventsOf, type FixtureClient, type Reply } from '../fixture-client.test-kit.ts';
import { ServerFixture } from '../server-fixture.test-kit.ts';

const ONE = Uint8Array.of(1);
const TWO = Uint8Array.of(2);

/** The events that a client gets for its own writes, on a tree with /a and its ephemeral /e. */
const OWN_WRITES: readonly [opcode: number, body: Body, told: string[]][] = [
  [OpCode.create, createBody('/b'), ['1 /b', '4 /']],
  [OpCode.create2, createBody('/b'), ['1 /b', '4 /']],
  [OpCode.createContainer, createBody('/b'), ['1 /b', '4 /']],
  [OpCode.setData, setDataBody('/a', 'x'), ['3 /a']],
  [OpCode.delete, pathVersionBody('/a', -1), ['2 /a', '4 /']],
  [
    OpCode.multi,
    multiBody([{ type: OpCode.delete, request: { path: '/a', version: 0 } }]),
    ['2 /a', '4 /'],
  ],
  [OpCode.closeSession, NO_BODY, ['2 /e', '4 /']],
];

const READS = [
  OpCode.exists,
  OpCode.getData,
  OpCode.getChildren,
  OpCode.getChildren2,
  OpCode.getACL,
  OpCode.getAllChildrenNumber,
  OpCode.sync,
];

describe('watches', () => {
  it('trap 46: notify the writer before its own reply', () => {
    for (const [opcode, body, told] of OWN_WRITES) {
      const fixture = new ServerFixture();
      const client = fixture.client();
      client.create(1, '/a', ONE);
      client.create(2, '/e', null, 1);
      client.request(3, OpCode.getChildren, pathWatchBody('/', true));
      client.request(4, OpCode.addWatch, pathVersionBody('/', AddWatchMode.PERSISTENT_RECURSIVE));
      client.request(5, opcode, body);
      fixture.run();
      const replies = client.replies().slice(4);
      assert.deepEqual(eventsOf(replies), told, opName(opcode));
      assert.deepEqual([replies.length, replies.at(-1)?.xid], [told.length + 1, 5]);
      for (const { zxid } of replies) assert.equal(zxid, replies.at(-1)?.zxid);
    }
  });

  it('trap 46: notify a reader before it can see the change', () => {
    for (const opcode of READS) {
      const fixture = new ServerFixture();
      const [reader, writer] = [fixture.client(), fixture.client()];
      writer.create(1, '/a', ONE);
      fixture.run();
      reader.getData(1, '/a', true);
      fixture.run();
      writer.setData(2, '/a', TWO);
      // The reader sends a request in every turn while the write is in flight.
      for (let xid = 2; xid < 2 + TURNS_MAX; xid++) {
        reader.request(xid, opcode, opcode === OpCode.sync ? pathBody('/a') : pathWatchBody('/a'));
        fixture.turn();
      }
      fixture.run();
      const replies = reader.replies();
      const told = replies.findIndex(({ xid }) => xid === -1);
      const zxid = replies[told]?.zxid ?? assert.fail('It is not told');
      const isLate = replies.map((reply) => reply.zxid >= zxid);
      assert.deepEqual([isLate.indexOf(true), isLate.lastIndexOf(false)], [told, told - 1]);
      assert.ok(told > 0 && told < TURNS_MAX, 'or it tests nothing');
    }
  });

  it('trap 46: restored by a late setWatches fire before its reply', () => {
    for (const opcode of [OpCode.setWatches, OpCode.setWatches2]) {
      const fixture = new ServerFixture();
      const client = fixture.client();
      client.create(1, '/a');
      fixture.run();
      client.request(-8, opcode, (w) => {
        w.zxid(0);
        const lists = [['/a', '/gone'], ['/a'], [], [], []];
        for (const paths of lists.slice(0, opcode === OpCode.setWatches ? 3 : 5)) {
          w.int(paths.length);
          for (const path of paths) w.string(path);
        }
      });
      fixture.run();
      const replies = client.replies().slice(1);
      assert.deepEqual(eventsOf(replies), ['3 /a', '2 /gone', '1 /a']);
      assert.deepEqual(
        replies.map(({ xid, zxid }) => [xid, zxid === -1]),
        [
          [-1, true],
          [-1, true],
          [-1, true],
          [-8, false],
        ],
      );
    }
  });

  it('trap 44: end with their connection', () => {
    const fixture = new ServerFixture();
    const [watcher, writer] = [fixture.client(), fixture.client()];
    writer.create(1, '/a');
    fixture.run();
    watcher.getData(1, '/a', true);
    fixture.run();
    assert.equal(fixture.view.watchCount, 1);
    watcher.hangUp();
    assert.equal(fixture.view.watchCount, 0);
  });
});

/** More turns than a write takes from its client's socket to its reply. */
const TURNS_MAX = 12;

/** Formats the fields of a reply that the changes below affect. */
function shown(opcode: number, { err, body }: Reply): string {
  if (err !== 'OK') return err;
  const r = new JuteReader().reset(body, 0, body.length);
  if (opcode === OpCode.getChildren) return `${r.int()} children`;
  r.skip(body.length - STAT_BYTES);
  const { version, numChildren } = readStat(r);
  return `version ${version}, ${numChildren} children`;
}

type Act = (client: FixtureClient) => void;

const set: Act = (client) => client.setData(2, '/a', TWO);
const breed: Act = (client) => client.create(2, '/a/c');
const remove: Act = (client) => client.request(2, OpCode.delete, pathVersionBody('/a', -1));

/** A read with a watch, another client's concurrent change, and the read's result afterwards. */
const READ_AND_CHANGED: readonly [opcode: number, path: string, change: Act, after: string][] = [
  [OpCode.getData, '/a', set, 'version 1, 0 children'],
  [OpCode.getData, '/a', remove, 'NONODE'],
  [OpCode.exists, '/a', set, 'version 1, 0 children'],
  [OpCode.exists, '/a', remove, 'NONODE'],
  [OpCode.exists, '/n', (client) => client.create(2, '/n'), 'version 0, 0 children'],
  [OpCode.getChildren, '/a', breed, '1 children'],
  [OpCode.getChildren, '/a', remove, 'NONODE'],
  [OpCode.getChildren2, '/a', breed, 'version 0, 1 children'],
  [OpCode.getChildren2, '/a', remove, 'NONODE'],
];

describe('a read that sets a watch', () => {
  for (const isBehindWrite of [false, true]) {
    const when = isBehindWrite ? 'that waits for a write' : 'answered at once';
    for (const [opcode, path, change, after] of READ_AND_CHANGED) {
      const what = `${opName(opcode)} of ${path}, ${when}`;
      it(`trap 45: ${what}: shows ${after} or is notified, for any timing`, () => {
        const outcomes = new Set<string>();
        const read: Act = (client) => {
          if (isBehindWrite) client.create(8, '/w');
          client.request(9, opcode, pathWatchBody(path, true));
        };
        for (let turns = 0; turns <= TURNS_MAX; turns++) {
          for (const readerIsFirst of [true, false]) {
            const fixture = new ServerFixture();
            const [reader, writer] = [fixture.client(), fixture.client()];
            writer.create(1, '/a', ONE);
            fixture.run();
            if (readerIsFirst) read(reader);
            else change(writer);
            for (let count = 0; count < turns; count++) fixture.turn();
            if (readerIsFirst) change(writer);
            else read(reader);
            fixture.run();
            const replies = reader.replies();
            const at = replies.findIndex(({ xid }) => xid === 9);
            const told = replies.findIndex(({ xid }) => xid === -1);
            const sees = shown(opcode, replies[at] ?? assert.fail('No answer')) === after;
            assert.equal(
              told >= 0,
              !sees,
              `${turns} turns between, reader first: ${readerIsFirst}`,
            );
            if (told >= 0) assert.ok(told > at, 'the event follows the data that it is about');
            outcomes.add(sees ? 'sees' : 'told');
          }
        }
        assert.deepEqual([...outcomes].sort(), ['sees', 'told'], 'or it tests nothing');
      });
    }
  }

  it('trap 45: setWatches reports a change or sets the watch, for any timing', () => {
    for (let turns = 0; turns <= TURNS_MAX; turns++) {
      const fixture = new ServerFixture();
      const [watcher, writer] = [fixture.client(), fixture.client()];
      writer.create(1, '/a', ONE);
      fixture.run();
      const seen = fixture.server.state.lastProcessedZxid;
      writer.setData(2, '/a', TWO);
      for (let count = 0; count < turns; count++) fixture.turn();
      watcher.request(7, OpCode.setWatches, (w) => {
        w.zxid(seen);
        w.int(1);
        w.string('/a');
        w.int(0);
        w.int(0);
      });
      fixture.run();
      const events = watcher.replies().filter(({ xid }) => xid === ZXID_NONE);
      assert.deepEqual(eventsOf(events), ['3 /a'], `${turns} turns between`);
    }
  });
});
