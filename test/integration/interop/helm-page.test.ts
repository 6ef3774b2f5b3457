/**
 * Renders the example of the Helm guide with its own command line, and checks what the guide says
 * about the result. `helm template` stands in for `helm upgrade --install`, which needs a cluster.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { it } from 'node:test';
import { ManualPage } from '../../system/manual/manual-page.ts';
import { CACHE, ROOT } from '../process/server-process.ts';

const HELM = join(CACHE, 'helm-v3.22.2/helm');

function template(args: readonly string[], values: string): string {
  const all = ['template', ...args, '--kube-version', '1.30.0'];
  return execFileSync(HELM, all, { cwd: ROOT, encoding: 'utf8', input: values, stdio: 'pipe' });
}

it('the example of the Helm guide renders a secured ensemble with backups and alerts', () => {
  const page = new ManualPage('docs/guides/helm.md');
  const command = page.block('helm upgrade', {
    'helm upgrade --install ': '',
    'my-values.yaml': '-',
  });
  const text = template(command.split(' '), page.block('replicaCount'));
  for (const kind of [
    'StatefulSet',
    'Certificate',
    'CronJob',
    'ServiceMonitor',
    'PrometheusRule',
  ]) {
    assert.match(text, new RegExp(`^kind: ${kind}$`, 'm'));
  }
  for (const part of [
    'registry.example.com/zabra:',
    'secureClientPort=2281',
    'sslQuorum=true',
    'quorum.auth.serverRequireSasl=true',
    'name: "my-zookeeper-client-auth"',
    'client-password:',
  ]) {
    assert.ok(text.includes(part), part);
  }
  assert.doesNotMatch(text, /zabra\/ignored-values/);
  assert.deepEqual(page.notTaken, []);
});

it('the values that pods reload do not change the StatefulSet', () => {
  const args = ['my', 'deploy/helm/zookeeper', '-f', '-', '-s', 'templates/stateful-set.yaml'];
  const usual = template(args, '{}');
  const live = 'logLevel: debug\nfourlwCommandsWhitelist: ruok\nmaxClientCnxns: 7';
  assert.equal(template(args, live), usual);
  assert.notEqual(template(args, 'tickTime: 1000'), usual);
});

it("a flag overrides the chart's default whitelist", () => {
  const flag = 'jvmFlags: -Dzookeeper.4lw.commands.whitelist=mntr';
  const lineOf = (...values: string[]): string | undefined => {
    const text = template(['my', 'deploy/helm/zookeeper', '-f', '-'], values.join('\n'));
    return /^ +4lw\.commands\.whitelist=(.*)$/m.exec(text)?.[1];
  };
  assert.equal(lineOf(flag), undefined);
  assert.equal(lineOf(flag, 'fourlwCommandsWhitelist: ruok'), 'ruok');
});
