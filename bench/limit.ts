/**
 * The limit: an upper bound on write performance for this runtime and disk. Frames arrive through
 * the server's own loop and network code, are written by its own disk code (bypassing the page
 * cache, with one sync in flight), and are then answered. Several servers exchange Zab's messages:
 * request, proposal, acknowledgement and commit. There is no tree, no election, no checksum, and no
 * session handling beyond the handshake.
 *
 *   limit.js DIRECTORY ID COUNT [LEADER-PORT]     ID 0 leads; the ports are sent to the parent
 */

import {
  FrameReader,
  type FrameSink,
  JuteReader,
  JuteWriter,
  RingQueue,
  readConnectRequest,
  writeConnectResponse,
} from '@zabra/protocol';
import { systemClock } from '#server/io/clock.js';
import { FileDisk } from '#server/io/disk/file-disk.js';
import { Loop } from '#server/io/loop.js';
import { SocketGate } from '#server/io/net/socket-gate.js';
import type { Machine } from '#server/peer/api/machine.js';
import { type ListenKind, type Output, Ready } from '#server/peer/api/ready.js';

const LOG = 'log';
/** Matches the server's `preAllocSize`. */
const PREALLOCATED_BYTES = 64 << 20;
const BLOCK_BYTES = 4096;
const FRAME_BYTES_MAX = 1 << 20;
/** Size of a `setData` reply: length, header and Stat. */
const ANSWER_BYTES = 4 + 16 + 68;

/**
 * A frame between servers starts with the ID of the server whose client sent the write that
 * follows, or with PROGRESS and the number of writes that are acknowledged or committed.
 */
const PROGRESS = -1;

const [directory = '', ...numbers] = process.argv.slice(2);
const [ownId = 0, serverCount = 1, leaderPort = 0] = numbers.map(Number);

class Connection implements Output {
  readonly id: number;
  readonly lane: Output['lane'];
  readonly bytes = new JuteWriter();
  readonly reader: FrameReader;
  closeAfterFlush = false;
  isAnswering = false;
  destroy = false;
  pauseReading = false;
  touched = false;
  unsentBytes = 0;
  /** The last PROGRESS received. */
  progress = 0;

  constructor(id: number, lane: Output['lane'], onFrame: FrameSink['onFrame']) {
    this.id = id;
    this.lane = lane;
    const onFrameError = (): void => {
      this.destroy = true;
    };
    this.reader = new FrameReader(FRAME_BYTES_MAX, { onFrame, onFrameError });
  }
}

class Limit implements Machine {
  readonly ready = new Ready();
  readonly #connections = new Map<number, Connection>();
  readonly #links: Connection[] = [];
  readonly #ports: Partial<Record<ListenKind, number>> = {};
  readonly #reader = new JuteReader();
  /** The unanswered requests of this server's clients. */
  readonly #requests = new RingQueue<{ connection: Connection; xid: number }>();
  /** The server that each uncommitted write came from. */
  readonly #origins = new RingQueue<number>();
  #gathering = new JuteWriter(1 << 20);
  #writing = new JuteWriter(1 << 20);
  #writingUpTo = 0;
  #synced = 0;
  #committed = 0;
  #isWriting = true;
  #position = 0;
  #sizeBytes = PREALLOCATED_BYTES;
  #token = 1;

