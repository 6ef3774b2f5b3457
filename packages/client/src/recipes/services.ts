/** Implements a service registry that uses the JSON format of Curator's ServiceDiscovery. */

import type { ZooKeeperClient } from '../client/client.ts';
import type { CallOptions } from '../client/client-options.ts';
import { misuse } from '../client/errors.ts';
import { join, members } from './groups.ts';
import type { Membership } from './membership.ts';
import { newId } from './names.ts';
import { checkOptions } from './options.ts';
import { type AclOptions, childPath } from './paths.ts';
import { textOf } from './values.ts';

/** One instance of a service. */
export interface Service {
  readonly name: string;
  /** The ID of this instance. Default: a random ID. */
  readonly id?: string | undefined;
  readonly address: string;
  readonly port?: number | undefined;
  readonly sslPort?: number | undefined;
  readonly payload?: unknown;
}

/**
 * Registers a service instance, so that `discover` finds it until the returned Membership is
 * released. To update an instance, register it again with the same `id`.
 * @example await register(zk, '/services', { name: 'mail', address: '10.0.0.7', port: 25 });
 */
export async function register(
  zk: ZooKeeperClient,
  path: string,
  service: Service,
  options: AclOptions = {},
): Promise<Membership> {
  const { name, id = newId(), address, port = null, sslPort = null, payload = null } = service;
  if ((name ?? '') === '') throw misuse('register', 'the service has no name');
  const text = JSON.stringify({
    name,
    id,
    address,
    port,
    sslPort,
    payload,
    registrationTimeUTC: Date.now(),
    serviceType: 'DYNAMIC',
    uriSpec: null,
  });
  return await join(zk, childPath(path, name), id, text, checkOptions('register', options));
}

/**
 * Yields all instances of the service, immediately and after each change. Znodes whose data is not
 * a JSON object are skipped.
 */
export async function* discover(
  zk: ZooKeeperClient,
  path: string,
  name: string,
  options: CallOptions = {},
): AsyncGenerator<readonly Service[], void, void> {
  for await (const found of members(zk, childPath(path, name), checkOptions('discover', options))) {
    yield [...found.values()].flatMap(serviceIn);
  }
}

function serviceIn(data: Uint8Array): readonly Service[] {
  try {
    const value: unknown = JSON.parse(textOf(data));
    const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
    return isObject ? [value as Service] : [];
  } catch {
    return [];
  }
}
