/** Client-supplied text in metrics and reports is escaped and bounded. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AssertionError, OpCode, utf8Encode } from '@zabra/protocol';
import { createBody, pathVersionBody, pathWatchBody } from '../../ops/state-fixture.test-kit.ts';
import { ReportFixture } from '../report-fixture.test-kit.ts';
import { answerOf, viewOf } from './word-view.test-kit.ts';

const EPHEMERAL = 1;
const MEGABYTE = 1_000_000;
const FAILED = "failed; see the server's log.\n";

function namespacesOf(bed: ReportFixture, metric: string): (string | null)[] {
  return bed.view.metrics().flatMap(({ name, key }) => (name === metric ? [key] : []));
}

describe('namespaces in metrics', () => {
  it('are not created by reads of missing paths, however long or odd', () => {
    const bed = new ReportFixture();
    const client = bed.client();
    const paths = ['/x\nzk_made_up\t1\n', `/${'n'.repeat(MEGABYTE)}`, '/missing'];
    for (const path of paths) {
      for (const opcode of [OpCode.exists, OpCode.getData, OpCode.getChildren]) {
        assert.equal(bed.ask(client, opcode, pathWatchBody(path)), 'NONODE');
      }
    }
    assert.equal(bed.ask(client, OpCode.exists, pathWatchBody('/zookeeper')), 'OK');
    assert.deepEqual(namespacesOf(bed, 'read_per_namespace'), ['zookeeper']);
    assert.doesNotMatch(bed.word('mntr'), /made_up|nnnn/);
  });

  it('are kept up to 128 characters, and truncated beyond that', () => {
    const bed = new ReportFixture();
    const client = bed.client();
    for (const name of ['日'.repeat(128), '本'.repeat(129), 'n'.repeat(MEGABYTE)]) {
      assert.equal(bed.ask(client, OpCode.create, createBody(`/${name}`)), 'OK');
      assert.equal(bed.ask(client, OpCode.exists, pathWatchBody(`/${name}`)), 'OK');
    }
    const cut = ['本', 'n'].map((letter) => `${letter.repeat(128)}...[truncated]`);
    for (const metric of ['read_per_namespace', 'write_per_namespace']) {
      assert.deepEqual(namespacesOf(bed, metric), ['日'.repeat(128), ...cut]);
    }
  });

  it('do not collide in mntr when one looks like the encoding of another', () => {
    const bed = new ReportFixture();
    for (const path of ['/a b', '/a%20b']) bed.ask(bed.client(), OpCode.create, createBody(path));
    const keys = bed.word('mntr').match(/^\S+/gm) ?? [];
    assert.equal(new Set(keys).size, keys.length);
  });

  it('cannot forge a value for a parser that splits mntr at whitespace', () => {
    const bed = new ReportFixture();
    bed.ask(bed.client(), OpCode.create, createBody('/latency 999\u2028x'));
    const lines = bed.word('mntr').split('\n');
    assert.equal(lines.filter((line) => line.split(/\s/)[0] === 'zk_avg_latency').length, 1);
    assert.ok(lines.includes('zk_cnt_latency%20999\\u2028x_write_per_namespace\t1'));
    const monitor = JSON.parse(bed.command('monitor')) as Record<string, unknown>;
    assert.equal(monitor['cnt_latency 999\\u2028x_write_per_namespace'], 1);
  });

  it('are limited to 1000, and deleted ones free their slots', () => {
    const bed = new ReportFixture();
    const client = bed.client();
    bed.ask(client, OpCode.create, createBody('/old'));
    for (let index = 0; index < 1100; index++) {
      client.create(1, `/lock-${index}`);
      client.request(2, OpCode.delete, pathVersionBody(`/lock-${index}`, -1));
      if (index % 100 !== 99) continue;
      bed.run();
      assert.ok(namespacesOf(bed, 'write_per_namespace').length <= 1000);
    }
    bed.ask(client, OpCode.create, createBody('/new'));
    const names = namespacesOf(bed, 'write_per_namespace');
    assert.ok(names.includes('old') && names.includes('new'));
  });

  it('free a slot for a namespace that is used continuously', () => {
    const bed = new ReportFixture();
    const client = bed.client();
    const paths = Array.from({ length: 1001 }, (_, index) => `/old-${index}`);
    for (const path of paths) bed.ask(client, OpCode.create, createBody(path));
    for (const path of paths) bed.ask(client, OpCode.delete, pathVersionBody(path, -1));
    bed.ask(client, OpCode.create, createBody('/new'));
    for (const path of paths) bed.ask(client, OpCode.create, createBody(`/new${path}`));
    assert.ok(namespacesOf(bed, 'write_per_namespace').includes('new'));
  });
});

describe('paths in reports', () => {
  it('cannot forge lines in wchc and wchp, and are exact in JSON', () => {
    const bed = new ReportFixture();
    const client = bed.client();
    const path = '/a\n\t0xbad\r\n\x1b[2J\x9b';
    bed.ask(client, OpCode.addWatch, pathVersionBody(path, 0));
    const [session, shown] = [client.connection.session?.name, String.raw`/a\n\t0xbad\r\n\u001b`];
    assert.equal(bed.word('wchp'), `${shown}[2J\\u009b\n\t${session}\n\n`);
    assert.equal(bed.word('wchc'), `${session}\n\t${shown}[2J\\u009b\n\n`);
    for (const command of ['watches', 'watches_by_path']) {
      const json = bed.command(command);
      assert.doesNotMatch(json, /(?!\n)\p{Cc}/u);
      assert.ok(JSON.stringify(JSON.parse(json)).includes(JSON.stringify(path)));
    }
  });

  it('are kept up to 16384 characters, and truncated beyond that', () => {
    const bed = new ReportFixture();
    const client = bed.client();
    const [whole, long] = [`/${'日'.repeat(16_383)}`, `/${'本'.repeat(300_000)}`];
    for (const path of [whole, long]) {
      assert.equal(bed.ask(client, OpCode.create, createBody(path, { flags: EPHEMERAL })), 'OK');
      bed.ask(client, OpCode.exists, pathWatchBody(path, true));
    }
    for (const name of ['wchc', 'wchp', 'dump']) {
      for (const text of [bed.word(name), bed.command(name)]) {
        const found = new Set(text.match(/\/[日本][^"\n]*/g));
        assert.deepEqual(found, new Set([whole, `${long.slice(0, 16_384)}...[truncated]`]));
      }
    }
  });

  it('cannot inject terminal control codes through the members in conf', () => {
    const ensembleText = 'server.1=[fe80::1%\x1bc]:1:2:participant\nversion=0';
    assert.match(answerOf('conf', viewOf({ ensembleText })) ?? '', /%\\u001bc\].*\nversion=0$/);
  });

  it('CVE-2017-5637: wchp and wchc share a bounded amount of work per turn', () => {
    const bed = new ReportFixture();
    const paths = Array.from({ length: 3000 }, (_, index) => `/w/${index}`);
    bed.ask(bed.client(), OpCode.setWatches, (w) => {
      w.long(0, 0);
      for (const list of [[], paths, []]) {
        w.int(list.length);
        for (const path of list) w.string(path);
      }
    });
    const askers = Array.from({ length: 10 }, () => bed.connect());
    for (const [at, asker] of askers.entries()) asker.sendRaw(utf8Encode(at % 2 ? 'wchp' : 'wchc'));
    let total = 0;
    for (let isBusy = true; isBusy; ) {
      isBusy = bed.turn();
      const text = Buffer.concat(askers.map((asker) => asker.raw())).toString();
      const count = text.split('/w/').length - 1;
      assert.ok(count <= 2000, `One turn listed ${count} watches`);
      total += count;
    }
    assert.equal(total, askers.length * paths.length);
  });
});

