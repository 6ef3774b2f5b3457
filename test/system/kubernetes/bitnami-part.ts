/** Migrates a release with Bitnami's names and volumes to our chart and back, then to our image. */

import { join } from 'node:path';
import { CACHE, ROOT } from '../../integration/process/server-process.ts';
import { type Fixture, REGISTRY } from './fixture.ts';
import { Guide } from './guide.ts';
import { CHART, Release } from './release.ts';
import type { Step } from './transcript.ts';

const FIXTURE = join(ROOT, 'test/system/kubernetes/bitnami');
const MODULES = 'java.se,jdk.unsupported,jdk.management,jdk.crypto.ec';
const guide = new Guide('docs/guides/kubernetes-migration.md');
/** The arguments of helm. */
const TAKE_OVER = guide.block('helm upgrade', { 'helm upgrade': 'upgrade' });

export async function bitnamiPart(fixture: Fixture): Promise<void> {
  fixture.transcript.begin("From Bitnami's chart, and back", TEXT);
  await pushApacheImage(fixture);
  fixture.write('own.yaml', 'replicaCount: 3\n');
  await Release.run(fixture, ['my', 'theirs'], 3, async (release) => {
    const { transcript } = fixture;
    await transcript.step('B01', "Apache's servers", async (step) => {
      await release.helm(step, `install my ${FIXTURE}/chart --set reference=${REGISTRY}/apache:1`);
      await runs(step, release, 'Apache');
    });
    await release.beginLoad(2181);
    await transcript.step('B02', 'upgrades that would do harm are refused', async (step) => {
      const plain = await release.helm(step, `upgrade my ${CHART}`, { code: 1 });
      step.matches('without our values for it', plain.output, /values-bitnami\.yaml/);
      const resized = await release.helm(step, `${TAKE_OVER},replicaCount=5`, { code: 1 });
      step.matches('with another size', resized.output, /Keep replicaCount at 3/);
    });
    await transcript.step('B03', 'K8: one helm upgrade', async (step) => {
      await release.helm(step, TAKE_OVER);
      await runs(step, release, 'Zabra');
      await release.helm(step, 'test my');
    });
    await transcript.step('B04', 'helm rollback', async (step) => {
      guide.expectAllRun(step);
      await release.helm(step, 'rollback my');
      await runs(step, release, 'Apache');
    });
    await transcript.step('B04a', 'the same upgrade and rollback again', async (step) => {
      await release.helm(step, TAKE_OVER);
      await runs(step, release, 'Zabra');
      await release.helm(step, 'test my');
      await release.helm(step, 'rollback my 1');
      await runs(step, release, 'Apache');
    });
    await transcript.step('B05', 'K3: our image under their chart', async (step) => {
      await release.helm(
        step,
        `upgrade my ${FIXTURE}/chart --set reference=${REGISTRY}/zabra:bitnami`,
      );
      await runs(step, release, 'Zabra');
      const { stdout } = await release.exec(step, 0, `bash -c 'printf conf | nc 127.0.0.1 2181'`);
      step.matches('the log is on the volume', stdout, /^dataLogDir=\/bitnami\/zookeeper\/data\//m);
    });
    await transcript.step(
      'B06',
      'what clients saw',
      async (step) => void (await release.endLoad(step)),
    );
  });
}

async function runs(step: Step, release: Release, server: 'Apache' | 'Zabra'): Promise<void> {
  await release.rolledOut(step, 3);
  // Bitnami's probe passes before a server has a leader.
  for (const ordinal of [0, 1, 2]) {
    const ask = `bash -c 'until printf srvr | nc 127.0.0.1 2181 | grep -B9 Mode; do sleep 1; done'`;
    const { stdout } = await release.exec(step, ordinal, ask, { secondsMax: 60 });
    step.same(`pod ${ordinal} serves as ${server}`, /zabra/.test(stdout), server === 'Zabra');
  }
}

async function pushApacheImage(fixture: Fixture): Promise<void> {
  await fixture.said(
    `mkdir ${fixture.lab}/apache && cd ${fixture.lab}/apache &&
    cp ${FIXTURE}/apache/* . && cp -r ${CACHE}/apache-3.9.5/lib jars &&
    jlink --add-modules ${MODULES} --no-header-files --no-man-pages --output java &&
    podman build --quiet --network none --tag apache . &&
    podman push --quiet --tls-verify=false apache docker://${REGISTRY}/apache:1`,
    300,
  );
}

const TEXT = `A chart of ours with the names, variables, mounts, user and probes of Bitnami's
13.8.8, and an image of Apache 3.9.5. A writer and a session run throughout.`;
