/**
 * TlsAcceptor performs the TLS handshake and validates the peer's certificate, before any ZooKeeper
 * message is read. It then passes the connection and the certificate's identity to the server. On a
 * port that accepts both TLS and plaintext, it tells them apart by the first byte.
 *
 * With I/O threads, the acceptor of the main thread admits and queues all handshakes, so that its
 * limits span the threads. When a handshake's turn has come, the acceptor of a thread performs it.
 */

import type { X509Certificate } from 'node:crypto';
import type net from 'node:net';
import type { SecureContextOptions, TLSSocket } from 'node:tls';
import { foreignProtocolIn, formatHostPort, javaHost } from '@zabra/protocol';
import { orElse } from '../../config/attempt.ts';
import type { TlsIdentity } from '../../config/tls-settings.ts';
import type { LogLevel } from '../../peer/api/ready.ts';
import type { HandshakeCounts } from '../../peer/context/server-stats.ts';
import { WrongProtocolLog } from '../../peer/context/wrong-protocol-log.ts';
import type { Preface } from '../net/net.ts';
import { isNamed } from './certificate-hosts.ts';
import { certificateSubject, identitiesOf } from './certificate-subject.ts';
import { type HandshakePace, HandshakeQueue } from './handshake-queue.ts';
import { PeerTrust } from './peer-trust.ts';
import { peerCertificate } from './presented-chain.ts';
import { TlsServer } from './tls-server.ts';
import { certificateFields, permitsUsage } from './x509-fields.ts';

/** Time from accept to the end of the handshake; the same as the time allowed to open a session. */
export const HANDSHAKE_MS_MAX = 10_000;
/** A connection that has sent nothing for this long may be closed in favour of a new one. */
const SILENT_MS_MIN = 2000;
/** First byte of a TLS record that opens a handshake; a plain client begins with 0, or a letter. */
const TLS_FIRST_BYTE = 0x16;
const DIGITAL_SIGNATURE = 0x80;

export type OnReady = Parameters<Preface>[3];
export type Log = (level: LogLevel, message: string) => void;

export interface AcceptorSettings extends Pick<TlsIdentity, 'clientAuth' | 'revocation'> {
  /** A client's certificate must name the client's address. */
  readonly checksClientAddress: boolean;
  /** Maximum concurrent handshakes. */
  readonly handshakesMax: number;
  /** At the limit, close the oldest handshake. If false, only a silent or queued one is closed. */
  readonly closesOldest: boolean;
  /** How long a connection may be silent or queued before its handshake starts. */
  readonly silenceMs: number;
}

/** The threads that perform handshakes, and then serve the connections. */
export interface HandshakeThreads {
  /** Applies to the handshakes that follow. */
  useTls(settings: AcceptorSettings, context: SecureContextOptions, counts: HandshakeCounts): void;
  /** Takes the socket and its unread input. Calls `onOver` once, however the handshake ends. */
  handshake(socket: net.Socket, onOver: () => void): void;
}

export interface AcceptorParts {
  readonly log: Log;
  readonly counts: HandshakeCounts;
  readonly threads?: HandshakeThreads | null;
  readonly pace?: HandshakePace;
  /** The handshake of this socket no longer counts against the limits. */
  readonly onOver?: (socket: net.Socket) => void;
}

interface Newcomer {
  readonly socket: net.Socket;
  readonly address: string;
  readonly sinceMs: number;
  readonly onReady: OnReady;
  /** A thread has the connection, so `socket` is closed. */
  isOnThread: boolean;
}

export class TlsAcceptor {
  readonly trust: PeerTrust;
  readonly #settings: AcceptorSettings;
  readonly #parts: AcceptorParts;
  readonly #server: TlsServer;
  readonly #log: Log;
  readonly #strangers: WrongProtocolLog;
  readonly #counts: HandshakeCounts;
  /** Unfinished handshakes, keyed by both endpoints, oldest first. */
  readonly #newcomers = new Map<string, Newcomer>();
  readonly #queue: HandshakeQueue<string>;

