/**
 * Opens a plain or TLS connection to a server. If a host name resolves to several addresses, they
 * are tried in random order, because they may belong to different servers. The server's certificate
 * is checked against the host in the connect string. Reverse DNS lookups are never used.
 */

import { ADDRCONFIG, type LookupAddress, lookup } from 'node:dns';
import { connect as connectPlain, isIP } from 'node:net';
import process from 'node:process';
import { connect as connectTls, createSecureContext, type SecureContext } from 'node:tls';
import { AddressRace, type OnDialed } from './address-race.ts';
import type { TlsOptions } from './client-options.ts';

/**
 * Starts connecting and calls the callback once, with a writable socket (after the TLS handshake,
 * if any) or with null. Returns a function that cancels the attempt without calling the callback;
 * it does not close a socket that was already delivered.
 * @param withinMs the time limit of the attempt, used to pace it
 */
export type Dial = (host: string, port: number, withinMs: number, onDialed: OnDialed) => () => void;

/** The same lookup as Node's: IPv6 addresses are omitted if this machine has no IPv6. */
const LOOKUP = { all: true, hints: process.platform === 'win32' ? 0 : ADDRCONFIG } as const;

export const dialPlain: Dial = (host, port, withinMs, onDialed) => {
  let race: AddressRace | null = null;
  let isCancelled = false;
  lookup(host, LOOKUP, (error, found) => {
    if (isCancelled) return;
    if (error !== null) return onDialed(null, error.message);
    const open = (address: string) => connectPlain({ host: address, port, noDelay: true });
    race = new AddressRace(inAnyOrder(found), withinMs, open, onDialed);
  });
  return () => {
    isCancelled = true;
    race?.cancel();
  };
};

/** Throws when keys or certificates cannot be used. */
export function dialTls(options: TlsOptions): Dial {
  const { serverName, verifyServer = true, verifyHostname = true } = options;
  const secureContext = contextOf(options);
  return (host, port, withinMs, onDialed) => {
    // After the socket is delivered, its new owner handles its events.
    let tell = onDialed;
    const settle: OnDialed = (socket, reason) => {
      const told = tell;
      tell = () => {};
      told(socket, reason);
    };
    let cancel: () => unknown = dialPlain(host, port, withinMs, (plain, reason) => {
      if (plain === null) return settle(null, reason);
      const socket = connectTls({
        host,
        socket: plain,
        secureContext,
        rejectUnauthorized: verifyServer,
        servername: serverName ?? (isIP(host) === 0 ? host : ''),
        ...(!verifyHostname ? { checkServerIdentity: () => undefined } : {}),
      });
      // Node fetches the server's whole chain, and hangs if trusted CAs have signed each other.
      // OpenSSL has already validated the chain, and the host check needs only the leaf.
      Object.assign(socket, { getPeerCertificate: socket.getPeerCertificate.bind(socket, false) });
      cancel = () => socket.destroy();
      socket.once('secureConnect', () => settle(socket, ''));
      socket.on('error', (error) => settle(null, error.message));
    });
    return () => {
      if (tell === onDialed) cancel();
      tell = () => {};
    };
  };
}

/**
 * Shuffles the addresses, as the Java client does: a name may have one address per server, and the
 * resolver may always return the same one first. Address families alternate, because one family may
 * be entirely unreachable.
 */
function inAnyOrder(found: readonly LookupAddress[]): LookupAddress[] {
  const drawn = found.map((address) => ({ address, at: Math.random() }));
  const shuffled = drawn.sort((a, b) => a.at - b.at).map(({ address }) => address);
  const isFirst = ({ family }: LookupAddress) => family === shuffled[0]?.family;
  const [ones, others] = [shuffled.filter(isFirst), shuffled.filter((one) => !isFirst(one))];
  const turns = Array.from(found, (_, turn) => [ones[turn], others[turn]]).flat();
  return turns.filter((address) => address !== undefined);
}

function contextOf(options: TlsOptions): SecureContext {
  const { ca, cert, key, passphrase, minVersion = 'TLSv1.2', maxVersion, ciphers } = options;
  const { allowPartialTrustChain } = options;
  return createSecureContext({
    minVersion,
    ...(maxVersion === undefined ? {} : { maxVersion }),
    ...(ciphers === undefined ? {} : { ciphers }),
    ...(ca === undefined ? {} : { ca: pem(ca) }),
    ...(allowPartialTrustChain === undefined ? {} : { allowPartialTrustChain }),
    ...(cert === undefined ? {} : { cert: pem(cert) }),
    ...(key === undefined ? {} : { key: pem(key) }),
    ...(passphrase === undefined ? {} : { passphrase }),
  });
}

function pem(text: string | Uint8Array): string {
  return typeof text === 'string' ? text : new TextDecoder().decode(text);
}
