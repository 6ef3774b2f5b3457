/**
 * The chart without Helm's runtime: `helm template | kubectl apply` with pruning, on volumes that
 * are bound only when a pod uses them. The last steps run Helm with `--wait`, as Flux does.
 */

import { type Fixture, LATE_CLASS, REGISTRY } from './fixture.ts';
import { Guide } from './guide.ts';
import { containerOf } from './pods.ts';
import { CHART, Release, SECONDS_MAX } from './release.ts';
import type { Step } from './transcript.ts';

const guide = new Guide('docs/guides/gitops.md');
const VALUES = `image: { registry: ${REGISTRY} }
persistence: { storageClass: ${LATE_CLASS} }
backup: { enabled: true, size: 5Gi }
`;
const SECURE = `auth: { client: { enabled: true, clientUser: app, clientPassword: secret } }
tls: { client: { enabled: true } }
`;
const BOTH = '-f gitops.yaml -f secure.yaml';

export async function gitopsPart(fixture: Fixture): Promise<void> {
  const { transcript } = fixture;
  transcript.begin('The chart without Helm', TEXT);
  fixture.write('gitops.yaml', VALUES);
  fixture.write('secure.yaml', SECURE);
  await Release.run(fixture, ['my', 'gitops', LATE_CLASS], 10, async (release) => {
    await scale(release);
    await restore(release);
    await transcript.step('G09', 'C3: Helm with --wait installs and restores', (step) =>
      waitingHelm(step, release),
    );
  });
}

const render = (sets: string, files = BOTH): string =>
  `helm -n gitops template my ${CHART} ${files} --set ${sets}`;

/** The default list of kinds to prune includes claims. */
async function apply(step: Step, sets: string, files = BOTH): Promise<void> {
  const command = guide.block('--prune', { '-f values.yaml': `${files} --set ${sets}` });
  await step.command(`set -o pipefail; ${command}`);
}

/** The name and UID of each claim that is not being deleted. */
async function claims({ fixture }: Release): Promise<string[]> {
  const fields = '{.metadata.name} {.metadata.uid} {.metadata.deletionTimestamp}';
  const path = `{range .items[*]}${fields}{"\\n"}{end}`;
  const text = await fixture.said(`kubectl -n gitops get pvc -o jsonpath='${path}'`);
  return text.split('\n').filter((line) => line.endsWith(' '));
}

/** Waits until the only job of that kind has ended as expected, and returns its log. */
async function job(step: Step, release: Release, kind: string, end: string): Promise<string> {
  const selector = `-l app.kubernetes.io/component=${kind}`;
  await release.kubectl(step, `wait --for=condition=${end} --timeout=120s job ${selector}`);
  return (await release.kubectl(step, `logs ${selector}`)).stdout;
}

async function scale(release: Release): Promise<void> {
  const { fixture, pods, set } = release;
  const { transcript } = fixture;
  await transcript.step('G01', 'C3: an install binds every claim', async (step) => {
    const tls = await release.makeCertificate(step);
    await apply(step, 'replicaCount=3,initialMembers=2');
    await pods.untilReady(3, SECONDS_MAX);
    await release.expectVoters(step, 3);
    await release.kubectl(step, 'wait --for=jsonpath={.status.phase}=Bound pvc --all');
    await release.beginLoad(2281, { tls, sasl: { username: 'app', password: 'secret' } });
  });
  await transcript.step('G02', 'C9: omitted TLS is refused', async (step) => {
    const omitting = '-f gitops.yaml';
    await release.kubectl(step, 'delete job -l app.kubernetes.io/component=check');
    const check = `${render('replicaCount=3', omitting)} -s templates/check-job.yaml`;
    await step.command(`${check} | kubectl -n gitops apply -f -`);
    const log = await job(step, release, 'check', 'failed');
    step.matches('by the job that Argo CD runs first', log, /tls\.client\.enabled/);
    await apply(step, 'replicaCount=3', omitting);
    await pods.until('the last pod to refuse', SECONDS_MAX, () => {
      const pod = pods.now.get(`${set}-2`);
      return pod !== undefined && containerOf(pod)?.lastState.terminated?.exitCode === 2;
    });
    step.same('by the first pod that kubectl replaces', pods.readyCount, 2);
  });
  await transcript.step('G03', 'from 3 to 5', async (step) => {
    await apply(step, 'replicaCount=3');
    await pods.untilReady(3, SECONDS_MAX);
    await apply(step, 'replicaCount=5');
    await pods.untilReady(5, SECONDS_MAX);
    await release.expectVoters(step, 5, SECONDS_MAX);
  });
  await transcript.step('G04', 'C4: from 5 to 1', async (step) => {
    const [before, from] = [await claims(release), pods.changes.length];
    await apply(step, 'replicaCount=1');
    await pods.untilReady(1, SECONDS_MAX);
    await release.expectVoters(step, 1);
    const isKept = pods.of(`${set}-0`, from).every(({ pod }) => containerOf(pod)?.ready);
    step.holds('the first pod was ready all the time', isKept);
    step.same('no claim is lost', [before.length, await claims(release)], [6, before]);
    await release.endLoad(step);
  });
}

