/**
 * All access to Node's private fields. Each function checks what it uses, and has a fallback for a
 * version of Node with other internals. `lackingInternals` reports such a version at startup.
 */

import net from 'node:net';
import type tls from 'node:tls';

interface Handle {
  readonly fd?: unknown;
  /** False while Node itself has stopped reading. */
  readonly reading?: boolean;
  readonly useUserBuffer?: unknown;
  readStop?(): void;
  readStart?(): void;
}

interface WithHandle {
  _handle?: Handle | null;
}

interface WithContext {
  readonly _sharedCreds?: { readonly context?: { setAllowPartialTrustChain?(): void } };
}

function handleOf(socket: net.Socket | net.Server): Handle | null {
  return (socket as WithHandle)._handle ?? null;
}

/** What the server must do without. A listener has the same kind of handle as its sockets. */
export function lackingInternals(listener: net.Server): string[] {
  const handle = handleOf(listener);
  const uses = {
    'the shared read buffer': typeof handle?.useUserBuffer === 'function',
    'the reserve of file descriptors': typeof handle?.fd === 'number',
    'the limit on TLS input': typeof handle?.readStop === 'function',
  };
  return Object.entries(uses).flatMap(([use, isThere]) => (isThere ? [] : [use]));
}

/** The socket's file descriptor, or -1. */
export function descriptorOf(socket: net.Socket): number {
  const fd = handleOf(socket)?.fd;
  return typeof fd === 'number' ? fd : -1;
}

/** Unlike `pause`, this also stops a TLS socket from reading ahead. */
export function setReading(socket: net.Socket, isReading: boolean): void {
  const handle = handleOf(socket);
  if (typeof handle?.reading !== 'boolean') return;
  if (!isReading) handle.readStop?.();
  else if (handle.reading) handle.readStart?.();
}

/**
 * Moves an accepted socket's handle to a socket with the option `onread`, which Node offers only
 * for sockets that it dials. Returns null, and leaves the socket as it is, if that is impossible.
 */
export function withReadOptions(socket: net.Socket, onread: net.OnReadOpts): net.Socket | null {
  const handle = handleOf(socket);
  if (typeof handle?.useUserBuffer !== 'function') return null;
  (socket as WithHandle)._handle = null;
  return new net.Socket({ handle, allowHalfOpen: true, onread } as net.SocketConstructorOpts);
}

/** A socket that does not read yet, as `pauseOnConnect` gives. The option is not documented. */
export function pausedSocketOf(fd: number): net.Socket {
  return new net.Socket({
    fd,
    allowHalfOpen: true,
    pauseOnCreate: true,
  } as net.SocketConstructorOpts);
}

/**
 * `tls.Server` drops the option of this name, and has no public way to take a prepared context.
 * Throws if it cannot be set, because clients would then be refused for no visible reason.
 */
export function allowPartialTrustChain(server: tls.Server): void {
  const context = (server as WithContext)._sharedCreds?.context;
  if (context?.setAllowPartialTrustChain === undefined) {
    throw new Error('This version of Node cannot trust an intermediate CA alone. Add its root CA');
  }
  context.setAllowPartialTrustChain();
}
