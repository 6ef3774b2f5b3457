/** Tests `zabra k8s scale` against a model of an ensemble and its pods. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Deadline } from '../../../remote/deadline.ts';
import type { MemberChange } from '../../../remote/ensemble-view.ts';
import type { EnsembleConfig } from '../../../zab/ensemble-config.ts';
import { parseEnsembleText } from '../../../zab/ensemble-text.ts';
import { leave } from './membership-change.ts';
import { podZooCfg, voterLine } from './pod-config.ts';
import { scale } from './scaling.ts';

const SET = {
  set: 'my',
  domain: 'my-headless.apps.svc.cluster.local',
  firstOrdinal: 0,
  clientPort: 0,
  quorumPort: 2888,
  electionPort: 3888,
};

class Model {
  voters: number[];
  /** The mode of each running pod, by server id. */
  readonly pods = new Map<number, string>();
  /** The call with this number fails, after it has taken effect. */
  failingCall = -1;
  calls = 0;
  formerReplicas = 0;

  constructor(voterCount: number, podCount: number) {
    this.voters = Array.from({ length: voterCount }, (_, index) => index + 1);
    for (let sid = 1; sid <= podCount; sid++) this.pods.set(sid, sid === 1 ? 'leader' : 'follower');
  }

  resolves = async (host: string) => this.pods.has(Number(/-(\d+)\./.exec(host)?.[1]) + 1);
  close = async () => {};

  open = async () => {
    const serving = this.voters.filter((sid) => this.pods.has(sid));
    if (serving.length * 2 <= this.voters.length) throw new Error('No server serves');
    return this;
  };

  config = async (): Promise<EnsembleConfig> => {
    if (this.calls++ === this.failingCall) throw new Error('The connection was lost');
    const lines = this.voters.map((sid) => voterLine(SET, SET.set, sid - 1));
    return parseEnsembleText(lines.join('\n')).config ?? assert.fail();
  };

  states = async ({ members }: EnsembleConfig) =>
    new Map(
      members.map(({ sid }) => [sid, { mode: this.pods.get(sid) ?? null, zxid: 1, reason: '' }]),
    );

  reconfigure = ({ joining = [], leaving = [] }: MemberChange) => {
    for (const line of joining) assert.doesNotMatch(line, /;/);
    this.voters.push(...joining.map((line) => Number(/\d+/.exec(line)?.[0])));
    this.voters = this.voters.filter((sid) => !leaving.includes(String(sid)));
    return this.config();
  };
}

async function run(model: Model, replicas: number, shrinkOnly = false, ms = 30_000): Promise<void> {
  const deadline = new Deadline(ms, () => {});
  const options = {
    ...SET,
    replicas,
    formerReplicas: model.formerReplicas,
    shrinkOnly,
    deadline,
    print: () => {},
  };
  await scale(model, options).finally(() => deadline.end());
}

it('K4: the voter set converges to the replica count, whichever call fails', async () => {
  for (const [from, to] of [
    [1, 3],
    [3, 5],
    [5, 3],
    [5, 1],
    [3, 3],
  ] as const) {
    const runs = Array.from({ length: 12 }, async (_, failingCall) => {
      const model = Object.assign(new Model(from, Math.max(from, to)), { failingCall });
      await run(model, to, true);
      assert.equal(model.voters.length, Math.min(from, to));
      await run(model, to);
      assert.deepEqual(model.voters, new Model(to, 0).voters);
    });
    await Promise.all(runs);
  }
});

it('adds no voter until all new pods are following', async () => {
  for (const mode of [undefined, 'leader', 'standalone']) {
    const model = new Model(1, 2);
    if (mode !== undefined) model.pods.set(3, mode);
    await assert.rejects(run(model, 3, false, 100), /Server 3 is not a follower yet/);
    assert.deepEqual(model.voters, [1]);
  }
});

it('fails if a voter is the leader of a separate ensemble', async () => {
  const model = new Model(3, 3);
  model.pods.set(3, 'leader');
  await assert.rejects(run(model, 3, false, 100), /Servers 1 and 3 lead separate ensembles/);
});

it('does not report a successful scale-up while a pod is down', async () => {
  const model = Object.assign(new Model(3, 3), { formerReplicas: 1 });
  model.pods.delete(2);
  await assert.rejects(run(model, 3, false, 100), /Server 2 is not serving/);
});

it('without a quorum, blocks only an upgrade that removes running pods', async () => {
  const model = new Model(5, 0);
  await run(model, 3, true);
  model.pods.set(5, 'follower');
  await assert.rejects(run(model, 3, true, 100), /No server serves/);
  model.resolves = () => Promise.reject(new Error('EAI_AGAIN'));
  await assert.rejects(run(model, 5, true, 100), /EAI_AGAIN/);
});

it('scaling down requires a quorum, even if the removed pods have no DNS names', async () => {
  const pending = Object.assign(new Model(3, 1), { formerReplicas: 3 });
  await assert.rejects(run(pending, 1, true, 100), /No server serves/);
  await run(pending, 3, true);
  const nameless = Object.assign(new Model(3, 3), { formerReplicas: 3 });
  nameless.resolves = async () => false;
  await run(nameless, 1, true);
  assert.deepEqual(nameless.voters, [1]);
});

it('a pod of a stopped ensemble starts only with a member list', () => {
  const pod = { name: 'my-0', memberSet: '', memberCount: 0, firstId: 1 };
  const plan = { ...SET, ...pod, role: 'participant' } as const;
  assert.throws(() => podZooCfg('', plan, null), /the ensemble is stopped/);
  const listed = { file: '/list', text: voterLine(SET, 'my', 0) };
  assert.match(podZooCfg('', plan, listed), /dynamicConfigFile=\/list/);
});

it('K7: leave names the set and the namespace of the members', async () => {
  let last = '';
  const deadline = new Deadline(30_000, () => {});
  const size = { firstId: 1, firstOrdinal: 0, replicas: 3 };
  await leave(new Model(5, 5), { ...size, deadline, dryRun: true, print: (line) => (last = line) });
  deadline.end();
  assert.equal(last, 'kubectl scale statefulset/my --replicas=3 --namespace=apps');
});
