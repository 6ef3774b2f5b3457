/**
 * Reconstructs the manifest that the Kubernetes documentation currently publishes. It has the same
 * objects as ours with other labels: `app.kubernetes.io/name`, although its anti-affinity and the
 * page's commands still use `app`. It is derived from ours, and a digest shows that it matches the
 * published one.
 */

import { createHash } from 'node:crypto';
import type { IStatefulSet } from 'kubernetes-models/apps/v1';
import { stringify } from 'yaml';
import { ManifestSet, serverOf } from '../../local/manifests/manifest-set.ts';
import { TUTORIAL } from '../../local/manifests/renderings.ts';

/** The source of the published manifest, and the commit that was read. */
export const UPSTREAM =
  'kubernetes/website, content/en/examples/application/zookeeper/zookeeper.yaml at 5e84d3b4b8b3';
const UPSTREAM_IMAGE = 'registry.k8s.io/kubernetes-zookeeper:1.0-3.4.10';
/** The digest of that file's objects, as JSON with sorted keys. */
export const UPSTREAM_DIGEST = 'b82b12ee21415594088d63533f8df1287af355d00b5e1b72cff96acca5d4774d';

export const OUR_IMAGE =
  new ManifestSet(TUTORIAL).statefulSets.map(serverOf).find(({ image }) => image !== '')?.image ??
  '';

/** Renames every `app` key, which occurs only in labels and selectors. */
function relabelled(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(relabelled);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([key, one]) => {
    return [key === 'app' ? 'app.kubernetes.io/name' : key, relabelled(one)] as const;
  });
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}

export class UpstreamManifest {
  readonly #objects: readonly unknown[];

  constructor(image = UPSTREAM_IMAGE) {
    const manifests = new ManifestSet(TUTORIAL);
    for (const set of manifests.all<IStatefulSet>('StatefulSet')) serverOf(set).image = image;
    this.#objects = manifests.objects.map(relabelled);
  }

  get digest(): string {
    return createHash('sha256').update(JSON.stringify(this.#objects)).digest('hex');
  }

  /** As YAML. */
  get text(): string {
    return this.#objects.map((one) => stringify(one, { lineWidth: 0 })).join('---\n');
  }
}
