/** Looks up the name of a pod, and the size of its StatefulSet, in DNS. */

import { lookup, Resolver } from 'node:dns/promises';
import { isDeniedByDns } from '../../../io/net/dns-denial.ts';

const SIZE_MS_MAX = 1000;

/** Rejects unless DNS gives a definite answer. */
export async function resolves(host: string): Promise<boolean> {
  try {
    await lookup(`${host}.`);
    return true;
  } catch (error) {
    if (await isDeniedByDns(`${host}.`)) return false;
    throw error;
  }
}

/**
 * The size that the chart publishes as the alias of the Service `SET-replicas`, or null if DNS does
 * not return one. `domain` is the name of the headless Service, which is in the same namespace.
 */
export async function publishedSize(set: string, domain: string): Promise<number | null> {
  const resolver = new Resolver({ timeout: SIZE_MS_MAX, tries: 1 });
  const name = domain.replace(/^[^.]*/, `${set}-replicas`);
  const [alias = ''] = await resolver.resolveCname(name).catch(() => []);
  const size = /^(\d+)\.replicas\.invalid$/.exec(alias)?.[1];
  return size === undefined ? null : Number(size);
}
