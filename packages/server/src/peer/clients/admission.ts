/**
 * Limits how many client requests the server processes at once, so that clients cannot overload the
 * server (client-protocol.md 17; ZooKeeper's `RequestThrottler`). To enforce the limit, the server
 * stops reading from connections, delays requests or rejects requests. Every queued request passes
 * through this file, so the request counters are also maintained here.
 *
 * Each connection may buffer at most twice `jute.maxbuffer` bytes of input: about half for its
 * queued requests, and half for the request that is being received.
 */

import { OpCode } from '@zabra/protocol';
import { QUEUE_BYTES_MAX_DEFAULT } from '../../zab/zab-host.ts';
import type { ThrottleConfig } from '../api/throttle-config.ts';
import type { ServerContext } from '../context/server-context.ts';
import type { ClientConnection, PendingRequest } from './client-connection.ts';
import { HeldInput } from './held-input.ts';
import { HeldRequests } from './held-requests.ts';
import { LARGE_FRAME_BYTES, LargeInput } from './large-input.ts';
import { SCANS } from './request-weight.ts';
import { TlsBuffers } from './tls-buffers.ts';
import { PIPELINE_LENGTH, PIPELINE_MS, WriteWindow } from './write-window.ts';

/** A connection that was just paused may still deliver one socket read. */
const READ_BYTES_MAX = 64 * 1024;
/**
 * Limit on the bytes of writes in flight across all servers. Each write is sent to every learner at
 * once and must not overflow the queue of a healthy one, which would end the leader's term.
 */
const ORDERED_BYTES_MAX = (QUEUE_BYTES_MAX_DEFAULT / 4) * 3;
const FEW_WRITES_BYTES = 4096;
/** At this multiple of the buffer limit, connections that send more than a little are closed. */
const FLOOD_FACTOR = 3;
/** Queued reads cannot be spread over turns once a later write is in flight, so few may queue. */
const QUEUED_SCANS_MAX = 32;
/** A queued read takes about 500 bytes of heap. They may use a quarter of the buffer limit. */
const BUFFER_BYTES_PER_READ = 2048;
const QUEUED_READS_MAX = 100_000;
/** A connection may always queue this many, so that its pings are still read. */
const FEW_READS = 4;

const isScan = ({ kind, opcode }: PendingRequest): boolean => kind !== 'order' && SCANS.has(opcode);