describe('a report that throws', () => {
  function brokenBed(error: Error): ReportFixture {
    const bed = new ReportFixture();
    const fail = (): never => {
      throw error;
    };
    bed.view.directoryBytes = fail;
    bed.view.metrics = fail;
    bed.view.lists.watchReport = fail;
    return bed;
  }

  const errorsOf = ({ events }: ReportFixture): string[] =>
    events.flatMap(({ level, message }) => (level === 'error' ? [message] : []));

  // The first fails at once, the others while they are written.
  for (const name of ['dirs', 'mntr', 'wchp']) {
    it(`fails that request only, and is logged: ${name}`, () => {
      const bed = brokenBed(new RangeError('Invalid string length'));
      const client = bed.client();
      assert.ok(bed.word(name).endsWith(`${name} ${FAILED}`));
      assert.throws(() => bed.command(name), RangeError);
      const line = `Cannot produce the report "${name}": RangeError: Invalid string length`;
      assert.deepEqual(errorsOf(bed), [line, line]);
      assert.equal(bed.server.ready.exit, null);
      assert.equal(bed.ask(client, OpCode.create, createBody('/a')), 'OK');
    });

    it(`stops the server if it found a broken invariant: ${name}`, () => {
      assert.throws(() => brokenBed(new AssertionError('broken')).word(name), AssertionError);
      const bed = brokenBed(new AssertionError('broken'));
      assert.throws(() => bed.command(name), AssertionError);
      assert.equal(bed.server.ready.exit?.code, 1);
    });
  }

  it('propagates the error if the four-letter word changes the leadership', () => {
    const bed = new ReportFixture({ fourLetterWords: new Set(['ydld']) });
    bed.view.yieldLead = () => assert.fail('half done');
    assert.throws(() => bed.word('ydld'), /half done/);
  });
});