  start(): void {
    const file = { name: LOG, preallocateBytes: this.#sizeBytes, bytes: new Uint8Array(0) };
    this.ready.disk.push({ kind: 'create', token: this.#token, directory: 'log', ...file });
    if (ownId === 0) return this.#listen('quorum');
    const output = this.onLinkOpen();
    this.ready.dials.push({ output, kind: 'quorum', host: '127.0.0.1', port: leaderPort });
  }

  onDialed(): void {
    this.#listen('client');
  }

  onListening(kind: ListenKind, _host: string, port: number): void {
    this.#ports[kind] = port;
    if (kind === 'client') process.send?.(this.#ports);
    else this.#listen('client');
  }

  onClientOpen(): Output {
    const id = this.#connections.size;
    let isOpen = false;
    const connection = new Connection(id, 'client', (buffer, start, end) => {
      if (isOpen) this.#onRequest(connection, buffer, start, end);
      else this.#onConnect(connection, buffer, start, end);
      isOpen = true;
      return true;
    });
    this.#connections.set(id, connection);
    return connection;
  }

  onClientBytes(id: number, buffer: Uint8Array, start: number, end: number): void {
    this.#connections.get(id)?.reader.push(buffer, start, end);
  }

  flushLog(): void {
    if (this.#isWriting || this.#gathering.position === 0) return;
    this.#writingUpTo = this.#committed + this.#origins.length;
    [this.#gathering, this.#writing] = [this.#writing, this.#gathering];
    this.#isWriting = true;
    const { buffer, position: length } = this.#writing;
    const position = this.#position;
    this.#position += length;
    const isFull = this.#position + BLOCK_BYTES > this.#sizeBytes;
    if (isFull) this.#sizeBytes += PREALLOCATED_BYTES;
    this.ready.disk.push({
      kind: 'write',
      token: ++this.#token,
      directory: 'log',
      name: LOG,
      position,
      pieces: [buffer.subarray(0, length)],
      sync: true,
      growToBytes: isFull ? this.#sizeBytes : 0,
    });
  }

  onDisk(_token: number, error: string | null): void {
    if (error !== null) throw new Error(error);
    this.#isWriting = false;
    this.#writing.reset();
    this.#synced = this.#writingUpTo;
    if (ownId === 0) this.#commitAcknowledged();
    else this.#sendProgress(this.#synced);
  }

  onListenFailed(_kind: ListenKind, host: string, port: number, reason: string): void {
    throw new Error(`Cannot listen on ${host}:${port}: ${reason}`);
  }

  onLinkOpen(): Output {
    const link = new Connection(this.#links.length, 'link', (buffer, start, end) => {
      const origin = this.#reader.reset(buffer, start, end).int();
      if (origin !== PROGRESS) this.#log(origin, buffer, start + 4, end);
      else {
        link.progress = this.#reader.int();
        if (ownId === 0) this.#commitAcknowledged();
        else this.#commit(link.progress);
      }
      return true;
    });
    this.#links.push(link);
    return link;
  }

  onLinkBytes(id: number, buffer: Uint8Array, start: number, end: number): void {
    this.#links[id]?.reader.push(buffer, start, end);
  }

  stop(): void {}
  onClock(): void {}
  onConfigStored(): void {}
  onSaslAnswer(): void {}
  onClientClosed(): void {}
  onLinkClosed(): void {}
  endTurn(): void {}

  #listen(kind: ListenKind): void {
    this.ready.listens.push({ kind, host: '127.0.0.1', port: 0, open: true });
  }

  #onConnect(connection: Connection, buffer: Uint8Array, start: number, end: number): void {
    const request = readConnectRequest(new JuteReader().reset(buffer, start, end));
    const w = connection.bytes;
    const at = w.reserve(4);
    writeConnectResponse(w, { ...request, sessionLo: connection.id + 1 });
    w.patchInt(at, w.position - at - 4);
    this.ready.touch(connection);
  }

  #onRequest(connection: Connection, buffer: Uint8Array, start: number, end: number): void {
    this.#requests.push({ connection, xid: this.#reader.reset(buffer, start, end).int() });
    if (ownId === 0) this.#log(ownId, buffer, start, end);
    else this.#sendWrite(ownId, buffer, start, end);
  }

  #log(origin: number, buffer: Uint8Array, start: number, end: number): void {
    this.#gathering.range(buffer, start, end);
    this.#origins.push(origin);
    if (ownId === 0) this.#sendWrite(origin, buffer, start, end);
  }

  #commitAcknowledged(): void {
    const counts = [this.#synced, ...this.#links.map(({ progress }) => progress)];
    const count = counts.sort((a, b) => b - a)[serverCount >> 1] ?? 0;
    if (count <= this.#committed) return;
    this.#sendProgress(count);
    this.#commit(count);
  }

  #commit(count: number): void {
    for (; this.#committed < count; this.#committed++) {
      const request = this.#origins.shift() === ownId ? this.#requests.shift() : undefined;
      if (request === undefined) continue;
      const w = request.connection.bytes;
      const at = w.reserve(ANSWER_BYTES);
      w.patchInt(at, ANSWER_BYTES - 4);
      w.patchInt(at + 4, request.xid);
      w.patchInt(at + 16, 0);
      this.ready.touch(request.connection);
    }
  }

  #sendWrite(origin: number, buffer: Uint8Array, start: number, end: number): void {
    for (const link of this.#links) {
      link.bytes.int(4 + end - start);
      link.bytes.int(origin);
      link.bytes.raw(buffer, start, end);
      this.ready.touch(link);
    }
  }

  #sendProgress(count: number): void {
    for (const link of this.#links) {
      for (const int of [8, PROGRESS, count]) link.bytes.int(int);
      this.ready.touch(link);
    }
  }
}

const disk = new FileDisk({
  paths: { log: directory, snap: directory },
  writesDirectly: true,
  onDone: (token, error) => loop.onDisk(token, error),
});
const loop = new Loop({
  machine: new Limit(),
  disk,
  configs: null,
  sasl: null,
  clock: systemClock,
  network: {
    clientBacklog: 0,
    clientKeepAlive: true,
    linkKeepAlive: true,
    sharedReads: true,
    prefaces: {},
    gate: new SocketGate(-1, () => {}),
  },
  onEvents: () => {},
  onExit: () => {},
});
process.on('disconnect', () => process.exit());
loop.start();
