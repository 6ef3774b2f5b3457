/** Opens TLS on the proxy's connections to members, with the client settings of other commands. */

import { isIP } from 'node:net';
import process from 'node:process';
import { type ConnectionOptions, connect, createSecureContext } from 'node:tls';
import { tried } from '../../config/attempt.ts';
import type { Preface } from '../../io/net/net.ts';
import { guardAgainstCycles } from '../../io/tls/presented-chain.ts';
import { clientSecurity } from '../../remote/client-configuration.ts';
import { wordTls } from '../../remote/session.ts';

/** A renewed certificate is used for the connections that begin this much later. */
const READ_AGAIN_MS = 5000;

export interface MemberTls {
  readonly preface: Preface;
  /** Whether the proxy presents a certificate of its own. */
  readonly hasCertificate: boolean;
}

/** Null without TLS. Throws if the keystore or the truststore cannot be used. */
export function memberTls(
  isSecure: boolean,
  warnOnce: (message: string) => void,
): MemberTls | null {
  const { tls, sasl } = clientSecurity('', process.env, warnOnce);
  if (sasl !== null) warnOnce('Ignoring the JAAS file: each client of the proxy logs in itself');
  if (!isSecure && tls === null) return null;
  let options = readOptions();
  let readMs = performance.now();
  const preface: Preface = (_kind, _direction, socket, onReady, host) => {
    if (performance.now() - readMs > READ_AGAIN_MS) {
      readMs = performance.now();
      const read = tried(readOptions);
      if (read instanceof Error) warnOnce(`${read.message}. Using the previous keys`);
      else options = read;
    }
    const name = isIP(host) === 0 ? { servername: host } : {};
    const stream = connect({ ...options, ...name, host, socket });
    guardAgainstCycles(stream);
    stream.on('error', ({ reason, message }: Error & { reason?: string }) => {
      // The socket may have closed first, in which case the proxy does not learn the reason.
      warnOnce(`Cannot use TLS with ${host}: ${reason ?? message}`);
      socket.destroy();
    });
    stream.once('secureConnect', () => {
      stream.allowHalfOpen = true;
      onReady(stream, null);
    });
  };
  return { preface, hasCertificate: options.cert !== undefined };
}

function readOptions(): ConnectionOptions {
  const options = wordTls(true) ?? {};
  return { ...options, secureContext: createSecureContext(options) };
}
