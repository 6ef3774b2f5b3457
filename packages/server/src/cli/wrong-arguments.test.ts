/** Tests the exit code of every command when its arguments are wrong. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runZabra } from '../host/program.test-kit.ts';
import { allCommands } from './program.ts';

/** ZooKeeper's scripts fix the first two codes, and the earlier releases that of `k8s`. */
const EXCEPTIONS: readonly (readonly [command: RegExp, exitCode: number])[] = [
  [/^cleanup /, 1],
  [/^tool txn-log /, 1],
  [/^k8s /, 1],
];
/** As in ZooKeeper, the shell reports an unknown option and continues; it has its own tests. */
const commands = [...(await allCommands()).keys()].filter((name) => name !== 'zabra shell');
const LINES = [
  ...commands.map((name) => `${name} --no-such-option`.slice('zabra '.length)),
  'tool txn-log --no-such-option',
  'no-such-command',
  'tree no-such-command',
  'snapshot',
  'tree rm',
  'tree ls --limit many ./tree.yaml',
  'status --admin-port abc ./zoo.cfg',
  'member list :',
  'member remove zk1:2181 three',
  'member add zk1:2181 4 zk4:2888:3888',
  'member add zk1:2181 4 zk4 --quorum-port 65536',
  'member add zk1:2181 4 zk4 --observer --group 1',
];

describe('wrong arguments', { concurrency: 2 }, () => {
  for (const line of LINES) {
    const [, expected = 2] = EXCEPTIONS.find(([command]) => command.test(line)) ?? [];
    it(`zabra ${line} exits with ${expected}`, async () => {
      const program = runZabra(...line.split(' '));
      assert.equal((await program.ended).code, expected, program.err);
      assert.notEqual(program.err + program.out, '');
    });
  }
});
