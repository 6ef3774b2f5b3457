/**
 * One rule for every port of a server, whoever listens there. Whoever names every interface, in
 * whichever way, is open to IPv4 and IPv6, as far as the machine has them. A name stands for the
 * first of its addresses that this machine has, IPv4 first, as members dial it (and Java binds it).
 */

import net from 'node:net';
import { canonicalHost, isEveryHost, unbracketed } from '@zabra/protocol';
import { NameResolver } from './name-resolver.ts';

export interface ListenPlace {
  readonly host: string;
  /** 0 is any free one. */
  readonly port: number;
  readonly backlog?: number;
  readonly exclusive?: boolean;
}

/** Errors of an address that is none of this machine's. */
const ELSEWHERE: ReadonlySet<string | undefined> = new Set(['EADDRNOTAVAIL', 'EAFNOSUPPORT']);

/**
 * Resolves to where it listens. Rejects with what the system says of the first address; and when
 * nobody wants the port any more by the time that its name is resolved.
 */
export async function listenAt(
  server: net.Server,
  { host, ...options }: ListenPlace,
  resolver = new NameResolver(),
  isWanted = (): boolean => true,
): Promise<net.AddressInfo> {
  // Without a host Node takes both families, or IPv4 alone on a machine without IPv6.
  if (isEveryHost(host)) return await bind(server, options);
  const addresses = await resolver.resolve(host, { isOwn: true });
  if (!isWanted()) throw new Error('It is not wanted any more');
  let first: Error | null = null;
  for (const address of addresses) {
    try {
      return await bind(server, { ...options, host: address });
    } catch (error) {
      first ??= error as Error;
      if (!ELSEWHERE.has((error as NodeJS.ErrnoException).code)) break;
    }
  }
  throw first ?? new Error(`"${host}" has no address`);
}

/**
 * A name of this machine's own that leads to its loopback address, as installers write it into
 * /etc/hosts: whoever listens there is alone.
 */
export function isHiddenByLoopback(host: string, address: string): boolean {
  const isLoopback = address.startsWith('127.') || address === '::1';
  const name = canonicalHost(host);
  return isLoopback && net.isIP(name) === 0 && !/(?:^|\.)localhost$/.test(name);
}

/** Where whoever listens at that host is reached from the same machine. */
export function localHost(host: string): string {
  return isEveryHost(host) ? '127.0.0.1' : unbracketed(host);
}

function bind(server: net.Server, options: net.ListenOptions): Promise<net.AddressInfo> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(options, () => {
      server.off('error', reject);
      resolve(server.address() as net.AddressInfo);
    });
  });
}

/** Ports of 127.0.0.1 that nobody had a moment ago; all are held at once, so that they differ. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const holders = Array.from({ length: count }, () => net.createServer());
  await Promise.all(
    holders.map((holder) => new Promise<void>((done) => void holder.listen(0, '127.0.0.1', done))),
  );
  const ports = holders.map((holder) => (holder.address() as net.AddressInfo).port);
  await Promise.all(holders.map((holder) => new Promise((done) => void holder.close(done))));
  return ports;
}