export class Admission {
  readonly heldInput = new HeldInput();
  readonly tlsBuffers: TlsBuffers;
  readonly #server: ServerContext;
  readonly #config: ThrottleConfig;
  /** Requests above this size count as large. */
  readonly #smallBytesMax: number;
  readonly #queuedBytesMax: number;
  readonly #memberCount: number;
  /** Requests held until fewer are in progress. */
  #held = new HeldRequests<PendingRequest>();
  /** Connections that are not read for now. */
  readonly #waiting: ClientConnection[] = [];
  /** Total size of all queued requests. */
  #queuedBytes = 0;
  /** Total size of queued large requests. */
  #largeBytes = 0;
  /** Total size of writes and syncs that are submitted but not yet applied. */
  #orderedBytes = 0;
  /** Queued requests that only wait for earlier ones: reads and precomputed replies. */
  #restingCount = 0;
  /** Connections whose queue is not empty. */
  #busyCount = 0;
  #window = new WriteWindow();
  readonly #input = new LargeInput((connection) => {
    const why = 'its large request has stalled, and memory is short (see zabra.memoryLimit)';
    this.#server.log('warn', 'Headroom', `Closing ${connection.address}: ${why}`);
    connection.closeNow();
  });

  constructor(server: ServerContext) {
    const { throttle, juteMaxBufferBytes, ensemble } = server.config;
    this.#server = server;
    this.tlsBuffers = new TlsBuffers(server);
    this.#config = throttle;
    const { largeRequestBytes } = throttle;
    this.#smallBytesMax = largeRequestBytes < 0 ? Number.POSITIVE_INFINITY : largeRequestBytes;
    this.#queuedBytesMax = Math.max(juteMaxBufferBytes - READ_BYTES_MAX, juteMaxBufferBytes >>> 1);
    this.#memberCount = ensemble?.members.length ?? 1;
  }

  /** This server's share; one write is always allowed. The leader copies writes per learner. */
  get #orderedBytesMax(): number {
    const { bufferBytesMax } = this.#server.headroom.memory;
    return Math.min(ORDERED_BYTES_MAX, bufferBytesMax / 2) / this.#memberCount;
  }

  /** Whether the request throttler must hold new requests. */
  get isFull(): boolean {
    const { requestsMax } = this.#config;
    if (requestsMax === 0) return false;
    return this.#held.length > 0 || this.#inProcess >= requestsMax;
  }

  /** Only a few small writes are in flight, so their latency matters more than any throughput. */
  get hasFewWrites(): boolean {
    return this.#orderedBytes > 0 && this.#orderedBytes <= FEW_WRITES_BYTES;
  }

  /** True when a write of that size must wait for others before it is ordered. */
  holds(frameBytes: number): boolean {
    if (this.isFull || this.#held.length > 0) return true;
    return this.#orderedBytes > 0 && this.#orderedBytes + frameBytes > this.#orderedBytesMax;
  }

  /** False if a large request, or the part received so far, exceeds the shared budget. */
  takes(frameBytes: number): boolean {
    if (frameBytes <= this.#smallBytesMax) return true;
    return this.#largeBytes + frameBytes <= this.#config.largeRequestBytesMax;
  }

  /**
   * Closes the connection, and returns true, if there is no memory for input of this size. A
   * connection is paused only after a read, so thousands of them can exceed the buffer limit.
   */
  shed(connection: ClientConnection, inputBytes: number): boolean {
    if (inputBytes <= FEW_WRITES_BYTES) return false;
    const { headroom, config, stats } = this.#server;
    const bytesMax = FLOOD_FACTOR * headroom.memory.bufferBytesMax + config.juteMaxBufferBytes;
    if (!this.heldInput.exceeds(bytesMax - this.#queuedBytes)) return false;
    stats.largeRequestsRejected++;
    const why = 'too many requests are waiting, and memory is short (see zabra.memoryLimit)';
    this.#server.log('warn', 'NIOServerCnxn', `Closing ${connection.address}: ${why}`);
    connection.closeNow();
    return true;
  }

  /** Adds the request to its connection's queue and, if it is held, to the global queue. */
  enqueue(pending: PendingRequest): void {
    const { connection, frameBytes } = pending;
    if (connection.queue.length === 0) this.#busyCount++;
    connection.queue.push(pending);
    if (connection.queue.length >= PIPELINE_LENGTH) connection.pipelinedMs = pending.receivedMs;
    this.#server.stats.queueLength.add(connection.queue.length);
    connection.queuedBytes += pending.bytes;
    if (isScan(pending)) connection.queuedScanCount++;
    this.#queuedBytes += frameBytes;
    if (frameBytes > this.#smallBytesMax) this.#largeBytes += frameBytes;
    if (frameBytes > LARGE_FRAME_BYTES) this.#input.queuedBytes += frameBytes;
    if (pending.isResting) this.#countResting(connection, 1);
    if (pending.kind === 'order') this.#orderedBytes += pending.orderedBytes;
    if (pending.kind === 'held') {
      // As in ZooKeeper, the request throttler keeps the arrival order.
      this.#held.push(pending, this.#config.requestsMax > 0 ? 0 : pending.orderedBytes);
      this.#server.stats.throttleWaitCount++;
    } else {
      this.#server.stats.outstandingRequests++;
    }
  }

  /** Removes the first request from the connection's queue. */
  dequeue(connection: ClientConnection): void {
    const pending = connection.queue.shift();
    if (pending === undefined) return;
    if (connection.queue.length === 0) this.#busyCount--;
    connection.queuedBytes -= pending.bytes;
    if (isScan(pending)) connection.queuedScanCount--;
    this.#onLeft(pending);
    if (pending.isResting) this.#countResting(connection, -1);
  }

  #countResting(connection: ClientConnection, change: number): void {
    connection.restingCount += change;
    this.#restingCount += change;
  }

  #onLeft({ frameBytes }: PendingRequest): void {
    this.#queuedBytes -= frameBytes;
    if (frameBytes > this.#smallBytesMax) this.#largeBytes -= frameBytes;
    if (frameBytes > LARGE_FRAME_BYTES) this.#input.onAnswered(frameBytes);
  }

  /** Discards the queue of a closed connection. */
  dropQueue(connection: ClientConnection): void {
    const { stats } = this.#server;
    const { dropsStale, isStaleWhenClosed } = this.#config;
    this.#input.forget(connection);
    this.heldInput.forget(connection);
    for (const pending of connection.queue) {
      this.#onLeft(pending);
      if (pending.kind === 'held') {
        if (!dropsStale || !isStaleWhenClosed || pending.closes) continue;
        pending.kind = 'dropped';
        stats.staleRequestsDropped++;
      } else if (pending.isResting || pending.kind === 'asked') {
        // Writes are excluded here, because they count as outstanding until they are applied.
        stats.outstandingRequests--;
        if (pending.isResting) this.#countResting(connection, -1);
      }
    }
    if (connection.queue.length > 0) this.#busyCount--;
    connection.queue.clear();
    connection.queuedBytes = 0;
    connection.queuedScanCount = 0;
  }

  /** The role has ended; its pending requests are dropped without a reply. */
  forgetAll(): void {
    this.#held = new HeldRequests();
    this.#waiting.length = 0;
    this.#queuedBytes = 0;
    this.#largeBytes = 0;
    this.#input.queuedBytes = 0;
    this.#orderedBytes = 0;
    this.#restingCount = 0;
    this.#busyCount = 0;
    this.#window = new WriteWindow();
    this.#server.stats.outstandingRequests = 0;
  }

  /** Returns the next held request that may proceed and counts it as in progress, or null. */
  release(): PendingRequest | null {
    const { stats } = this.#server;
    const now = this.#server.nowMs();
    for (let next = this.#held.peek(); next !== undefined; next = this.#held.peek()) {
      if (!this.#mayGoOn(next)) return null;
      const pending = this.#held.shift() as PendingRequest;
      if (pending.kind === 'dropped') continue;
      stats.throttleQueueTimeMs.add(now - pending.receivedMs);
      if (this.#isStale(pending, now)) {
        if (this.#config.dropsStale) {
          stats.staleRequestsDropped++;
          // Later requests of the connection must not be answered either.
          pending.kind = 'dropped';
          pending.connection.closeNow();
          continue;
        }
        stats.staleRequests++;
      }
      stats.outstandingRequests++;
      return pending;
    }
    return null;
  }

  /** Marks a held request as submitted for ordering. */
  order(pending: PendingRequest): void {
    pending.kind = 'order';
    this.#orderedBytes += pending.orderedBytes;
  }

  /** Called when a write or sync is no longer in progress, whether or not it was submitted. */
  onEnded({ kind, orderedBytes }: PendingRequest): void {
    this.#server.stats.outstandingRequests--;
    if (kind === 'order') this.#orderedBytes -= orderedBytes;
  }

  onApplied(pending: PendingRequest): void {
    const nowMs = this.#server.nowMs();
    const { receivedMs, opcode, connection } = pending;
    const isSession = opcode === OpCode.createSession || opcode === OpCode.closeSession;
    const isLight = !isSession && receivedMs > connection.pipelinedMs + PIPELINE_MS;
    this.#window.onApplied(nowMs, nowMs - receivedMs, isLight);
    this.onEnded(pending);
  }

  /** True when the held request waited for so long that it is refused. */
  isTooLate({ opcode, receivedMs }: PendingRequest): boolean {
    const { waitMsMax } = this.#config;
    if (waitMsMax === 0 || this.#server.nowMs() - receivedMs <= waitMsMax) return false;
    return opcode !== OpCode.createSession && opcode !== OpCode.closeSession;
  }

  /** Marks a released or ordered request as waiting only for earlier replies. */
  rest(pending: PendingRequest, kind: 'read' | 'canned'): void {
    if (pending.kind === 'order') this.#orderedBytes -= pending.orderedBytes;
    pending.kind = kind;
    this.#countResting(pending.connection, 1);
  }

  /**
   * Whether reading from the connection must pause. Held requests and requests in progress are
   * checked separately, as in ZooKeeper, and no single connection may fill the memory. A connection
   * that uses less than half of an equal share is not blocked by those that exhaust the limit.
   */
  mustWait({ queue, queuedBytes, queuedScanCount, restingCount }: ClientConnection): boolean {
    const { globalOutstandingLimit: most } = this.#server.config;
    if (queue.length === 0) return false;
    if (this.#held.length > most || queuedScanCount >= QUEUED_SCANS_MAX) return true;
    if (queue.length >= PIPELINE_LENGTH && this.#inProcess > this.#window.size) return true;
    if (this.#inProcess > most && 2 * queue.length * this.#busyCount >= most) return true;
    const { bufferBytesMax } = this.#server.headroom.memory;
    const readsMax = Math.min(QUEUED_READS_MAX, bufferBytesMax / BUFFER_BYTES_PER_READ);
    if (restingCount >= FEW_READS && this.#restingCount > readsMax) return true;
    if (this.#queuedBytes > bufferBytesMax && queuedBytes > FEW_WRITES_BYTES) return true;
    return queue.length > most || queuedBytes > this.#queuedBytesMax;
  }

  /** Part of a frame has arrived. The connection is paused if the whole frame does not fit. */
  onPartialFrame(connection: ClientConnection): void {
    if (!connection.throttled && !this.#hasInputRoom(connection)) this.putOff(connection);
  }

  #hasInputRoom(connection: ClientConnection): boolean {
    const bytesMax = this.#server.headroom.memory.bufferBytesMax;
    return this.#input.admits(connection, bytesMax, this.#server.nowMs());
  }

  /** Pauses the connection until `resume` visits it. */
  putOff(connection: ClientConnection): void {
    connection.throttled = true;
    connection.pauseReading = true;
    this.#waiting.push(connection);
    this.#server.ready.touch(connection);
  }

  /** Visits the connections that may be read again. */
  resume(visit: (connection: ClientConnection) => void): void {
    const waiting = this.#waiting;
    if (waiting.length === 0) return;
    let kept = 0;
    for (const connection of waiting) {
      const mustWait = !connection.destroy && this.mustWait(connection);
      const waitsForRoom = !connection.destroy && !mustWait && !this.#hasInputRoom(connection);
      if (!waitsForRoom) this.#input.leaveQueue(connection);
      if (mustWait || waitsForRoom) {
        waiting[kept] = connection;
        kept++;
      } else {
        connection.throttled = false;
        visit(connection);
      }
    }
    waiting.length = kept;
  }

  /**
   * Counts only writes and syncs. Other queued requests may be stuck after a held request or unread
   * output, and must not block other connections.
   */
  get #inProcess(): number {
    return this.#server.stats.outstandingRequests - this.#restingCount;
  }

  #mayGoOn({ kind, orderedBytes }: PendingRequest): boolean {
    if (kind === 'dropped') return true;
    const { requestsMax } = this.#config;
    const isFull = requestsMax > 0 && this.#inProcess >= requestsMax;
    const hasRoom =
      this.#orderedBytes === 0 || this.#orderedBytes + orderedBytes <= this.#orderedBytesMax;
    return !isFull && hasRoom;
  }

  #isStale({ connection, opcode, receivedMs }: PendingRequest, now: number): boolean {
    if (opcode === OpCode.closeSession) return false;
    const { isStaleWhenClosed, isStaleWhenLate } = this.#config;
    if (isStaleWhenClosed && connection.destroy) return true;
    const timeoutMs = connection.session?.timeoutMs ?? Number.POSITIVE_INFINITY;
    return isStaleWhenLate && now - receivedMs > timeoutMs;
  }
}
