/**
 * AdminServer: serves ZooKeeper's commands over HTTP on a separate port (operations.md 2).
 * `peer/view/admin-commands` produces the responses. Long responses are streamed over several event
 * loop turns, so that listing a million watches does not block the server.
 */

import type http from 'node:http';
import net from 'node:net';
import { pipeline } from 'node:stream/promises';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { listenAt } from '../io/net/listening.ts';
import type { Preface } from '../io/net/net.ts';
import type { SocketGate } from '../io/net/socket-gate.ts';
import type { AdminAdapter } from '../peer/admin-adapter.ts';
import { ADMIN_COMMANDS, type AdminWorld } from '../peer/view/admin-commands.ts';
import { type Json, jsonText } from '../peer/view/json-text.ts';
import { AdminAccess } from './admin-access.ts';
import { ACTION_NAMES, type ActionOptions, AdminActions } from './admin-actions.ts';
import { boundedServer } from './bounded-server.ts';

export interface AdminOptions extends ActionOptions {
  /** Accepts TLS, or both TLS and plaintext; null for plain HTTP. */
  readonly preface: Preface | null;
  readonly gate: SocketGate;
}

/** JSON fragments generated per event loop turn; each takes at most a microsecond. */
const PIECES_PER_TURN = 4000;
/** Characters per write. A shorter response has a Content-Length, as in Jetty. */
const CHUNK_LENGTH = 32_768;
const REQUEST_MS_MAX = 30_000;

const ALLOWED = 'GET, HEAD, POST, TRACE, OPTIONS';

export class AdminServer {
  readonly #adapter: AdminAdapter;
  readonly #access: AdminAccess;
  readonly #actions: AdminActions;
  readonly #world: AdminWorld;
  readonly #options: AdminOptions;
  readonly #http: http.Server;
  /** Accepts connections, and passes them to `#http` after the preface. */
  readonly #listener: net.Server;

  constructor(adapter: AdminAdapter, world: AdminWorld, options: AdminOptions) {
    this.#adapter = adapter;
    this.#access = new AdminAccess(adapter, options, options.warn);
    this.#actions = new AdminActions(adapter, this.#access, options);
    this.#world = world;
    this.#options = options;
    const { preface, gate, idleMsMax, warn } = options;
    const limits = { requestMsMax: REQUEST_MS_MAX, stillMsMax: idleMsMax, onError: warn };
    this.#http = boundedServer(limits, (request, response) => this.#answer(request, response));
    this.#listener = net.createServer((socket) => {
      socket.on('error', () => socket.destroy());
      if (!gate.admits(socket, 'member')) return;
      const take = (stream: net.Socket): void => {
        this.#http.emit('connection', stream);
        // A unified port has paused the socket after its first bytes.
        stream.resume();
      };
      if (preface === null) take(socket);
      else preface('client', 'accepted', socket, take, socket.remoteAddress ?? '');
    });
  }

  /** Resolves to the port; rejects if it cannot be bound. */
  async start(): Promise<number> {
    const { host, port } = this.#options;
    const bound = await listenAt(this.#listener, { host, port });
    return bound.port;
  }

  close(): void {
    this.#listener.close();
    this.#access.close();
    this.#http.closeAllConnections();
  }

  async #answer(request: http.IncomingMessage, response: http.ServerResponse): Promise<void> {
    const { url } = this.#options;
    const asked = parsedTarget(request.url ?? '/');
    if (asked === null) {
      await respond(response, 400, { error: 'The URL is malformed' });
      return;
    }
    const refusal = refusalOf(request.method ?? '');
    if (refusal !== null) {
      response.writeHead(refusal.status, refusal.headers).end();
      return;
    }
    if (asked.pathname === url || asked.pathname === `${url}/`) {
      response.end(listText());
    } else if (!asked.pathname.startsWith(`${url}/`)) {
      await respond(response, 404, { error: `Not found; commands are under ${url}` });
    } else {
      const name = decodeURIComponent(asked.pathname.slice(url.length + 1));
      await this.#command(name, firstValues(asked), request, response);
    }
  }

  async #command(
    name: string,
    parameters: ReadonlyMap<string, string>,
    request: http.IncomingMessage,
    response: http.ServerResponse,
  ): Promise<void> {
    const action = await this.#actions.answer(name, request, parameters);
    if (action !== null) {
      const { status, json, headers = {}, file } = action;
      for (const [key, value] of Object.entries(headers)) response.setHeader(key, value ?? '');
      if (file === undefined) await respond(response, status, json);
      else {
        response.setHeader('Content-Type', 'application/octet-stream');
        response.setHeader('Content-Length', headers['snapshot_size'] ?? '');
        // The pipeline closes the file even if the transfer fails.
        await pipeline(file.createReadStream(), response);
      }
    } else if (request.method === 'POST') {
      await respond(response, 405, { command: name, error: 'This command requires GET' });
    } else {
      const reader = await this.#access.admitToReport(name, request);
      if (typeof reader === 'object') return await respond(response, reader.status, reader.json);
      const answer = this.#adapter.answer(name, { parameters, reader }, this.#world);
      await respond(response, 200, answer ?? { command: name, error: `Unknown command: ${name}` });
    }
  }
}

/** Null unless the URL is valid, including its percent escapes. */
function parsedTarget(target: string): URL | null {
  try {
    const url = new URL(target, 'http://admin');
    decodeURIComponent(url.pathname);
    return url;
  } catch {
    return null;
  }
}

function refusalOf(method: string): { status: number; headers: http.OutgoingHttpHeaders } | null {
  if (method === 'GET' || method === 'HEAD' || method === 'POST') return null;
  if (method === 'OPTIONS') return { status: 200, headers: { Allow: ALLOWED } };
  return { status: method === 'TRACE' ? 403 : 405, headers: { 'Content-Length': 0 } };
}

/** Uses the first value of a repeated parameter. */
function firstValues({ searchParams }: URL): ReadonlyMap<string, string> {
  return new Map([...searchParams].toReversed());
}

function listText(): string {
  return [...ADMIN_COMMANDS, ...ACTION_NAMES]
    .toSorted()
    .map((name) => `<a href="/commands/${name}">${name}</a>\n<br/>\n`)
    .join('');
}

/** Resolves when the response can accept more data or has closed. */
function drained(response: http.ServerResponse): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      response.off('drain', done).off('close', done);
      resolve();
    };
    response.on('drain', done).on('close', done);
  });
}

async function respond(response: http.ServerResponse, status: number, answer: Json): Promise<void> {
  response.statusCode = status;
  response.setHeader('Content-Type', 'application/json');
  let text = '';
  let pieceCount = 0;
  for (const piece of jsonText(answer)) {
    text += piece;
    if (++pieceCount % PIECES_PER_TURN === 0) await nextTurn();
    if (text.length < CHUNK_LENGTH) continue;
    if (response.destroyed) return;
    if (!response.write(text)) await drained(response);
    text = '';
  }
  if (!response.headersSent) response.setHeader('Content-Length', Buffer.byteLength(text));
  response.end(text);
}
