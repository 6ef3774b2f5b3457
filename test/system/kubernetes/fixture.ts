/**
 * Holds what all parts of the run share: the shell, the transcript, the volumes
 * provisioned for claims, and the manifests adapted to this cluster.
 */

import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from '../../integration/process/server-process.ts';
import { Shell } from './commands.ts';
import { Transcript } from './transcript.ts';

export const ADDRESS = '10.244.0.1';
export const MANIFEST = 'deploy/kubernetes/tutorial/zookeeper.yaml';
export const REGISTRY = `${ADDRESS}:5000`;
/** A storage class whose claims are bound only when a pod uses them, as in most clouds. */
export const LATE_CLASS = 'late';
const LATE_CLASS_MANIFEST = `apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: ${LATE_CLASS}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
`;
const SECONDS_MAX = 60;

export class Fixture {
  readonly lab: string;
  readonly shell: Shell;
  readonly transcript: Transcript;
  /** Where commands run. */
  readonly folder: string;

  constructor(lab: string) {
    this.lab = lab;
    this.folder = join(lab, 'folder');
    // The guides' commands run in a checkout.
    for (const path of ['deploy/helm', 'deploy/kubernetes/production']) {
      cpSync(join(ROOT, path), join(this.folder, path), { recursive: true });
    }
    this.shell = new Shell(this.folder);
    this.transcript = new Transcript(this.shell);
  }

  /** Runs a command outside the transcript and returns its standard output; throws on failure. */
  async said(command: string, secondsMax = SECONDS_MAX): Promise<string> {
    const { code, output, stdout } = await this.shell.run(command, secondsMax);
    if (code !== 0) throw new Error(`Cannot run "${command}": ${output}`);
    return stdout;
  }

  /** Writes a file in the commands' working directory. */
  write(name: string, text: string): string {
    const file = join(this.folder, name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
    return file;
  }

  /** A volume for each claim, empty; `local`, since that kind honours `fsGroup`. */
  async makeVolumes(part: string, count: number, storageClass = ''): Promise<void> {
    if (storageClass === LATE_CLASS) this.write(`volumes/${part}/class.yaml`, LATE_CLASS_MANIFEST);
    for (let number = 0; number < count; number++) {
      const path = join(this.lab, 'volumes', `${part}-${number}`);
      mkdirSync(path, { recursive: true });
      this.write(`volumes/${part}/${number}.yaml`, volume(`${part}-${number}`, path, storageClass));
    }
    await this.said(`kubectl apply --filename volumes/${part}`);
  }

  /** Deletes all volumes; call once no claim needs them. */
  async removeVolumes(): Promise<void> {
    await this.said('kubectl delete persistentvolume --all --wait');
  }
}

/** A manifest with this cluster's registry. */
export function forThisCluster(manifest: string): string {
  return manifest.replaceAll(/image: localhost\//g, `image: ${REGISTRY}/`);
}

/** Any node may mount it: all are on one machine. */
function volume(name: string, path: string, storageClass: string): string {
  return `apiVersion: v1
kind: PersistentVolume
metadata:
  name: ${name}
spec:
  capacity:
    storage: 10Gi
  accessModes:
  - ReadWriteOnce
  storageClassName: '${storageClass}'
  persistentVolumeReclaimPolicy: Retain
  local:
    path: ${path}
  nodeAffinity:
    required:
      nodeSelectorTerms:
      - matchExpressions:
        - key: kubernetes.io/os
          operator: In
          values:
          - linux
`;
}
