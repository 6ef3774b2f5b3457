/**
 * Creates an HTTP server with timeouts and a connection limit, for the AdminServer and the health
 * and metrics ports. The limits keep idle or stalled connections from locking out other callers.
 */

import http from 'node:http';
import type { Socket } from 'node:net';
import { AssertionError } from '@zabra/protocol';

/** Legitimate callers are few, so more connections than this indicate a fault elsewhere. */
const CONNECTIONS_MAX = 256;

export interface BoundedOptions {
  /** Time limit for receiving a request, counted from the connect or the previous response. */
  readonly requestMsMax: number;
  /** How long a connection may make no progress. */
  readonly stillMsMax: number;
  /** Reports a request that failed with an exception. The caller gets status 500. */
  readonly onError: (message: string) => void;
}

type Handler = (request: http.IncomingMessage, response: http.ServerResponse) => Promise<void>;

const uploads = new WeakSet<http.IncomingMessage>();

/** Lets an authorized request send its body for as long as it makes progress. */
export function allowUpload(request: http.IncomingMessage): void {
  uploads.add(request);
}

export function boundedServer(
  { requestMsMax, stillMsMax, onError }: BoundedOptions,
  handle: Handler,
): http.Server {
  const server = http.createServer((request, response) => {
    handle(request, response).catch((error: unknown) => {
      // A failed assertion must stop the server, even if it occurs in an HTTP handler.
      if (error instanceof AssertionError) throw error;
      // A caller that hangs up is not an error of the server.
      if (response.destroyed) return;
      onError(`Cannot answer an HTTP request: ${String(error)}`);
      if (response.headersSent) response.destroy();
      else {
        const text = 'The request failed; see the server log for the cause\n';
        response.writeHead(500, { 'Content-Type': 'text/plain', 'Content-Length': text.length });
        response.end(text);
      }
    });
  });
  boundRequests(server, requestMsMax);
  boundConnections(server, stillMsMax);
  return server;
}

/**
 * Closes connections whose request is not complete in time. Node's own limits apply only to a
 * server that listens itself, and cannot exempt an upload.
 */
function boundRequests(server: http.Server, requestMsMax: number): void {
  interface Progress {
    readonly timer: NodeJS.Timeout;
    /** The request that is being answered. */
    request: http.IncomingMessage | null;
    /** Bytes read when the connection last became idle. */
    idleBytes: number;
  }
  const connections = new WeakMap<Socket, Progress>();
  server.on('connection', (socket: Socket) => {
    const onDeadline = (): void => {
      const { request, idleBytes, timer } = progress;
      const isInTime =
        request === null
          ? socket.bytesRead === idleBytes
          : request.complete || uploads.has(request);
      if (isInTime) timer.refresh();
      else socket.destroy();
    };
    const timer = setTimeout(onDeadline, requestMsMax).unref();
    const progress: Progress = { timer, request: null, idleBytes: -1 };
    connections.set(socket, progress);
    socket.once('close', () => clearTimeout(timer));
  });
  server.on('request', (request, response) => {
    const { socket } = request;
    const progress = connections.get(socket);
    if (progress === undefined) return;
    progress.request = request;
    response.once('close', () => {
      if (progress.request !== request || socket.destroyed) return;
      progress.request = null;
      // The unread body of a refused request gets no more time.
      if (!request.complete) return;
      progress.idleBytes = socket.bytesRead;
      progress.timer.refresh();
    });
  });
}

/**
 * Keeps silent connections from locking out a probe. A request must arrive within seconds, and at
 * the connection limit, the connection that has been idle longest is closed for the new one.
 */
function boundConnections(server: http.Server, stillMsMax: number): void {
  const open = new Set<Socket>();
  /** Connections without a request, longest idle first. */
  const waiting = new Set<Socket>();
  server.setTimeout(stillMsMax);
  server.on('connection', (socket: Socket) => {
    if (socket.destroyed) return;
    if (open.size >= CONNECTIONS_MAX) {
      const [oldest = socket] = waiting;
      open.delete(oldest);
      waiting.delete(oldest);
      oldest.destroy();
      if (oldest === socket) return;
    }
    open.add(socket);
    waiting.add(socket);
    socket.once('close', () => {
      open.delete(socket);
      waiting.delete(socket);
    });
  });
  server.on('request', ({ socket }, response) => {
    waiting.delete(socket);
    response.once('close', () => {
      if (open.has(socket)) waiting.add(socket);
    });
  });
}
