/**
 * Admission: how much the server takes on at once. It decides which connection is read on, which
 * request waits until fewer are in process, and which is too much (client-protocol.md 17; upstream
 * `RequestThrottler` and the checks around it). Requests come and leave through here, so that
 * everything that counts them is counted in one place.
 *
 * Memory of one connection's input: requests in its queue up to `#queuedBytesMax` and one more
 * frame, or a frame that is still coming in. Together at most twice `jute.maxbuffer`.
 */

import { OpCode, RingQueue } from '@zabra/protocol';
import { QUEUE_BYTES_MAX_DEFAULT } from '../../zab/zab-host.ts';
import type { ThrottleConfig } from '../api/throttle-config.ts';
import type { ServerContext } from '../context/server-context.ts';
import type { ClientConnection, PendingRequest } from './client-connection.ts';
import { LARGE_FRAME_BYTES, LargeInput } from './large-input.ts';
import { PIPELINE_LENGTH, PIPELINE_MS, WriteWindow } from './write-window.ts';

/** What a connection that has just been paused may still hand over: one read of its socket. */
const READ_BYTES_MAX = 64 * 1024;
/**
 * Bytes of writes in process, on all servers together: each is on its way to every learner at once,
 * and must not fill the queue of one that keeps up. So many large writes at once would end a reign.
 */
const ORDERED_BYTES_MAX = (QUEUE_BYTES_MAX_DEFAULT / 4) * 3;
const FEW_WRITES_BYTES = 4096;