  constructor(settings: AcceptorSettings, context: SecureContextOptions, parts: AcceptorParts) {
    const { log } = parts;
    this.#settings = settings;
    this.#parts = parts;
    this.#counts = parts.counts;
    this.#log = log;
    this.#queue = new HandshakeQueue(parts.pace);
    this.trust = new PeerTrust(settings.revocation, (message) => log('warn', message));
    this.#strangers = new WrongProtocolLog({
      nowMs: () => performance.now(),
      log: (level, _source, message) => log(level, message),
    });
    this.#server = new TlsServer(context, {
      handshakeTimeout: HANDSHAKE_MS_MAX,
      requestCert: settings.clientAuth !== 'none',
    });
    this.#server.on('secureConnection', (socket) => this.#onSecure(socket));
    this.#server.on('tlsClientError', (error, socket) => this.#onFailed(error, socket));
    this.#onContext(context);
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

  /** Applies the keys and certificates to new connections. */
  use(context: SecureContextOptions): void {
    this.#server.setSecureContext(context);
    this.#onContext(context);
  }

  #onContext(context: SecureContextOptions): void {
    this.trust.setAnchors(String(context.ca ?? ''));
    this.#parts.threads?.useTls(this.#settings, context, this.#counts);
  }

  /** Passes a connection that does not start with TLS to `onPlain`. */
  #greet(socket: net.Socket, onReady: OnReady, onPlain: (head: Uint8Array) => void): void {
    if (!this.#admit(socket, onReady)) return;
    const { silenceMs } = this.#settings;
    const timer = setTimeout(() => {
      if (socket.bytesRead === 0) socket.destroy();
      else this.#shed(socket, `it has waited ${silenceMs} ms for other handshakes`);
    }, silenceMs);
    const onClose = (): void => clearTimeout(timer);
    socket.once('close', onClose);
    // The peer may half-close before it has sent anything, or give up while it is queued.
    const onEnd = (): void => void socket.destroy();
    socket.once('end', onEnd);
    socket.once('data', (chunk: Buffer) => {
      socket.pause();
      const isTls = chunk[0] === TLS_FIRST_BYTE;
      const proceed = (): void => {
        if (socket.destroyed) return;
        clearTimeout(timer);
        socket.off('close', onClose);
        socket.off('end', onEnd);
        socket.unshift(chunk);
        if (isTls) this.#begin(socket);
        else onPlain(chunk);
      };
      if (isTls) this.#queue.start(socket.remoteAddress ?? '', endsOf(socket), proceed);
      else proceed();
    });
  }

  /** At the limit, closes either this connection or an earlier one. Returns false for this one. */
  #makeRoom(socket: net.Socket): boolean {
    const { handshakesMax, closesOldest } = this.#settings;
    const [oldest] = this.#newcomers;
    if (oldest === undefined || this.#newcomers.size < handshakesMax) return true;
    const surplus = this.#newcomers.get(this.#queue.surplusFor(socket.remoteAddress ?? '') ?? '');
    if (surplus === undefined && (closesOldest || isSilent(oldest[1]))) {
      this.#forget(oldest[0]);
      oldest[1].socket.destroy();
      return true;
    }
    const setting = closesOldest ? '' : ' (netty.server.outstandingHandshake.limit)';
    const reason = `${handshakesMax} handshakes are already in progress${setting}`;
    this.#shed(surplus?.socket ?? socket, reason);
    return surplus !== undefined;
  }

  #shed(socket: net.Socket, reason: string): void {
    this.#counts.refused++;
    this.#take(socket);
    this.#refuse(socket, reason);
  }

  #admit(socket: net.Socket, onReady: OnReady): boolean {
    if (!this.#makeRoom(socket)) return false;
    const [ends, address] = [endsOf(socket), socket.remoteAddress ?? ''];
    // The end of an earlier connection between the same ports may not have been reported yet.
    this.#forget(ends);
    const newcomer = { socket, address, sinceMs: performance.now(), onReady, isOnThread: false };
    this.#newcomers.set(ends, newcomer);
    this.#counts.outstanding++;
    socket.once('close', () => {
      if (newcomer.isOnThread || this.#newcomers.get(ends) !== newcomer) return;
      this.#forget(ends);
      // Probes that only test the port are routine, so log them at debug level.
      this.#log('debug', `Connection closed before the TLS handshake: ${ends}`);
    });
    return true;
  }

  #begin(socket: net.Socket): void {
    const { threads } = this.#parts;
    if (threads) {
      this.#delegate(socket, threads);
      return;
    }
    // A half-close during the handshake closes the socket; afterwards the peer may still read.
    socket.allowHalfOpen = false;
    this.#server.emit('connection', socket);
  }

  #delegate(socket: net.Socket, threads: HandshakeThreads): void {
    const ends = endsOf(socket);
    const newcomer = this.#newcomers.get(ends) as Newcomer;
    newcomer.isOnThread = true;
    threads.handshake(socket, () => {
      if (this.#newcomers.get(ends) === newcomer) this.#forget(ends);
    });
  }

  #onSecure(socket: TLSSocket): void {
    const ends = endsOf(socket);
    // Without a valid certificate there is little to check, and a refusal must be logged.
    if (!socket.authorized || !this.#newcomers.has(ends)) {
      this.#check(socket);
      return;
    }
    const onError = (): void => void socket.destroy();
    socket.on('error', onError);
    this.#queue.finish(ends, () => this.#check(socket.off('error', onError)));
  }

  #check(socket: TLSSocket): void {
    const onReady = this.#take(socket);
    if (onReady === undefined || socket.destroyed) {
      socket.destroy();
      return;
    }
    const certificate = peerCertificate(socket);
    const objection = this.#objection(socket, certificate);
    if (objection !== null) {
      this.#fail(socket, objection);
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
        else this.#fail(socket, reason);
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
    // OpenSSL's `reason` omits the source location that its message includes.
    this.#fail(socket, (error as { reason?: string }).reason ?? error.message);
  }

  #fail(socket: TLSSocket, reason: string): void {
    this.#counts.failed++;
    this.#refuse(socket, reason);
  }

  #take(socket: net.Socket): OnReady | undefined {
    const ends = endsOf(socket);
    const newcomer = this.#newcomers.get(ends);
    this.#forget(ends);
    return newcomer?.onReady;
  }

  #forget(ends: string): void {
    const newcomer = this.#newcomers.get(ends);
    if (newcomer === undefined) return;
    this.#newcomers.delete(ends);
    this.#queue.remove(newcomer.address, ends);
    this.#counts.outstanding--;
    this.#parts.onOver?.(newcomer.socket);
  }

  #refuse(socket: net.Socket, reason: string): void {
    const host = javaHost(socket.remoteAddress ?? 'gone');
    const where = formatHostPort({ host, port: socket.remotePort ?? 0 });
    this.#log('warn', `Refused TLS with /${where}: ${reason}`);
    socket.destroy();
  }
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
