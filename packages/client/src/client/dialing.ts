/**
 * How a connection to a server is opened: plain, or over TLS. A name may have several addresses, of
 * one server or of many, and any may be tried first. Who the server must be is the host of the
 * connect string, whichever server of the list it is; names are never looked up in reverse.
 */

import { ADDRCONFIG, type LookupAddress, lookup } from 'node:dns';
import { connect as connectPlain, isIP } from 'node:net';
import process from 'node:process';
import { connect as connectTls, createSecureContext, type SecureContext } from 'node:tls';
import { AddressRace, type OnDialed } from './address-race.ts';
import type { TlsOptions } from './client-options.ts';

/**
 * Begins to connect and tells once what has come of it: a socket that takes bytes, behind the
 * handshake of TLS, or none. The result ends the attempt without a word, but not that socket.
 * @param withinMs how long the attempt may last, by which it is paced
 */
export type Dial = (host: string, port: number, withinMs: number, onDialed: OnDialed) => () => void;

/** Node's own way of asking: without IPv6 on this machine its addresses are left out. */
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
    // What a socket says later is the affair of who has it.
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
      // Node asks for the server's whole chain, and never returns if trusted CAs have signed each
      // other. OpenSSL has validated the chain by then; the host check needs only its first link.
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
 * As in Java's client: a name may have an address for each server, and its resolver may always say
 * the same one first. The families of addresses take turns, since all of one may be out of reach.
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
