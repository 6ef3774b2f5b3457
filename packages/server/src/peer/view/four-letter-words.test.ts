/**
 * Compares four-letter words byte for byte with the output of real servers
 * (test/golden/operations/4lw), then tests them through the client port.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { int64Decimal } from '@zabra/protocol';
import { DigestLog } from '../../ops/base/digest-log.ts';
import { ServerFixture } from '../server-fixture.test-kit.ts';
import { javaDouble } from './four-letter-words.ts';
import {
  answerOf,
  connectionOf,
  golden,
  listsOf,
  PLAIN,
  statsOf,
  viewOf,
} from './word-view.test-kit.ts';

describe('output of real servers', () => {
  it('srvr of a follower', () => {
    const stats = statsOf(109, 121, [10_000, 50_247, 114]);
    const view = viewOf({ stats, mode: 'follower', zxid: 0x10000003b, znodeCount: 9 });
    const text = answerOf('srvr', viewOf({ ...view, connectionCount: 2 }));
    assert.equal(text, golden('srvr-follower.txt'));
  });

  it('srvr of a leader, with the sizes of its proposals', () => {
    const stats = statsOf(97, 109, [10_000, 36_143, 111]);
    for (const bytes of [36, 50, 99]) stats.proposalBytes.add(bytes);
    const view = viewOf({ stats, mode: 'leader', zxid: 0x10000003b, znodeCount: 9 });
    const text = answerOf('srvr', viewOf({ ...view, connectionCount: 2 }));
    assert.equal(text, golden('srvr-leader.txt'));
  });

  it('srvr of a leader before its first proposal', () => {
    const text = answerOf('srvr', viewOf({ mode: 'leader' }));
    assert.match(text ?? '', /\nProposal sizes last\/min\/max: -1\/-1\/-1\n$/);
  });

  it('stat of a standalone server', () => {
    const stats = statsOf(32, 33, [10, 12, 6]);
    const connections = [connectionOf(41_622, 'session', 20, 20), connectionOf(48_644, null, 1, 0)];
    const view = viewOf({ stats, zxid: 0x159, znodeCount: 21, connectionCount: 2 });
    const text = answerOf('stat', {
      ...view,
      lists: listsOf({ connections: () => connections.values() }),
    });
    assert.equal(text, golden('stat-standalone.txt'));
  });

  it('conf of a standalone server', () => {
    const clientAddress = { host: '127.0.0.1', port: 25_110 };
    const directory = '/var/lib/zookeeper/version-2';
    const config = { ...PLAIN, clientAddress, dataDir: directory, dataLogDir: directory };
    const text = answerOf('conf', viewOf({ config, directoryBytes: () => 67_109_358 }));
    assert.equal(text, golden('conf-standalone.txt'));
  });

  it('conf of a follower', () => {
    const wanted = golden('conf-follower.txt');
    const directory = '/var/lib/zookeeper/version-2';
    const config = {
      ...PLAIN,
      ensemble: { members: [], groups: new Map(), weights: new Map(), version: 0 },
      clientAddress: { host: '127.0.0.1', port: 25_201 },
      dataDir: directory,
      dataLogDir: directory,
    };
    const view = viewOf({
      config,
      directoryBytes: () => 67_109_602,
      ensembleText: wanted.slice(wanted.indexOf('server.1')),
      electionPort: 25_221,
      quorumPort: 25_211,
    });
    assert.equal(answerOf('conf', view), wanted);
  });

  it('envi', () => {
    const wanted = golden('envi-leader.txt');
    const [[, versionText = ''] = [], ...environment] = wanted
      .trimEnd()
      .split('\n')
      .slice(1)
      .map(
        (line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)] as const,
      );
    const config = { ...PLAIN, versionText, environment: () => environment };
    assert.equal(answerOf('envi', viewOf({ config })), wanted);
  });

  it('of a server that is not serving', () => {
    const wanted = JSON.parse(golden('_not-serving.json')) as Record<string, string>;
    const view = viewOf({ serving: false, config: { ...PLAIN, fourLetterWords: new Set(['*']) } });
    for (const [word, text] of Object.entries(wanted)) {
      assert.equal(answerOf(word, view), text, word);
    }
  });
});

describe('answerWord', () => {
  it('answers enabled commands and always srvr, and reports disabled ones', () => {
    const rows: [enabled: string[], word: string, isAnswered: boolean][] = [
      [[], 'srvr', true],
      [[], 'ruok', false],
      [['ruok'], 'ruok', true],
      [['ruok'], 'stat', false],
      [['*'], 'stat', true],
    ];
    for (const [enabled, word, isAnswered] of rows) {
      const config = { ...PLAIN, fourLetterWords: new Set(enabled) };
      const refusal = `${word} is not executed because it is not in the whitelist.\n`;
      assert.equal(answerOf(word, viewOf({ config })) !== refusal, isAnswered);
    }
  });

  it('transfers leadership only for explicitly whitelisted commands', () => {
    const rows: readonly [word: string, enabled: string[], can: boolean, answer: RegExp][] = [
      ['ydld', ['ydld'], true, /^Sent yield leadership request to leader\.$/],
      ['ydld', ['ydld'], false, /^Failed to send yield leadership request to leader\.$/],
      ['rqld', ['rqld'], true, /^Sent leadership request to leader\.$/],
      ['rqld', ['rqld'], false, /^Failed to send leadership request to leader\.$/],
      ['ydld', ['*'], true, /^ydld is not executed because it is not in the whitelist\.\n$/],
      ['rqld', ['*', 'ydld'], true, /^rqld is not executed/],
    ];
    for (const [word, enabled, can, answer] of rows) {
      const asked: string[] = [];
      const view = viewOf({
        config: { ...PLAIN, fourLetterWords: new Set(enabled) },
        yieldLead: () => asked.push('ydld') > 0 && can,
        requestLead: () => asked.push('rqld') > 0 && can,
      });
      const text = answerOf(word, view) ?? '';
      assert.match(text, answer);
      assert.deepEqual(asked, text.includes('not executed') ? [] : [word]);
    }
  });

  it('recognizes every four-letter word of ZooKeeper 3.9.5', () => {
    const words =
      'conf cons crst dirs dump envi gtmk hash isro mntr ruok srst srvr stat stmk wchc wchp wchs';
    for (const word of words.split(' ')) assert.notEqual(answerOf(word, viewOf({})), null, word);
  });

  it('recognizes no other command, not even inherited object properties', () => {
    for (const word of ['reqs', 'RUOK', 'toString', '__proto__', 'kill', '']) {
      assert.equal(answerOf(word, viewOf({})), null);
    }
  });

  it('srst resets the counters', () => {
    const view = viewOf({ stats: statsOf(5, 6, [1, 2, 3]) });
    assert.equal(answerOf('srst', view), 'Server stats reset.\n');
    assert.match(answerOf('srvr', view) ?? '', /min\/avg\/max: 0\/0\.0\/0\nReceived: 0\nSent: 0\n/);
  });
});

describe('the trace mask', () => {
  it('is shown and set, and a request without its eight bytes gets no reply', () => {
    const view = viewOf({});
    assert.equal(answerOf('gtmk', view), '306');
    const mask = Uint8Array.of(0, 0, 0, 1, 0, 0, 0, 2, 0xff);
    assert.equal(answerOf('stmk', view, mask.subarray(0, 7)), '');
    assert.equal(answerOf('stmk', view, mask), '4294967298');
    assert.equal(answerOf('gtmk', view), '4294967298');
    assert.equal(answerOf('stmk', view, new Uint8Array(8).fill(0xff)), '-1');
    assert.equal(answerOf('gtmk', { ...view, serving: false }), '-1');
  });

  it('follows its four-letter word on the connection', () => {
    const fixture = new ServerFixture();
    const client = fixture.connect();
    client.sendRaw(Buffer.from('stm'));
    fixture.run();
    client.sendRaw(Buffer.from('k\0\0\0\0\0\0\x01\0\n'));
    fixture.run();
    assert.equal(Buffer.from(client.raw()).toString(), '256');
    const short = fixture.connect();
    short.sendRaw(Buffer.from('stmk\0'));
    fixture.run();
    assert.equal(short.raw().length, 0);
    assert.equal(short.closed, 'gently');
  });
});

describe('hash', () => {
  it('has a digest for every 128th zxid, newest last, and drops the oldest', () => {
    const digests = new DigestLog();
    const view = viewOf({ lists: listsOf({ digests }) });
    assert.equal(answerOf('hash', view), '');
    digests.onApplied(0x80, 6, 0x7bd2ea94);
    digests.onApplied(0x81, 1, 1);
    digests.onApplied(0x100, 6, 0xf284f1c0);
    assert.equal(answerOf('hash', view), golden('hash-standalone.txt'));
    digests.onApplied(0x180, 0xffff_ffff, 0xffff_fffe);
    assert.match(answerOf('hash', view) ?? '', /\n180: -2\n$/);
    for (let entry = 4; entry < 2000; entry++) digests.onApplied(entry * 128, 0, 0);
    const lines = (answerOf('hash', view) ?? '').trimEnd().split('\n');
    assert.deepEqual([lines.length, lines.at(-1)], [1024, '3e780: 0']);
  });

  it('shows the digest of the tree of the server', () => {
    const fixture = new ServerFixture();
    const client = fixture.client();
    for (let xid = 1; xid < 128; xid++) client.create(xid, `/n${xid}`);
    fixture.run();
    assert.equal(fixture.server.state.lastProcessedZxid, 128);
    const { hi, lo } = fixture.server.state.digest();
    const asker = fixture.connect();
    asker.sendRaw(Buffer.from('hash'));
    fixture.run();
    assert.equal(Buffer.from(asker.raw()).toString(), `80: ${int64Decimal(hi | 0, lo | 0)}\n`);
  });
});

describe('javaDouble', () => {
  it('always prints a fraction, rounded half up to four places, without trailing zeros', () => {
    const rows: [number, string][] = [
      [0, '0.0'],
      [5, '5.0'],
      [5.4, '5.4'],
      [1 / 3, '0.3333'],
      [2 / 3, '0.6667'],
      [0.000_04, '0.0'],
      [12.000_05, '12.0001'],
    ];
    for (const [value, text] of rows) assert.equal(javaDouble(value), text);
  });
});

describe('a four-letter word on a connection', () => {
  it('is answered without a header, then closed; what follows it is ignored', () => {
    const fixture = new ServerFixture();
    for (const tail of ['', '\n', '\r\n', 'stat', 'x'.repeat(5000)]) {
      const client = fixture.connect();
      client.sendRaw(Buffer.from(`ruok${tail}`));
      fixture.run();
      assert.equal(Buffer.from(client.raw()).toString(), 'imok');
      assert.equal(client.closed, 'gently');
    }
  });

  it('may arrive in pieces', () => {
    const fixture = new ServerFixture();
    const client = fixture.connect();
    for (const letter of 'ruok') {
      client.sendRaw(Buffer.from(letter));
      fixture.run();
    }
    assert.equal(Buffer.from(client.raw()).toString(), 'imok');
  });

  it('that is unknown closes the connection silently', () => {
    const fixture = new ServerFixture();
    const client = fixture.connect();
    client.sendRaw(Buffer.from('what'));
    fixture.run();
    assert.equal(client.closed, 'cut');
    assert.equal(client.raw().length, 0);
    assert.equal(fixture.server.stats.malformedRequestCount, 1);
  });

  it('is not recognized once the connection has a session', () => {
    const fixture = new ServerFixture();
    const client = fixture.client();
    client.sendRaw(Buffer.from('ruok'));
    fixture.run();
    assert.equal(client.closed, 'cut');
    assert.equal(client.raw().length, 0);
  });

  it('shows the connection itself', () => {
    const fixture = new ServerFixture();
    fixture.client();
    const client = fixture.connect('10.0.0.9', 999);
    client.sendRaw(Buffer.from('stat'));
    fixture.run();
    const text = Buffer.from(client.raw()).toString();
    assert.match(text, /\n \/10\.0\.0\.9:999\[0\]\(queued=0,recved=1,sent=0\)\n/);
    assert.match(text, /\nConnections: 2\nOutstanding: 0\nZxid: 0x1\nMode: standalone\n/);
    assert.match(text, /\nNode count: 5\n$/);
  });

  it('is answered while the server is not serving', () => {
    const fixture = new ServerFixture();
    fixture.endRole();
    for (const [word, text] of [
      ['ruok', 'imok'],
      ['isro', 'null'],
      ['stat', 'This ZooKeeper instance is not currently serving requests\n'],
    ] as const) {
      const client = fixture.connect();
      client.sendRaw(Buffer.from(word));
      fixture.run();
      assert.equal(Buffer.from(client.raw()).toString(), text);
    }
  });
});
