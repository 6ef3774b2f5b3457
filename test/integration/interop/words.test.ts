/**
 * Compares the four-letter words of Apache and Zabra, standalone and in an ensemble, after the same
 * client operations on a fresh server. The output must match except for times, ports, IDs and the
 * order of unordered items.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { connect, type ZooKeeperClient } from '@zabra/client';
import { TestEnsemble } from '../process/ensemble.ts';
import { askSrvr, askWord } from '../process/four-letter-word.ts';
import type { ServerKind } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';

const APACHE = 'apache-3.9.5';
const DEADLINE_MS = 30_000;
const WORDS = ['cons', 'dump', 'wchs', 'wchc', 'wchp', 'hash', 'gtmk', 'crst', 'isro', 'ruok'];

/** Normalizes the values that vary between runs. */
const NORMAL: readonly (readonly [RegExp, string])[] = [
  [/127\.0\.0\.1:\d+/g, 'H:P'],
  [/0x[0-9a-f]{13,16}/g, 'SESSION'],
  [/(est|lresp|llat|minlat|avglat|maxlat)=\d+/g, '$1=N'],
  // The number of pings varies, and Apache may not have counted its last reply yet.
  [/queued=\d+,recved=\d+,sent=\d+,sid/g, 'queued=N,recved=N,sent=N,sid'],
  // Apache lists sets that have become empty as well.
  [/^0 expire at .*\n/gm, ''],
  [/Sets \(\d+\)/g, 'Sets (N)'],
  [/\w{3} \w{3} \d\d \d\d:\d\d:\d\d \w+ \d{4}/g, 'DATE'],
];

/** Normalizes the text and sorts each list, keeping indented lines with their parent line. */
function normal(text: string): string {
  const plain = NORMAL.reduce((done, [pattern, by]) => done.replaceAll(pattern, by), text);
  const lists = plain.split(/(?<=:\n)(?!\t)/);
  return lists
    .map((list) => {
      const rows = list.split(/(?<=\n)(?!\t)/).map((row) => {
        const [head = '', ...below] = row.split(/(?<=\n)/);
        return [head, ...below.toSorted()].join('');
      });
      return rows.toSorted().join('');
    })
    .join('');
}

function ignore(): void {}

/** Creates some of each kind of state that the four-letter words report. */
async function act(zk: ZooKeeperClient): Promise<void> {
  for (let index = 0; index < 130; index++) await zk.create(`/n${index}`, `${index}`);
  for (const name of ['/e1', '/e2']) await zk.create(name, 'x', { ephemeral: true });
  await zk.getData('/n1', { watch: ignore });
  await zk.exists('/later', { watch: ignore });
  await zk.getChildren('/n2', { watch: ignore });
  await zk.addWatch('/n3', { recursive: true });
  await zk.addWatch('/n4');
}

/** Returns a standalone server's response to each word. */
async function saidBy(kind: ServerKind): Promise<readonly string[]> {
  const said: string[] = [];
  await TestEnsemble.run({ kinds: [kind] }, async (ensemble) => {
    await ensemble.start();
    const [server] = ensemble.servers;
    const port = server?.clientPort ?? 0;
    const zk = await connect(ensemble.connectString, { sessionTimeoutMs: 20_000 });
    await act(zk);
    for (const word of WORDS) said.push(`${word}: ${normal(await askWord(port, word))}`);
    said.push(`cons after crst: ${normal(await askWord(port, 'cons'))}`);
    said.push(`stmk: ${await askWord(port, `stmk${String.fromCharCode(0, 0, 0, 0, 0, 0, 1, 2)}`)}`);
    said.push(`gtmk after stmk: ${await askWord(port, 'gtmk')}`);
    said.push(`stmk without a mask: ${await askWord(port, 'stmk')}`);
    await zk.close();
    // Apache replies to closeSession before it removes the connection's watches.
    if (kind === APACHE) {
      await waitFor('the watches to go', DEADLINE_MS, async () =>
        (await askWord(port, 'wchs')).startsWith('0 connections'),
      );
    }
    for (const word of ['wchs', 'wchc', 'wchp']) {
      said.push(`${word} of nobody: ${await askWord(port, word)}`);
    }
  });
  return said;
}

/** Masks the digests, because they depend on timestamps. */
function withoutDigests(said: readonly string[]): readonly string[] {
  return said.map((text) => (text.startsWith('hash') ? text.replace(/: \d+\n/g, ': D\n') : text));
}

describe('four-letter words of Zabra and Apache servers', { concurrency: 1 }, () => {
  it('standalone: print the same output', async () => {
    const apache = withoutDigests(await saidBy(APACHE));
    assert.equal(apache.length, WORDS.length + 7);
    assert.match(apache.join(), /hash: 80: D\n/);
    assert.deepEqual(withoutDigests(await saidBy('zabra')), apache);
  });

  it('in one ensemble: print the same for shared state', async () => {
    await TestEnsemble.run({ kinds: ['zabra', APACHE, APACHE] }, async (ensemble) => {
      await ensemble.start();
      const ports = ensemble.servers.map(({ clientPort }) => clientPort);
      const clients: ZooKeeperClient[] = [];
      for (const port of ports) clients.push(await connect(`127.0.0.1:${port}`));
      const [first] = clients;
      if (first !== undefined) await act(first);
      for (const zk of clients) await zk.sync('/');
      const hashes = await Promise.all(ports.map((port) => askWord(port, 'hash')));
      const leader = (await ensemble.leader()).clientPort;
      // A start may take more than one election.
      const epoch = /^0x([0-9a-f]+)[0-9a-f]{8}$/.exec((await askSrvr(leader, 'Zxid')) ?? '')?.[1];
      assert.match(String(hashes[0]), new RegExp(`^${epoch}00000080: -?\\d+\n$`));
      assert.deepEqual(new Set(hashes).size, 1, hashes.join());
      const dumps = await Promise.all(
        ports.filter((port) => port !== leader).map((port) => askWord(port, 'dump')),
      );
      const known = dumps.map((text) => {
        assert.match(text, /^SessionTracker dump:\nGlobal Sessions\(3\):\n/);
        return normal(text.slice(0, text.indexOf('Connections dump:'))).replaceAll('SESSION', '');
      });
      assert.equal(known.length, 2);
      assert.equal(known[0], known[1]);
      for (const zk of clients) await zk.close();
    });
  });
});
