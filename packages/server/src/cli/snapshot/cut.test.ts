/** Tests that a history cut after any transaction yields the server's state at that point. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { connect } from '@zabra/client';
import { freePort } from '../../host/free-ports.test-kit.ts';
import { makeDirectory, type Program, runZabra, waitForWord } from '../../host/program.test-kit.ts';
import { type Moment, parseMoment } from '../../offline/cut.ts';
import { loadHistory } from '../../offline/stored-history.ts';
import { LiveTree } from '../../subtree/live-tree.ts';
import { StoredTree } from '../../subtree/stored-tree.ts';
import { contentsOf } from '../../subtree/trees.test-kit.ts';

const NOW = Date.parse('2026-12-24T12:00:00');

describe('parseMoment', () => {
  const rows: readonly (readonly [text: string, wanted: Moment])[] = [
    ['0x1f', { zxid: 31 }],
    ['0x500000001', { zxid: 0x500000001 }],
    ['2026-12-24T10:00:05Z', { timeMs: Date.UTC(2026, 11, 24, 10, 0, 5) }],
    ['2026-12-24T10:00:05.250Z', { timeMs: Date.UTC(2026, 11, 24, 10, 0, 5, 250) }],
    ['2026-12-24T10:00:05+02:00', { timeMs: Date.UTC(2026, 11, 24, 8, 0, 5) }],
    ['2026-12-24 10:00:05', { timeMs: Date.parse('2026-12-24T10:00:05') }],
    ['2026-12-24 10:00', { timeMs: Date.parse('2026-12-24T10:00') }],
    ['10:00:05', { timeMs: Date.parse('2026-12-24T10:00:05') }],
    ['10:00', { timeMs: Date.parse('2026-12-24T10:00') }],
  ];
  for (const [text, wanted] of rows) {
    it(`reads ${text}`, () => assert.deepEqual(parseMoment(text, NOW), wanted));
  }
  for (const text of ['', 'yesterday', '1f', '25:00', '2026-13-01', '24.12.2026', '0x', '5']) {
    it(`refuses "${text}"`, () => {
      assert.throws(() => parseMoment(text, NOW), {
        message: new RegExp(`"${text}": .* Expected 20`),
      });
    });
  }
});

describe('loadHistory', () => {
  const home = makeDirectory();
  const states: { readonly zxid: number; readonly contents: readonly string[] }[] = [];
  let server: Program;

  before(async () => {
    const port = await freePort();
    const lines = [`dataDir=${home}`, `clientPort=${port}`, 'snapCount=12', 'preAllocSize=64'];
    fs.writeFileSync(path.join(home, 'zoo.cfg'), lines.join('\n'));
    server = runZabra('server', path.join(home, 'zoo.cfg'));
    await waitForWord(port, 'srvr', /Mode: standalone/);
    const client = await connect(`127.0.0.1:${port}`);
    for (let n = 0; n < 60; n++) {
      if (n % 4 === 3) await client.delete(`/a${n - 1}`);
      else if (n % 4 === 2) await client.create(`/a${n}`, `${n}`);
      else if (n % 4 === 1) await client.setData('/', `${n}`);
      else await client.create(`/b${n}`, null, { container: false });
      const contents = await contentsOf({ tree: new LiveTree(client), root: '/' });
      states.push({ zxid: Number(client.lastZxid), contents });
    }
    await client.close();
  });
  after(async () => {
    server.process.kill();
    await server.ended;
    fs.rmSync(home, { recursive: true });
  });

  it('returns the state after a given transaction, while a server is running', async () => {
    for (const { zxid, contents } of states) {
      const { store, cut } = await loadHistory(home, { zxid });
      assert.equal(cut?.zxid, zxid);
      const tree = new StoredTree(store.state.database.tree);
      assert.deepEqual(await contentsOf({ tree, root: '/' }), contents, `at ${zxid}`);
    }
  });

  it('selects the last transaction to load by timestamp', async () => {
    const { cut } = await loadHistory(home, { zxid: 30 });
    const timeMs = cut?.timeMs ?? 0;
    const { cut: same } = await loadHistory(home, { timeMs });
    assert.equal(same?.timeMs, timeMs);
    assert.ok((same?.zxid ?? 0) >= 30);
    const { cut: older } = await loadHistory(home, { timeMs: timeMs - 1 });
    assert.ok((older?.timeMs ?? timeMs) < timeMs);
    await assert.rejects(loadHistory(home, { timeMs: 1 }), {
      message: /all of its data is newer$/,
    });
  });

  it('refuses a log that was damaged, and one that has a gap', async () => {
    const copy = makeDirectory();
    // The lock file of a running server is a socket.
    const isFile = (file: string): boolean => !file.endsWith('zabra.lock');
    fs.cpSync(home, copy, { recursive: true, filter: isFile });
    const directory = path.join(copy, 'version-2');
    const logs = fs.readdirSync(directory).filter((name) => name.startsWith('log.'));
    const [first = ''] = logs.toSorted(
      (a, b) => parseInt(a.slice(4), 16) - parseInt(b.slice(4), 16),
    );
    for (const name of fs.readdirSync(directory)) {
      // Remove later snapshots, which would make the damaged log file unnecessary.
      if (name.startsWith('snapshot.') && name !== 'snapshot.0')
        fs.rmSync(path.join(directory, name));
    }
    const file = path.join(directory, first);
    const bytes = fs.readFileSync(file);
    bytes[200] = (bytes[200] ?? 0) ^ 0xff;
    fs.writeFileSync(file, bytes);
    const message = /^Cannot use the history in ".*": /;
    await assert.rejects(loadHistory(copy, null), { message });
    await assert.rejects(loadHistory(copy, { zxid: 40 }), { message });
    fs.rmSync(copy, { recursive: true });
  });
});
