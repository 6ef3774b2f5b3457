/**
 * PodIdentity: who a pod of a StatefulSet is and who the others are, from its host name: `zk-0` is
 * server 1, and all have the same domain. The domain is that of the machine and never a constant.
 *
 * A set whose `.spec.ordinals.start` is not 0 begins with another pod. Kubernetes tells a pod its
 * own ordinal alone, so a variable says where the set begins.
 */

import { spawnSync } from 'node:child_process';
import { isSameHost } from '@zabra/protocol';
import { refusal } from '../../../config/config-error.ts';

export interface PodIdentity {
  /** Server id of this pod: ordinals begin with 0, ids with 1. */
  readonly id: number;
  /** Full names of the servers, by id. */
  readonly hosts: readonly string[];
  /** Server id of the first of them. */
  readonly firstId: number;
}

export interface HostName {
  /** As `hostname -s` prints it. */
  readonly short: string;
  /** As `hostname -d` does; empty where the machine knows none. */
  readonly domain: string;
}

const ORDINAL_MAX = 254;
/** `.spec.ordinals.start` of the set whose pods are the members; 0 without it. */
export const FIRST_ORDINAL_VARIABLE = 'ZABRA_FIRST_ORDINAL';

/** Throws a ConfigError for what is no ordinal. */
export function firstOrdinal(text = ''): number {
  if (text === '') return 0;
  if (/^\d{1,3}$/.test(text) && Number(text) <= ORDINAL_MAX) return Number(text);
  const wanted = `.spec.ordinals.start of the StatefulSet, 0 to ${ORDINAL_MAX}`;
  throw refusal(`Cannot read "${FIRST_ORDINAL_VARIABLE}=${text}": wanted ${wanted}`);
}

/** Throws a ConfigError when the name is not that of one of so many pods of a StatefulSet. */
export function podIdentity(
  { short, domain }: HostName,
  servers: number,
  first: number,
): PodIdentity {
  const [, set = '', digits = ''] = /^(.+)-([0-9]{1,3})$/.exec(short) ?? [];
  const ordinal = Number(digits);
  if (set === '' || ordinal > ORDINAL_MAX) {
    const wanted = `one that ends in an ordinal from 0 to ${ORDINAL_MAX}, as "zk-0" does`;
    throw refusal(`Cannot tell who this server is: the host name is "${short}", wanted ${wanted}`);
  }
  if (servers > 1 && (ordinal < first || ordinal >= first + servers)) {
    const last = first + servers - 1;
    const others = `the ${servers} servers are "${set}-${first}" to "${set}-${last}"`;
    throw refusal(`Cannot start "${short}": ${others}; there must be as many as replicas`);
  }
  const suffix = domain === '' ? '' : `.${domain}`;
  const hosts = Array.from({ length: servers }, (_, index) => `${set}-${first + index}${suffix}`);
  return { id: ordinal + 1, hosts, firstId: first + 1 };
}

/** By a list that names this machine, in its short or its full form. */
export function listedIdentity({ short, domain }: HostName, hosts: readonly string[]): PodIdentity {
  const whole = hosts.findIndex((host) =>
    [short, `${short}.${domain}`].some((name) => isSameHost(host, name)),
  );
  const found =
    whole < 0 ? hosts.findIndex((host) => isSameHost(host.split('.', 1)[0] ?? '', short)) : whole;
  if (found >= 0) return { id: found + 1, hosts, firstId: 1 };
  const list = hosts.join(', ');
  throw refusal(`Cannot tell who this server is: the host name "${short}" is not among ${list}`);
}

/** Of this machine, by its command of that name; without a domain it says nothing or fails. */
export function ownHostName(): HostName {
  return { short: hostnameSays('-s'), domain: hostnameSays('-d') };
}

function hostnameSays(option: string): string {
  const { status, stdout } = spawnSync('hostname', [option], { encoding: 'utf8' });
  return status === 0 ? stdout.trim() : '';
}
