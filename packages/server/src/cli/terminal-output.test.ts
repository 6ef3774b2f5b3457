/** Tests that escape sequences in znodes reach a pipe unchanged, and never reach a terminal. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { makeDirectory, Program, ZABRA } from '../host/program.test-kit.ts';
import { writeHistory } from '../offline/history.test-kit.ts';
import { FakeServer } from './shell/fake-client.test-kit.ts';
import { replay } from './shell/transcripts.test-kit.ts';
import { terminalText } from './terminal/escaping.ts';
import { columns } from './terminal/table.ts';

const TEXT = 'a\x1b]0;title\x07\x9b2J\rb';
const ESCAPED = String.raw`a\u001b]0;title\u0007\u009b2J\rb`;
const ACL = [{ perms: 31, scheme: 'digest', id: `${TEXT}:hash` }];
const CONTROL = /(?![\t\n])\p{Cc}/u;
/** Makes the pipes of a child process look like terminals to it. */
const AS_TERMINAL = '--import=data:text/javascript,process.stdout.isTTY=process.stderr.isTTY=true';

it('terminalText keeps tabs and line ends, in a text of any length', () => {
  const lines = `a\tb\r\n${'é'.repeat(1_000_000)}\n`;
  assert.equal(terminalText(lines + TEXT), lines + ESCAPED);
});

it('one long cell does not widen every row of a table', () => {
  const [, second] = columns([
    ['x'.repeat(10_000), '1'],
    ['y', '2'],
  ]).split('\n');
  assert.equal(second, `${'y'.padEnd(256)}  2`);
});

describe('a command', () => {
  const directory = makeDirectory();
  const [log, snapshot] = ['logs/log.1', 'snapshot.1'].map((name) => path.join(directory, name));
  before(async () => {
    const znodes = [{ zxid: 1, path: '/a', data: TEXT, acl: ACL }];
    await writeHistory(directory, znodes, { takesSnapshot: true });
    await writeHistory(path.join(directory, 'logs'), znodes);
  });
  after(() => fs.rmSync(directory, { recursive: true }));

  async function outputOf(...args: readonly string[]): Promise<string> {
    const program = new Program(process.execPath, args);
    await program.ended;
    return program.out + program.err;
  }

  const rows = [
    ['data as bytes', ['tree', 'get', `${snapshot}:/a`]],
    ['transactions', ['tool', 'txn-log', `${log}`]],
    ['an error message', ['tool', 'snapshot-summary', `${snapshot}`, TEXT, '0']],
  ] as const;
  for (const [what, args] of rows) {
    it(`escapes ${what} on a terminal, and only there`, async () => {
      const shown = await outputOf(AS_TERMINAL, ZABRA, ...args);
      assert.ok(shown.includes(ESCAPED), shown);
      assert.doesNotMatch(shown, CONTROL);
      assert.ok((await outputOf(ZABRA, ...args)).includes(TEXT.slice(0, -2)));
    });
  }
});

it('the shell escapes data, ACLs and errors on a terminal, and only there', async () => {
  const server = new FakeServer();
  server.put('/a', TEXT, {}, [...ACL, { perms: 31, scheme: 'world', id: 'anyone' }]);
  for (const args of [['get', '/a'], ['getAcl', '/a'], [TEXT]]) {
    const shown = await replay(server, args, '', true);
    assert.ok((shown.stdout + shown.stderr).includes(ESCAPED.slice(0, -3)));
    assert.doesNotMatch(shown.stdout + shown.stderr, CONTROL);
    const piped = await replay(server, args);
    assert.ok((piped.stdout + piped.stderr).includes(TEXT.slice(0, -2)));
  }
});
