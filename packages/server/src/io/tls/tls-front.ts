/**
 * TlsFront: performs the TLS handshake and validates the peer's certificate, before any ZooKeeper
 * message is read. It then passes the connection and the certificate's identity to the server. On a
 * port that accepts both TLS and plaintext, it tells them apart by the first byte.
 */

import type { X509Certificate } from 'node:crypto';
import type net from 'node:net';
import type { SecureContextOptions, TLSSocket } from 'node:tls';
import { foreignProtocolIn, formatHostPort, javaHost } from '@zabra/protocol';
import { orElse } from '../../config/attempt.ts';
import type { TlsIdentity, TlsSettings } from '../../config/tls-settings.ts';
import type { LogLevel } from '../../peer/api/ready.ts';
import type { HandshakeCounts, TlsStats } from '../../peer/context/server-stats.ts';
import { Strangers } from '../../peer/context/strangers.ts';
import type { LogSink } from '../logging/log-lines.ts';
import type { NetworkOptions, Preface } from '../net/net.ts';
import { ExpiryWatch, firstExpiry } from './certificate-expiry.ts';
import { isNamed } from './certificate-hosts.ts';
import { certificateSubject, identitiesOf } from './certificate-subject.ts';
import { currentAnchors, nextChangeMs } from './current-anchors.ts';
import { PeerTrust } from './peer-trust.ts';
import { PemFiles } from './pem-files.ts';
import { peerCertificate } from './presented-chain.ts';
import { TlsServer } from './tls-server.ts';
import { certificateFields, permitsUsage } from './x509-fields.ts';

/** Time from accept to the end of the handshake; the same as the time allowed to open a session. */
const HANDSHAKE_MS_MAX = 10_000;
/** A connection that has sent nothing for this long may be closed in favour of a new one. */
const SILENT_MS_MIN = 2000;
/** First byte of a TLS record that opens a handshake; a plain client begins with 0, or a letter. */
const TLS_FIRST_BYTE = 0x16;
const TIMER_MS_MAX = 2 ** 31 - 1;
const DIGITAL_SIGNATURE = 0x80;

/** The prefaces for TLS ports. Throws a ConfigError if keys or certificates are unusable. */
export function tlsPrefaces(
  tls: TlsSettings | null,
  log: LogSink,
  stats?: TlsStats,
): NetworkOptions['prefaces'] {
  if (tls === null) return {};
  const settings = { ...tls, silenceMs: HANDSHAKE_MS_MAX, closesOldest: false };
  const say: Log = (level, message) =>
    log([{ level, thread: 'main', source: 'X509Util', message }]);
  const { secure, unified } = new TlsFront(settings, say, stats);
  return { secureClient: secure, ...(tls.isClientPortUnified ? { client: unified } : {}) };
}

export type OnReady = Parameters<Preface>[3];
export type Log = (level: LogLevel, message: string) => void;

export interface TlsFrontSettings extends TlsIdentity {
  /** A client's certificate must name the client's address. */
  readonly checksClientAddress: boolean;
  readonly reloadsFiles: boolean;
  /** Maximum concurrent handshakes. */
  readonly handshakesMax: number;
  /** At the limit, close the oldest handshake. If false, only a silent connection is closed. */
  readonly closesOldest: boolean;
  /** How long a unified port waits for the first byte. */
  readonly silenceMs: number;
}

interface Newcomer {
  readonly socket: net.Socket;
  readonly sinceMs: number;
  readonly onReady: OnReady;
}

export class TlsFront {
  readonly #settings: TlsFrontSettings;
  readonly #files: PemFiles;
  readonly #server: TlsServer;
  readonly #log: Log;
  readonly #strangers: Strangers;
  readonly #counts: HandshakeCounts;
  readonly #expiries: TlsStats['expiries'] | undefined;
  readonly #expiryWatch: ExpiryWatch;
  readonly trust: PeerTrust;
  #context: SecureContextOptions;
  #anchorTimer: NodeJS.Timeout | undefined;
  /** Unfinished handshakes, keyed by both endpoints, oldest first. */
  readonly #newcomers = new Map<string, Newcomer>();

