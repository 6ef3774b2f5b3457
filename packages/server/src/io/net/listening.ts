/**
 * Binds the server's listening ports. With any form of wildcard address, a port listens on both
 * IPv4 and IPv6 if the machine supports them. A host name may resolve to several addresses. The
 * port binds to the first address that belongs to this machine, and IPv4 addresses are tried first.
 * Other members try the addresses in the same order when they connect. Java also uses this order
 * when it binds a port.
 */

import net from 'node:net';
import { canonicalHost, isEveryHost, unbracketed } from '@zabra/protocol';
import { NameResolver } from './name-resolver.ts';

export interface ListenAddress {
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
  readonly backlog?: number;
  readonly exclusive?: boolean;
}

/** Error codes for an address that is not local. */
const ELSEWHERE: ReadonlySet<string | undefined> = new Set(['EADDRNOTAVAIL', 'EAFNOSUPPORT']);

/**
 * Resolves to the bound address. Rejects with the system's error for the first address, or if the
 * listener is no longer needed once its name is resolved.
 */
export async function listenAt(
  server: net.Server,
  { host, ...options }: ListenAddress,
  resolver = new NameResolver(),
  isWanted = (): boolean => true,
): Promise<net.AddressInfo> {
  // Without a host, Node listens on both families, or only on IPv4 if the machine has no IPv6.
  if (isEveryHost(host)) return await bind(server, options);
  const addresses = await resolver.resolve(host, { isOwn: true });
  if (!isWanted()) throw new Error('The listener is no longer needed');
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
 * Whether the machine's own name resolves to loopback, as installers set it up in /etc/hosts. Other
 * machines cannot reach such a listener.
 */
export function isHiddenByLoopback(host: string, address: string): boolean {
  const isLoopback = address.startsWith('127.') || address === '::1';
  const name = canonicalHost(host);
  return isLoopback && net.isIP(name) === 0 && !/(?:^|\.)localhost$/.test(name);
}

/** The address at which a listener on that host is reached from the same machine. */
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

/**
 * Ports on 127.0.0.1 that were free a moment ago. They are bound together, so they are distinct.
 */
export async function freePorts(count: number): Promise<readonly number[]> {
  const holders = Array.from({ length: count }, () => net.createServer());
  await Promise.all(
    holders.map((holder) => new Promise<void>((done) => void holder.listen(0, '127.0.0.1', done))),
  );
  const ports = holders.map((holder) => (holder.address() as net.AddressInfo).port);
  await Promise.all(holders.map((holder) => new Promise((done) => void holder.close(done))));
  return ports;
}