async function restore(release: Release): Promise<void> {
  const { fixture, pods, set, service } = release;
  const { transcript } = fixture;
  const list = `zabra tree ls ${service}:2281/load | sort | sha256sum`;
  const restoring = 'replicaCount=0,restore.backup=latest';
  let written = '';
  await transcript.step('G05', 'a restore is refused while claims exist', async (step) => {
    written = (await release.exec(step, 0, list)).stdout;
    await release.kubectl(step, `create job --from=cronjob/${set}-backup now`);
    await release.kubectl(step, 'wait --for=condition=complete --timeout=120s job/now');
    await apply(step, 'replicaCount=0');
    await pods.untilReady(0, SECONDS_MAX);
    await apply(step, restoring);
    for (const kind of ['claim', 'restore']) {
      const log = await job(step, release, kind, 'failed');
      step.matches(`the job "${kind}" names them`, log, new RegExp(`data-${set}-4`));
    }
  });
  await transcript.step('G06', 'C3: a restore without any claim', async (step) => {
    await step.command(guide.block('kubectl delete'));
    await release.kubectl(step, 'delete pvc -l app.kubernetes.io/component=zookeeper');
    await apply(step, restoring);
    await step.command(guide.block('kubectl wait'), { secondsMax: SECONDS_MAX });
    guide.expectAllRun(step);
    const log = await job(step, release, 'restore', 'complete');
    step.matches('the job has written the data', log, /data\/version-2/);
  });
  await transcript.step('G07', 'C3: the restored claim is not pruned', async (step) => {
    const before = await claims(release);
    await apply(step, 'replicaCount=3');
    await pods.untilReady(3, SECONDS_MAX);
    const after = await claims(release);
    const kept = after.filter((claim) => before.includes(claim));
    step.same('the claim and the backups are kept', [before.length, kept], [2, before]);
    step.same('all writes are back', (await release.exec(step, 2, list)).stdout, written);
  });
  await transcript.step('G08', 'C4: from 3 to 1, together with a rollout', async (step) => {
    await release.expectVoters(step, 3, SECONDS_MAX);
    const { uid } = pods.get(`${set}-0`).metadata;
    await apply(step, 'replicaCount=1,podAnnotations.revision=second');
    await pods.untilPodReady(`${set}-0`, SECONDS_MAX, uid);
    await pods.untilReady(1, SECONDS_MAX);
    await release.expectVoters(step, 1, SECONDS_MAX);
    step.same('no write is lost', (await release.exec(step, 0, list)).stdout, written);
    await apply(step, 'replicaCount=3,podAnnotations.revision=second');
    await release.expectVoters(step, 3, SECONDS_MAX);
    await apply(step, 'replicaCount=0,podAnnotations.revision=second');
    // Well below `scaling.timeout`, for which the pods would wait if they kept their names.
    await pods.untilReady(0, 60);
  });
}

async function waitingHelm(step: Step, release: Release): Promise<void> {
  const install = (name: string, sets: string) =>
    release.helm(
      step,
      `install ${name} ${CHART} -f gitops.yaml --wait --timeout 90s --set ${sets}`,
    );
  await release.fixture.makeVolumes('waiting', 2, LATE_CLASS);
  await install('empty', 'replicaCount=0');
  const from = `backup.existingClaim=${release.set}-backup`;
  await install('copy', `replicaCount=0,restore.backup=latest,${from}`);
  const phases = 'get pvc empty-zookeeper-backup data-copy-zookeeper-0 -o jsonpath={..phase}';
  step.same('the claims are bound', (await release.kubectl(step, phases)).stdout, 'Bound Bound');
}

const TEXT = `Client TLS and SASL, and a superuser password that each rendering generates again.
A writer and a session with an ephemeral run from G01 to G04.`;