  /** Throws ConfigError when the files cannot be used. */
  constructor(settings: TlsFrontSettings, log: Log, stats: Partial<TlsStats> = {}) {
    this.#counts = stats.handshakes ?? { outstanding: 0, failed: 0, refused: 0 };
    this.#expiries = stats.expiries;
    this.#settings = settings;
    this.#log = log;
    this.trust = new PeerTrust(settings.revocation, (message) => log('warn', message));
    this.#strangers = new Strangers({
      nowMs: () => performance.now(),
      log: (level, _source, message) => log(level, message),
    });
    this.#files = new PemFiles(settings);
    const context = this.#files.read();
    this.#context = withCurrentAnchors(context);
    this.#server = new TlsServer(this.#context, {
      handshakeTimeout: HANDSHAKE_MS_MAX,
      requestCert: settings.clientAuth !== 'none',
    });
    this.#server.on('secureConnection', (socket) => this.#onSecure(socket));
    this.#server.on('tlsClientError', (error, socket) => this.#onFailed(error, socket));
    log('info', `Serving TLS with the ${this.#files.describe(context)}`);
    const staleness = this.#files.staleness(context);
    if (staleness !== null)
      log('warn', `Peers that verify certificates will refuse this server: ${staleness}`);
    this.#expiryWatch = new ExpiryWatch((message, hasExpired) => {
      const remedy = `Renew it${settings.reloadsFiles ? '' : ' and restart the server'}`;
      log(hasExpired ? 'error' : 'warn', `${message} (${settings.prefix}*Store). ${remedy}`);
    });
    this.#onLoaded(context);
    this.#followAnchors(context);
    if (settings.reloadsFiles) this.#watch(context);
  }

  /** The current keys and certificates. */
  get context(): SecureContextOptions {
    return this.#context;
  }

  /** For a TLS-only port. */
  readonly secure: Preface = (kind, _direction, socket, onReady) => {
    this.#greet(socket, onReady, (head) => {
      const spoken = foreignProtocolIn(head, 0, head.length) ?? 'plain';
      this.#strangers.onHeard(kind, javaHost(socket.remoteAddress ?? ''), spoken);
      this.#take(socket);
      socket.destroy();
    });
  };

  /** For a port that accepts TLS and plaintext. */
  readonly unified: Preface = (_kind, _direction, socket, onReady) => {
    this.#greet(socket, onReady, () => this.#take(socket)?.(socket, null));
  };

  close(): void {
    this.#files.close();
    this.#expiryWatch.close();
    clearTimeout(this.#anchorTimer);
  }

  /** Applies the context to new connections. Reruns when an anchor expires or becomes valid. */
  #use(loaded: SecureContextOptions): void {
    this.#context = withCurrentAnchors(loaded);
    this.#server.setSecureContext(this.#context);
    this.#followAnchors(loaded);
  }

  #followAnchors(loaded: SecureContextOptions): void {
    const [all, current] = [String(loaded.ca ?? ''), String(this.#context.ca ?? '')];
    this.trust.setAnchors(current);
    clearTimeout(this.#anchorTimer);
    const nextMs = Math.min(nextChangeMs(all), TIMER_MS_MAX);
    // An anchor may have expired or become valid while the context was being built.
    const delayMs = currentAnchors(all) === current ? nextMs : 0;
    this.#anchorTimer = setTimeout(() => this.#use(loaded), delayMs).unref();
  }

  #onLoaded(context: SecureContextOptions): void {
    for (const warning of this.#files.warnings(context)) this.#log('warn', warning);
    const expiry = firstExpiry(context);
    this.#expiries?.set(this, expiry.atMs);
    this.#expiryWatch.watch(expiry);
  }

  /** Passes a connection that does not start with TLS to `onPlain`. */
  #greet(socket: net.Socket, onReady: OnReady, onPlain: (head: Uint8Array) => void): void {
    if (!this.#admit(socket, onReady)) return;
    const timer = setTimeout(() => socket.destroy(), this.#settings.silenceMs);
    const onClose = (): void => clearTimeout(timer);
    socket.once('close', onClose);
    // The peer may half-close before it has sent anything.
    const onEnd = (): void => void socket.destroy();
    socket.once('end', onEnd);
    socket.once('data', (chunk: Buffer) => {
      clearTimeout(timer);
      socket.off('close', onClose);
      socket.off('end', onEnd);
      socket.pause();
      socket.unshift(chunk);
      if (chunk[0] === TLS_FIRST_BYTE) this.#begin(socket);
      else onPlain(chunk);
    });
  }

  #admit(socket: net.Socket, onReady: OnReady): boolean {
    const { handshakesMax, closesOldest } = this.#settings;
    const [oldest] = this.#newcomers;
    if (oldest !== undefined && this.#newcomers.size >= handshakesMax) {
      if (!closesOldest && !isSilent(oldest[1])) {
        this.#counts.refused++;
        this.#refuse(socket, `${handshakesMax} handshakes are already in progress`);
        return false;
      }
      this.#forget(oldest[0]);
      oldest[1].socket.destroy();
    }
    const ends = endsOf(socket);
    this.#newcomers.set(ends, { socket, sinceMs: performance.now(), onReady });
    this.#counts.outstanding++;
    socket.once('close', () => {
      // Probes that only test the port are routine, so log them at debug level.
      if (this.#forget(ends))
        this.#log('debug', `Connection closed before the TLS handshake: ${ends}`);
    });
    return true;
  }

  #begin(socket: net.Socket): void {
    // A half-close during the handshake closes the socket; afterwards the peer may still read.
    socket.allowHalfOpen = false;
    this.#server.emit('connection', socket);
  }

  #onSecure(socket: TLSSocket): void {
    const onReady = this.#take(socket);
    if (onReady === undefined) {
      socket.destroy();
      return;
    }
    const certificate = peerCertificate(socket);
    const objection = this.#objection(socket, certificate);
    if (objection !== null) {
      this.#refuse(socket, objection);
      return;
    }
    const admit = (): void => {
      socket.allowHalfOpen = true;
      onReady(socket, certificate === undefined ? [] : identitiesOf(certificate));
    };
    if (certificate === undefined) admit();
    else {
      this.trust.check(socket, (reason) => {
        if (reason === null) admit();
        else this.#refuse(socket, reason);
      });
    }
  }

  /** Why the client must be refused, or null. */
  #objection(socket: TLSSocket, certificate: X509Certificate | undefined): string | null {
    const { clientAuth, checksClientAddress } = this.#settings;
    if (certificate === undefined) {
      return clientAuth === 'need' ? 'it sent no certificate' : null;
    }
    if (!socket.authorized) return `its certificate is invalid: ${socket.authorizationError}`;
    const subject = certificateSubject(certificate.raw);
    const isNameless = subject === '' && certificate.subjectAltName === undefined;
    if (subject === null || isNameless) return 'its certificate has no subject';
    if (!maySign(certificate)) return 'the key usage of its certificate lacks digitalSignature';
    const address = javaHost(socket.remoteAddress ?? '');
    if (checksClientAddress && !isNamed(certificate, address)) {
      return `its certificate does not name the address ${address}`;
    }
    return null;
  }

  #onFailed(error: Error, socket: TLSSocket): void {
    if (this.#take(socket) === undefined) return;
    this.#counts.failed++;
    // OpenSSL's `reason` omits the source location that its message includes.
    this.#refuse(socket, (error as { reason?: string }).reason ?? error.message);
  }

  #take(socket: net.Socket): OnReady | undefined {
    const ends = endsOf(socket);
    const newcomer = this.#newcomers.get(ends);
    this.#forget(ends);
    return newcomer?.onReady;
  }

  #forget(ends: string): boolean {
    const wasThere = this.#newcomers.delete(ends);
    if (wasThere) this.#counts.outstanding--;
    return wasThere;
  }

  #refuse(socket: net.Socket, reason: string): void {
    const host = javaHost(socket.remoteAddress ?? 'gone');
    const where = formatHostPort({ host, port: socket.remotePort ?? 0 });
    this.#log('warn', `Refused TLS with /${where}: ${reason}`);
    socket.destroy();
  }

  #watch(loaded: SecureContextOptions): void {
    this.#files.watch(loaded, {
      onChanged: (context: SecureContextOptions) => {
        this.#log('info', `New connections use the ${this.#files.describe(context)}`);
        this.#use(context);
        this.#onLoaded(context);
      },
      onUnusable: (reason) =>
        this.#log('error', `Cannot reload certificates, keeping the current ones: ${reason}`),
    });
  }
}

function withCurrentAnchors(loaded: SecureContextOptions): SecureContextOptions {
  const all = String(loaded.ca ?? '');
  return all === '' ? loaded : { ...loaded, ca: currentAnchors(all) };
}

/** Whether the key usage allows signing. OpenSSL would also accept a key-agreement-only key. */
function maySign({ raw }: X509Certificate): boolean {
  return orElse(false, () => permitsUsage(certificateFields(raw).extensions, DIGITAL_SIGNATURE));
}

function isSilent({ socket, sinceMs }: Newcomer): boolean {
  return socket.bytesRead === 0 && performance.now() - sinceMs >= SILENT_MS_MIN;
}

/** Identifies an open connection; the same for the TLS socket and its underlying socket. */
function endsOf(socket: net.Socket): string {
  const { remoteAddress, remotePort, localAddress, localPort } = socket;
  return `${remoteAddress} ${remotePort} ${localAddress} ${localPort}`;
}
