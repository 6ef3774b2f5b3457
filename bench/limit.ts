/**
 * The limit: an upper bound on write throughput for this runtime and disk. Frames arrive through
 * the server's own loop and network code, are written by its own disk code (bypassing the page
 * cache, with one sync in flight), and are then answered. There is no tree, no consensus, and no
 * session handling beyond the handshake.
 *
 *   limit.js DIRECTORY     an empty directory for the file; the port is sent to the parent
 */

import {
  FrameReader,
  type FrameSink,
  JuteReader,
  JuteWriter,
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
/** As `preAllocSize` of a server. */
const PREALLOCATED_BYTES = 64 << 20;
const BLOCK_BYTES = 4096;
const FRAME_BYTES_MAX = 1 << 20;
/** Length, header and Stat: the answer to `setData`. */
const ANSWER_BYTES = 4 + 16 + 68;

/** What is written at once, and who is to be told. */
class Batch {
  readonly bytes = new JuteWriter(1 << 20);
  readonly connections: Connection[] = [];
  readonly xids: number[] = [];
}

class Connection implements Output {
  readonly id: number;
  readonly lane = 'client';
  readonly bytes = new JuteWriter();
  readonly reader: FrameReader;
  closeAfterFlush = false;
  isAnswering = false;
  destroy = false;
  pauseReading = false;
  touched = false;
  unsentBytes = 0;

  constructor(id: number, onFrame: FrameSink['onFrame']) {
    this.id = id;
    const onFrameError = (): void => {
      this.destroy = true;
    };
    this.reader = new FrameReader(FRAME_BYTES_MAX, { onFrame, onFrameError });
  }
}

class Limit implements Machine {
  readonly ready = new Ready();
  readonly #connections = new Map<number, Connection>();
  #gathering = new Batch();
  #writing = new Batch();
  #isWriting = true;
  #position = 0;
  #sizeBytes = PREALLOCATED_BYTES;
  #token = 1;

  start(): void {
    const file = { name: LOG, preallocateBytes: this.#sizeBytes, bytes: new Uint8Array(0) };
    this.ready.disk.push({ kind: 'create', token: this.#token, directory: 'log', ...file });
    this.ready.listens.push({ kind: 'client', host: '127.0.0.1', port: 0, open: true });
  }

  onListening(_kind: ListenKind, _host: string, port: number): void {
    process.send?.(port);
  }

  onClientOpen(): Output {
    const id = this.#connections.size;
    let isOpen = false;
    const connection = new Connection(id, (buffer, start, end) => {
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
    if (this.#isWriting || this.#gathering.xids.length === 0) return;
    [this.#gathering, this.#writing] = [this.#writing, this.#gathering];
    this.#isWriting = true;
    const { buffer, position: length } = this.#writing.bytes;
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
    const { bytes, connections, xids } = this.#writing;
    for (let index = 0; index < xids.length; index++) {
      const connection = connections[index] as Connection;
      const w = connection.bytes;
      const at = w.reserve(ANSWER_BYTES);
      w.patchInt(at, ANSWER_BYTES - 4);
      w.patchInt(at + 4, xids[index] as number);
      w.patchInt(at + 16, 0);
      this.ready.touch(connection);
    }
    bytes.reset();
    connections.length = 0;
    xids.length = 0;
  }

  onListenFailed(_kind: ListenKind, host: string, port: number, reason: string): void {
    throw new Error(`Cannot listen on ${host}:${port}: ${reason}`);
  }

  onLinkOpen(): Output {
    throw new Error('There are no other servers');
  }

  stop(): void {}
  onClock(): void {}
  onConfigStored(): void {}
  onSaslAnswer(): void {}
  onClientClosed(): void {}
  onDialed(): void {}
  onLinkBytes(): void {}
  onLinkClosed(): void {}
  endTurn(): void {}

  #onConnect(connection: Connection, buffer: Uint8Array, start: number, end: number): void {
    const request = readConnectRequest(new JuteReader().reset(buffer, start, end));
    const w = connection.bytes;
    const at = w.reserve(4);
    writeConnectResponse(w, { ...request, sessionLo: connection.id + 1 });
    w.patchInt(at, w.position - at - 4);
    this.ready.touch(connection);
  }

  #onRequest(connection: Connection, buffer: Uint8Array, start: number, end: number): void {
    const { bytes, connections, xids } = this.#gathering;
    const at = bytes.position;
    bytes.range(buffer, start, end);
    connections.push(connection);
    xids.push(bytes.view.getInt32(at + 4));
  }
}

const directory = process.argv[2] as string;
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
