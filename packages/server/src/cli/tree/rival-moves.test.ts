/** Tests that a move loses nothing if it is suspended at any request while another move runs. */

import assert from 'node:assert/strict';
import { after, before, it } from 'node:test';
import { connect, getText, type ZooKeeperClient } from '@zabra/client';
import { startServers, type TestServers } from '../../testing/index.ts';
import { Progress } from '../terminal/progress.ts';
import { hookedClient } from './hooked-client.test-kit.ts';
import { LiveTree } from '../../subtree/live-tree.ts';
import { move } from './moving.ts';
import { PlainTree } from '../../subtree/trees.test-kit.ts';
import { copy, type Target } from './writing.ts';

const NAMES = ['/a', '/a/x', '/b'];
const progress = new Progress('Looked at');
const silent = (): void => {};
let servers: TestServers;
let client: ZooKeeperClient;
let count = 0;

before(async () => {
  servers = await startServers();
  client = await connect(servers.connectString);
});
after(async () => {
  await client.close();
  await servers.stop();
});

const at = (root: string, session = client): Target => ({ tree: new LiveTree(session), root });
const moveQuietly = (from: string, to: string, session = client) =>
  move(at(from, session), at(to, session), {}, progress, silent).catch(silent);

/** `meanwhile` runs while the first move is suspended. It returns the data that must survive. */
async function suspendEverywhere(
  targetData: string,
  meanwhile: (from: string, to: string) => Promise<string>,
): Promise<void> {
  for (let step = 0, hasStruck = true; hasStruck; step++) {
    const [from, to] = [`/from${++count}`, `/to${count}`];
    for (const name of ['', ...NAMES]) {
      await Promise.all([client.create(from + name, 'v1'), client.create(to + name, targetData)]);
    }
    let [left, suspension] = [step, Promise.resolve('v1')];
    const session = hookedClient(client, async () => {
      if (left-- === 0) suspension = meanwhile(from, to);
      await suspension;
    });
    await moveQuietly(from, to, session);
    hasStruck = left < 0;
    for (const name of NAMES) {
      const found = await Promise.all([from, to].map((root) => getText(client, root + name)));
      assert.ok(found.includes(await suspension), `${name} at request ${step}: ${found}`);
    }
  }
}

it('a repeated move', () =>
  suspendEverywhere('v0', async (from, to) => {
    const writes = NAMES.map((name) => ({ op: 'setData', path: from + name, data: 'v2' }) as const);
    const isWritten = await client.multi(writes).then(Boolean, () => false);
    await moveQuietly(from, to);
    return isWritten ? 'v2' : 'v1';
  }));

it('an opposite move', () =>
  suspendEverywhere('v1', async (from, to) => {
    await moveQuietly(to, from);
    return 'v1';
  }));

it('a move back, after the marker was deleted', () =>
  suspendEverywhere('v1', async (from, to) => {
    await client.delete(`${from}/zabra-moving`).catch(silent);
    await moveQuietly(to, from);
    return 'v1';
  }));

it('an unfinished move protects its target from a recreated source', async () => {
  for (let step = 0, said = ''; !said.includes('Moved'); step++) {
    const [from, to] = [`/from${++count}`, `/to${count}`];
    for (const name of ['', ...NAMES]) await client.create(from + name, 'old');
    let left = step;
    const killed = hookedClient(client, () =>
      left-- <= 0 ? Promise.reject(new Error('killed')) : Promise.resolve(),
    );
    const print = (text: string): void => void (said += text);
    await move(at(from, killed), at(to, killed), { mirror: true }, progress, print).catch(silent);
    if (said.includes('Moved') || (await client.exists(from)) !== null) continue;
    await client.create(from);
    await client.create(`${from}/b`, 'new');
    const repeat = () => move(at(from), at(to), { mirror: true }, progress, silent);
    await assert.rejects(repeat(), /Both znodes are kept/);
    await client.delete(`${from}/b`);
    await repeat();
    for (const name of NAMES) assert.equal(await getText(client, to + name), 'old');
    assert.equal(await client.exists(`${from}.zabra-moved`), null);
  }
});

it('an invalid ACL erases nothing', async () => {
  await client.create('/typo', 'precious', { acl: [{ scheme: 'ip', id: '127.0.0.1', perms: 31 }] });
  const source = { data: Buffer.from('new'), acl: [{ scheme: 'digets', id: 'a:b', perms: 31 }] };
  const from = { tree: new PlainTree({ '/': source }), root: '/' };
  await assert.rejects(copy(from, at('/typo'), {}, progress, silent), /it is invalid/);
  assert.equal(await getText(client, '/typo'), 'precious');
});

it('the new ACL never exposes the old data of a target, whichever request fails', async () => {
  const own = { scheme: 'ip', id: '127.0.0.0/8', perms: 31 };
  for (const [scheme, id] of [
    ['world', 'anyone'],
    ['ip', '192.0.2.1'],
  ] as const) {
    const source = { data: Buffer.from('new'), acl: [own, { scheme, id, perms: 1 }] };
    const from = { tree: new PlainTree({ '/': source }), root: '/' };
    // Without the permission to write, the copy fails in the middle.
    for (const perms of [31, 17]) {
      const to = `/to${++count}`;
      await client.create(to, 'SECRET', { acl: [{ ...own, perms }] });
      let isExposed = false;
      const peek = async (): Promise<void> => {
        const [{ acl }, text] = await Promise.all([client.getACL(to), getText(client, to)]);
        isExposed ||= text === 'SECRET' && acl.some((entry) => entry.id === id);
      };
      await copy(from, at(to, hookedClient(client, peek)), {}, progress, silent).catch(silent);
      await peek();
      assert.deepEqual(
        [isExposed, await getText(client, to)],
        [false, perms === 31 ? 'new' : 'SECRET'],
      );
    }
  }
});
