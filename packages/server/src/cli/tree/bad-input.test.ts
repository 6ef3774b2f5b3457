/**
 * Tests errors in copies and imports: each prints one clear line, and a second run completes any
 * partial work.
 */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { CREATOR_ALL_ACL, connect, type ZooKeeperClient } from '@zabra/client';
import { makeDirectory, runZabra, ZABRA } from '../../host/program.test-kit.ts';
import { startServers, type TestServers } from '../../testing/index.ts';
import { Progress } from '../terminal/progress.ts';
import { LiveTree } from '../../subtree/live-tree.ts';
import { PlainTree } from '../../subtree/trees.test-kit.ts';
import { copy } from './writing.ts';
import type { Znode } from '../../subtree/znode.ts';

const home = makeDirectory();
let servers: TestServers;
let client: ZooKeeperClient;

before(async () => {
  servers = await startServers();
  client = await connect(servers.connectString, { auth: [{ scheme: 'digest', auth: 'bob:b' }] });
  await client.create('/app', 'x');
  await client.create('/secret', 'x', { acl: CREATOR_ALL_ACL });
});
after(async () => {
  await client.close();
  await servers.stop();
  fs.rmSync(home, { recursive: true });
});

/** Runs the command, and returns its exit code and its single line of output. */
async function run(...args: readonly string[]): Promise<string> {
  const places = args.map((word) => word.replace('HERE', servers.connectString));
  const program = runZabra('tree', ...places);
  const { code } = await program.ended;
  return `${code} ${program.out}${program.err}`;
}

describe('zabra tree', () => {
  const LOGIN = 'Authenticate with --auth digest:USER:PASSWORD';
  const rows: readonly (readonly [name: string, args: readonly string[], says: string])[] = [
    [
      'a wrong password',
      ['cp', 'HERE/secret', 'HERE/copy', '--auth', 'digest:bob:wrong'],
      `1 Cannot read "/secret": this session lacks the permission. ${LOGIN}\n`,
    ],
    [
      'a login without a scheme',
      ['ls', 'HERE/', '--auth', 'bob'],
      '1 Cannot use --auth: expected scheme:id, such as digest:USER:PASSWORD\n',
    ],
    [
      'a znode that is not there',
      ['cp', 'HERE/nothing', 'HERE/copy'],
      '1 Cannot copy "/nothing": it does not exist, or is ephemeral\n',
    ],
    [
      'a place that is not there',
      ['diff', 'HERE/nothing', 'HERE/app'],
      '2 Cannot read "/nothing": it does not exist\n',
    ],
    [
      'a locked znode among others',
      ['find', 'HERE/', '--name', 'sec*'],
      `0 /secret\nCannot read "/secret": this session lacks the permission. ${LOGIN}\n`,
    ],
    [
      'a locked znode alone',
      ['get', 'HERE/secret'],
      `1 Cannot read "/secret": this session lacks the permission. ${LOGIN}\n`,
    ],
    [
      'a file that is not there',
      ['import', './nothing.yaml', 'HERE/copy'],
      '1 Cannot read "./nothing.yaml": there is no such file\n',
    ],
    [
      'a place that cannot be written to',
      ['cp', 'HERE/app', './a.yaml'],
      '1 Cannot write to "./a.yaml": it is a file, expected servers such as zk1:2181/path\n',
    ],
    [
      'a pattern that is none',
      ['grep', '(', 'HERE/app'],
      '2 Cannot search for "(": Invalid regular expression: /(/u: Unterminated group\n',
    ],
  ];
  for (const [name, args, says] of rows) {
    it(`reports ${name} in one line`, async () => assert.equal(await run(...args), says));
  }

  it('changes nothing if the export file is invalid', async () => {
    const file = path.join(home, 'nonsense.yaml');
    fs.writeFileSync(file, '/: x\n/a: x\n/b: "x\n/c: x\n');
    const said = await run('import', file, 'HERE/imported');
    assert.match(said, /^1 Cannot read ".*nonsense\.yaml", line 3: .*quote\n$/);
    assert.equal(await client.exists('/imported'), null);
  });

  it('finishes a move, and reports a difference, when its output is closed', async () => {
    const unread = (...args: readonly string[]) => {
      const program = runZabra(
        'tree',
        ...args.map((word) => word.replace('HERE', servers.connectString)),
      );
      program.process.stdout?.destroy();
      return program.ended;
    };
    for (const name of ['/piped', '/piped/a']) await client.create(name);
    assert.equal((await unread('diff', 'HERE/piped', 'HERE/app')).code, 1);
    assert.equal((await unread('mv', 'HERE/piped', 'HERE/piped-new')).code, 0);
    assert.equal(await client.exists('/piped'), null);
  });

  it('reports a full disk', () => {
    const text = path.join(home, 'whole.yaml');
    fs.writeFileSync(text, '/: x\n');
    const full = fs.openSync('/dev/full', 'w');
    const ran = spawnSync(process.execPath, [ZABRA, 'tree', 'export', `${text}:/`], {
      stdio: ['ignore', full, 'pipe'],
    });
    fs.closeSync(full);
    assert.equal(ran.status, 1);
    assert.match(ran.stderr.toString(), /^Cannot write .*ENOSPC.*\n$/);
  });
});

it('skips a path deleted during the copy, and a second run changes nothing', async () => {
  class Vanishing extends PlainTree {
    override async read(paths: readonly string[]): Promise<readonly (Znode | null)[]> {
      const found = await super.read(paths);
      return found.map((znode, index) => (paths[index] === '/b' ? null : znode));
    }
  }
  const from = { tree: new Vanishing({ '/a': {}, '/b/c': {}, '/d': {} }), root: '/' };
  const to = { tree: new LiveTree(client), root: '/vanishing' };
  const progress = new Progress('Looked at');
  for (const wanted of ['3 znodes created, 0 changed, 0 deleted, 0 ', '0 znodes created, 0 ch']) {
    let said = '';
    await copy(from, to, {}, progress, (text) => (said += text));
    assert.ok(said.startsWith(wanted), said);
  }
  assert.deepEqual((await client.getChildren('/vanishing')).children.toSorted(), ['a', 'd']);
});

it('imports an export whose name is that of a configuration file', async () => {
  const file = path.join(home, 'app.conf');
  assert.match(await run('export', 'HERE/app', file), /^0 /);
  assert.match(await run('import', file, 'HERE/from-conf'), /^0 1 znode created/);
});

it('imports a znode whose data is just below the request size limit', async () => {
  const file = path.join(home, 'largest.yaml');
  await client.create('/l1');
  await client.setData('/l1', 'x'.repeat(1_048_550));
  assert.match(await run('export', 'HERE/l1', file), /^0 /);
  assert.match(await run('import', file, 'HERE/l2'), /^0 1 znode created/);
  assert.match(await run('diff', 'HERE/l1', 'HERE/l2'), /^0 /);
});
