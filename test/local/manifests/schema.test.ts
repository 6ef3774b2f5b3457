/**
 * Validates every manifest against Kubernetes' schemas: required fields, no unknown fields, and
 * correct types. The schemas are TypeScript types, so the compiler performs the check.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../integration/process/server-process.ts';
import { type KubernetesObject, ManifestSet } from './manifest-set.ts';
import { goldenFile, RENDERINGS, TUTORIAL } from './renderings.ts';

const MODELS: Readonly<Record<string, string>> = {
  v1: 'kubernetes-models/v1',
  'apps/v1': 'kubernetes-models/apps/v1',
  'batch/v1': 'kubernetes-models/batch/v1',
  'policy/v1': 'kubernetes-models/policy/v1',
  // The models no longer include v1beta1, but v1 has the same fields.
  'policy/v1beta1': 'kubernetes-models/policy/v1',
  'networking.k8s.io/v1': 'kubernetes-models/networking.k8s.io/v1',
  'cert-manager.io/v1': '@kubernetes-models/cert-manager/cert-manager.io/v1',
  'monitoring.coreos.com/v1': '@kubernetes-models/prometheus-operator/monitoring.coreos.com/v1',
};

const FLAGS = [
  '--ignoreConfig',
  '--noEmit',
  '--strict',
  '--skipLibCheck',
  '--types',
  '',
  '--module',
  'nodenext',
];

/** The object as a constant of the type of its kind. */
function constant(object: KubernetesObject, index: number): string {
  const model = MODELS[object.apiVersion];
  assert.ok(model !== undefined, `There is no model of ${object.apiVersion} ${object.kind}`);
  const literal = { ...object };
  if (object.apiVersion === 'policy/v1beta1') literal.apiVersion = 'policy/v1';
  return (
    `import type { I${object.kind} as Kind${index} } from '${model}';\n` +
    `export const object${index}: Kind${index} = ${JSON.stringify(literal, null, 1)};\n`
  );
}

/** The compiler's errors for these objects; empty if they are valid. */
function evaluate(objects: readonly KubernetesObject[]): string {
  // Use a directory inside the checkout, so that imports of the models resolve.
  const base = join(ROOT, 'test/dist/local/manifests');
  mkdirSync(base, { recursive: true });
  const directory = mkdtempSync(join(base, 'typed-'));
  const file = join(directory, 'objects.ts');
  writeFileSync(file, objects.map(constant).join(''));
  try {
    const compiler = join(ROOT, 'node_modules/.bin/tsc');
    execFileSync(compiler, [...FLAGS, file], { encoding: 'utf8', stdio: 'pipe' });
    return '';
  } catch (error) {
    return String((error as { stdout?: string }).stdout);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

describe('manifests under the schemas of Kubernetes', () => {
  const files = [TUTORIAL, ...RENDERINGS.map(goldenFile)];
  for (const file of files) {
    it(`are valid: ${file.slice(ROOT.length + 1)}`, () => {
      assert.equal(evaluate(new ManifestSet(file).objects), '');
    });
  }

  it('are rejected if they are invalid', () => {
    const [first] = new ManifestSet(TUTORIAL).objects;
    assert.ok(first !== undefined);
    const misspelt = { ...first, spec: { clusterIp: 'None', ports: [{ port: '2888' }] } };
    assert.match(
      evaluate([misspelt]),
      /clusterIp.*does not exist|Type 'string' is not assignable/s,
    );
  });
});