export class Admission {
  readonly #server: ServerContext;
  readonly #config: ThrottleConfig;
  /** A request is large above it. */
  readonly #smallBytesMax: number;
  readonly #queuedBytesMax: number;
  readonly #memberCount: number;
  /** Requests that wait until fewer are in process, in the order in which they came. */
  readonly #held = new RingQueue<PendingRequest>();
  /** Connections that are not read for now. */
  readonly #waiting: ClientConnection[] = [];
  /** Of all requests in the queues. */
  #queuedBytes = 0;
  /** Of large requests in the queues. */
  #largeBytes = 0;
  /** Of writes and syncs that are ordered and not applied yet. */
  #orderedBytes = 0;
  /** Requests in the queues that need only their turn: reads, and replies that are known. */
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
    this.#config = throttle;
    const { largeRequestBytes } = throttle;
    this.#smallBytesMax = largeRequestBytes < 0 ? Number.POSITIVE_INFINITY : largeRequestBytes;
    this.#queuedBytesMax = Math.max(juteMaxBufferBytes - READ_BYTES_MAX, juteMaxBufferBytes >>> 1);
    this.#memberCount = ensemble?.members.length ?? 1;
  }

  /** Our share; one write may always go on. The leader has a copy of each for every learner. */
  get #orderedBytesMax(): number {
    const { bufferBytesMax } = this.#server.room.memory;
    return Math.min(ORDERED_BYTES_MAX, bufferBytesMax / 2) / this.#memberCount;
  }

  /** True while a request must wait for others before it goes on. */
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

  /** False for a large request, or as much of it as has come, that exceeds the budget of all. */
  takes(frameBytes: number): boolean {
    if (frameBytes <= this.#smallBytesMax) return true;
    return this.#largeBytes + frameBytes <= this.#config.largeRequestBytesMax;
  }

  /** Into the queue of its connection; a held one also into that of all. */
  enqueue(pending: PendingRequest): void {
    const { connection, frameBytes } = pending;
    if (connection.queue.length === 0) this.#busyCount++;
    connection.queue.push(pending);
    if (connection.queue.length >= PIPELINE_LENGTH) connection.pipelinedMs = pending.receivedMs;
    this.#server.stats.queueLength.add(connection.queue.length);
    connection.queuedBytes += pending.bytes;
    this.#queuedBytes += frameBytes;
    if (frameBytes > this.#smallBytesMax) this.#largeBytes += frameBytes;
    if (frameBytes > LARGE_FRAME_BYTES) this.#input.queuedBytes += frameBytes;
    if (pending.isResting) this.#restingCount++;
    if (pending.kind === 'order') this.#orderedBytes += pending.orderedBytes;
    if (pending.kind === 'held') {
      this.#held.push(pending);
      this.#server.stats.throttleWaitCount++;
    } else {
      this.#server.stats.outstandingRequests++;
    }
  }

  /** The first request of the connection leaves its queue. */
  dequeue(connection: ClientConnection): void {
    const pending = connection.queue.shift();
    if (pending === undefined) return;
    if (connection.queue.length === 0) this.#busyCount--;
    connection.queuedBytes -= pending.bytes;
    this.#onLeft(pending);
    if (pending.isResting) this.#restingCount--;
  }

  #onLeft({ frameBytes }: PendingRequest): void {
    this.#queuedBytes -= frameBytes;
    if (frameBytes > this.#smallBytesMax) this.#largeBytes -= frameBytes;
    if (frameBytes > LARGE_FRAME_BYTES) this.#input.queuedBytes -= frameBytes;
  }

  /** The connection is gone, and nobody waits for its replies. */
  dropQueue(connection: ClientConnection): void {
    const { stats } = this.#server;
    const { dropsStale, isStaleWhenClosed } = this.#config;
    this.#input.forget(connection);
    for (const pending of connection.queue) {
      this.#onLeft(pending);
      if (pending.kind === 'held') {
        if (!dropsStale || !isStaleWhenClosed || pending.closes) continue;
        pending.kind = 'dropped';
        stats.staleRequestsDropped++;
      } else if (pending.isResting || pending.kind === 'asked') {
        // A write stays in process until it is applied.
        stats.outstandingRequests--;
        if (pending.isResting) this.#restingCount--;
      }
    }
    if (connection.queue.length > 0) this.#busyCount--;
    connection.queue.clear();
    connection.queuedBytes = 0;
  }

  /** The role is over, and nothing that was asked of it is answered. */
  forgetAll(): void {
    this.#held.clear();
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

  /**
   * The next held request that may go on; null when there is none. It is in process from now on.
   */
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
          // Whatever came behind it must not be answered either.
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

  /** A held request is ordered now. */
  order(pending: PendingRequest): void {
    pending.kind = 'order';
    this.#orderedBytes += pending.orderedBytes;
  }

  /** A request that was ordered, or was to be, is in process no more. */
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

  /** A request that was released, or ordered, needs only its turn. */
  rest(pending: PendingRequest, kind: 'read' | 'canned'): void {
    if (pending.kind === 'order') this.#orderedBytes -= pending.orderedBytes;
    pending.kind = kind;
    this.#restingCount++;
  }

  /**
   * Too much is in process for the connection to be read on. What is held counts like what is in
   * process, each for itself, as in the reference; and nobody may fill our memory alone. A
   * connection with less than half of an equal part is not kept out by those that fill the limit.
   */
  mustWait({ queue, queuedBytes }: ClientConnection): boolean {
    const { globalOutstandingLimit: most } = this.#server.config;
    if (queue.length === 0) return false;
    if (this.#held.length > most) return true;
    if (queue.length >= PIPELINE_LENGTH && this.#inProcess > this.#window.size) return true;
    if (this.#inProcess > most && 2 * queue.length * this.#busyCount >= most) return true;
    const isScarce = this.#queuedBytes > this.#server.room.memory.bufferBytesMax;
    if (isScarce && queuedBytes > FEW_WRITES_BYTES) return true;
    return queue.length > most || queuedBytes > this.#queuedBytesMax;
  }

  /** A part of a frame has come. The connection waits if there is no room for all of it. */
  onPartialFrame(connection: ClientConnection): void {
    if (!connection.throttled && !this.#hasInputRoom(connection)) this.putOff(connection);
  }

  #hasInputRoom(connection: ClientConnection): boolean {
    const bytesMax = this.#server.room.memory.bufferBytesMax;
    return this.#input.admits(connection, bytesMax, this.#server.nowMs());
  }

  /** The connection waits: `resume` names it again. */
  putOff(connection: ClientConnection): void {
    connection.throttled = true;
    connection.pauseReading = true;
    this.#waiting.push(connection);
    this.#server.ready.touch(connection);
  }

  /** Names the connections that need not wait any more. */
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
   * Writes and syncs. What rests may stand behind a held request, or behind output that its client
   * does not take: it must not keep others from going on.
   */
  get #inProcess(): number {
    return this.#server.stats.outstandingRequests - this.#restingCount;
  }

  #mayGoOn({ kind, frameBytes }: PendingRequest): boolean {
    if (kind === 'dropped') return true;
    const { requestsMax } = this.#config;
    const isFull = requestsMax > 0 && this.#inProcess >= requestsMax;
    const hasRoom =
      this.#orderedBytes === 0 || this.#orderedBytes + frameBytes <= this.#orderedBytesMax;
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
