/**
 * Derives a pod's server ID and the host names of the other members from the pod's own host name.
 * For example, `zk-0` is server 1. All pods share a DNS domain, which is read with `hostname -d`.
 *
 * A StatefulSet need not number its pods from 0 (`.spec.ordinals.start`). Kubernetes tells a pod
 * only its own number, so the variable ZABRA_FIRST_ORDINAL supplies the number of the first pod.
 */

import { spawnSync } from 'node:child_process';
import { isSameHost } from '@zabra/protocol';
import { ConfigError, EXIT_UNEXPECTED, refusal } from '../../../config/config-error.ts';

export interface PodIdentity {
  /** Server id of this pod: ordinals begin with 0, ids with 1. */
  readonly id: number;
  /** Full names of the servers, by id. */
  readonly hosts: readonly string[];
  /** The server ID of `hosts[0]`. */
  readonly firstId: number;
}

export interface HostName {
  /** As `hostname -s` prints it. */
  readonly short: string;
  /** As `hostname -d` prints it; empty if the machine has no domain. */
  readonly domain: string;
}

const ORDINAL_MAX = 254;
/** Holds `.spec.ordinals.start` of the members' StatefulSet; the default is 0. */
export const FIRST_ORDINAL_VARIABLE = 'ZABRA_FIRST_ORDINAL';

/** Throws a ConfigError if the text is not an ordinal. */
export function firstOrdinal(text = ''): number {
  if (text === '') return 0;
  if (/^\d{1,3}$/.test(text) && Number(text) <= ORDINAL_MAX) return Number(text);
  const wanted = `.spec.ordinals.start of the StatefulSet, 0 to ${ORDINAL_MAX}`;
  throw refusal(`Cannot read "${FIRST_ORDINAL_VARIABLE}=${text}": expected ${wanted}`);
}

/** Throws a ConfigError unless the host name is that of a pod within the StatefulSet's size. */
export function podIdentity(
  { short, domain }: HostName,
  servers: number,
  first: number,
): PodIdentity {
  const { set, ordinal } = parsePodName(short, ORDINAL_MAX, EXIT_UNEXPECTED);
  if (servers > 1 && (ordinal < first || ordinal >= first + servers)) {
    const last = first + servers - 1;
    const others = `only "${set}-${first}" to "${set}-${last}" are configured as servers`;
    throw refusal(
      `Cannot start "${short}": ${others}; the server count must equal the replica count`,
    );
  }
  const suffix = domain === '' ? '' : `.${domain}`;
  const hosts = Array.from({ length: servers }, (_, index) => `${set}-${first + index}${suffix}`);
  return { id: ordinal + 1, hosts, firstId: first + 1 };
}

/** Finds this machine's short or full name in a list of hosts. */
export function listedIdentity({ short, domain }: HostName, hosts: readonly string[]): PodIdentity {
  const whole = hosts.findIndex((host) =>
    [short, `${short}.${domain}`].some((name) => isSameHost(host, name)),
  );
  const found =
    whole < 0 ? hosts.findIndex((host) => isSameHost(host.split('.', 1)[0] ?? '', short)) : whole;
  if (found >= 0) return { id: found + 1, hosts, firstId: 1 };
  const list = hosts.join(', ');
  throw refusal(`Cannot determine the server ID: the host name "${short}" is not among ${list}`);
}

/** Runs `hostname`. Without a domain, that command prints nothing or fails. */
export function ownHostName(): HostName {
  return { short: hostnameSays('-s'), domain: hostnameSays('-d') };
}

function hostnameSays(option: string): string {
  const { status, stdout } = spawnSync('hostname', [option], { encoding: 'utf8' });
  return status === 0 ? stdout.trim() : '';
}

/** Splits a name such as `zk-0`. Throws a ConfigError with `exitCode` if the name is invalid. */
export function parsePodName(name: string, ordinalMax: number, exitCode: number) {
  const [, set = '', digits = ''] = /^(.+)-([0-9]{1,3})$/.exec(name) ?? [];
  const ordinal = Number(digits);
  if (set !== '' && ordinal <= ordinalMax) return { set, ordinal };
  const expected = `one that ends in an ordinal from 0 to ${ordinalMax}, such as "zk-0"`;
  const reason = `the host name is "${name}", expected ${expected}`;
  throw new ConfigError(`Cannot determine the server ID: ${reason}`, exitCode);
}
