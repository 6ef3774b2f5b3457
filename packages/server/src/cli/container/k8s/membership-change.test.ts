/** Tests joining and leaving when the ensemble refuses, replies late or does not reply. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ZooKeeperError, type ZooKeeperErrorCode } from '@zabra/client';
import { Deadline } from '../../../remote/deadline.ts';
import type { ChangingMembers } from '../../../remote/ensemble-view.ts';
import type { EnsembleConfig } from '../../../zab/ensemble-config.ts';
import { parseEnsembleText } from '../../../zab/ensemble-text.ts';
import { join, leave } from './membership-change.ts';

const LINE = 'server.2=zk-1:2888:3888:participant;2181';

const SET = { set: 'zk', firstId: 1, firstOrdinal: 0 };

function configOf(...lines: readonly string[]): EnsembleConfig {
  const { config, error } = parseEnsembleText([...lines, 'version=100000000'].join('\n'));
  return config ?? assert.fail(String(error));
}

class FakeEnsemble implements ChangingMembers {
  committed = configOf('server.1=zk-0:2888:3888:participant;2181');
  /** The error for each attempt; the last one repeats. If empty, attempts succeed. */
  readonly refusals: ZooKeeperErrorCode[];
  zxid = 9;
  attemptCount = 0;

  constructor(...refusals: ZooKeeperErrorCode[]) {
    this.refusals = refusals;
  }

  config = async () => this.committed;

  states = async ({ members }: EnsembleConfig) =>
    new Map(
      members.map(({ sid }) => [sid, { mode: 'follower', zxid: sid * this.zxid, reason: '' }]),
    );

  reconfigure = async ({ joining = [] }: { joining?: readonly string[] }) => {
    this.attemptCount++;
    const code = this.refusals.length > 1 ? this.refusals.shift() : this.refusals[0];
    if (code !== undefined) throw new ZooKeeperError(`${code}, says the leader`, { code, op: '' });
    this.committed = configOf('server.1=zk-0:2888:3888:participant;2181', ...joining);
    return this.committed;
  };
}

async function run(
  ms: number,
  act: (deadline: Deadline, print: (line: string) => void) => Promise<void>,
) {
  const said: string[] = [];
  const print = (line: string): void => void said.push(line);
  const deadline = new Deadline(ms, print);
  const began = performance.now();
  const error = await act(deadline, print).then(
    () => '',
    (reason: Error) => reason.message,
  );
  deadline.end();
  return { said, error, tookMs: performance.now() - began };
}

describe('join', () => {
  it('fails at its deadline with a one-line error if the pod cannot sync', async () => {
    const ensemble = new FakeEnsemble('NEWCONFIGNOQUORUM');
    const { said, error, tookMs } = await run(600, (deadline, print) =>
      join(ensemble, { deadline, print, dryRun: false, line: LINE }),
    );
    assert.equal(
      error,
      'Gave up after 0.6 s of waiting for the leader to accept the change: ' +
        'NEWCONFIGNOQUORUM, says the leader',
    );
    assert.deepEqual(said, [`Adding ${LINE}`]);
    assert.ok(tookMs >= 300, `it took ${tookMs} ms`);
    assert.ok(ensemble.attemptCount <= 5, `it asked ${ensemble.attemptCount} times`);
  });

  it('retries after a transient error, but not after a permanent one', async () => {
    const passing = new FakeEnsemble('RECONFIGINPROGRESS', 'CONNECTIONLOSS', 'BADVERSION');
    const { error } = await run(60_000, async (deadline, print) => {
      const joined = join(passing, { deadline, print, dryRun: false, line: LINE });
      // The reconfiguration commits although its reply was lost.
      setTimeout(() => (passing.committed = configOf(LINE)), 300);
      await joined;
    });
    assert.equal(error, '');
    const refused = new FakeEnsemble('NOAUTH');
    const { error: reason } = await run(60_000, (deadline, print) =>
      join(refused, { deadline, print, dryRun: false, line: LINE }),
    );
    assert.equal(reason, 'NOAUTH, says the leader');
    assert.equal(refused.attemptCount, 1);
  });
});

describe('leave', () => {
  it('fails at its deadline if the remaining members do not catch up', async () => {
    const ensemble = new FakeEnsemble();
    ensemble.committed = configOf('server.1=zk-0:2888:3888:participant;2181', LINE);
    const { error } = await run(300, (deadline, print) =>
      leave(ensemble, { deadline, print, dryRun: false, ...SET, replicas: 1 }),
    );
    assert.equal(
      error,
      'Gave up after 0.3 s of waiting for a quorum of the remaining voters to reach 0x12',
    );
    assert.equal(ensemble.attemptCount, 0);
  });
});
