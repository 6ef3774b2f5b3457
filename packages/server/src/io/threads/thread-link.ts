/** ThreadLink starts one I/O thread, and is the main thread's end of the rings to it. */

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { copyBytes } from '@zabra/protocol';
import type { HandshakeCounts } from '../../peer/context/server-stats.ts';
import type { Carrier } from '../net/connection.ts';
import type { NetworkEvents } from '../net/net.ts';
import { ConnectionProxy, type ProxyLink } from './connection-proxy.ts';
import { IO_THREAD_URL } from './io-thread.ts';
import { type OnRecord, RingReader, RingWriter, ringMemory } from './ring.ts';
import {
  type Command,
  Flag,
  type Note,
  Report,
  type SocketCommand,
  type ThreadData,
} from './thread-protocol.ts';

/** A thread's garbage is short-lived. V8's default would let it take 48 MiB or more. */
const YOUNG_GENERATION_MIB = 6;

export class ThreadLink implements ProxyLink {
  readonly ring: RingWriter;
  readonly due = new Set<ConnectionProxy>();
  isFull = false;
  /** Resolves when the thread has loaded its code. */
  readonly started: Promise<unknown>;
  /** Where the thread's failed and refused handshakes are counted; null without TLS. */
  handshakes: HandshakeCounts | null = null;
  readonly #worker: Worker;
  readonly #reports: RingReader;
  readonly #proxies = new Map<number, ConnectionProxy>();
  /** The sockets that the thread has not reported as settled. */
  readonly #tickets = new Map<number, () => void>();
  #lastTicket = 0;
  #events: NetworkEvents | null = null;
  #onOpen: (connection: Carrier) => void = () => undefined;
  #notePieces: Uint8Array[] = [];
  #finish: 'no' | 'asked' | 'done' = 'no';

  /** `onDeath` is called if the thread ends before `stop`. */
  constructor(data: Pick<ThreadData, 'limits' | 'sharedReads'>, onDeath: (why: string) => void) {
    const workerData: ThreadData = { ...data, toThread: ringMemory(), fromThread: ringMemory() };
    this.ring = new RingWriter(workerData.toThread);
    this.#reports = new RingReader(workerData.fromThread);
    this.#worker = new Worker(new URL(IO_THREAD_URL), {
      workerData,
      execArgv: [],
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MIB },
    });
    let why = 'it has exited';
    this.#worker.on('error', (error) => (why = String(error)));
    this.#worker.on('exit', () => onDeath(why));
    this.started = once(this.#worker, 'message');
  }

  get events(): NetworkEvents {
    return this.#events as NetworkEvents;
  }

  get busyMs(): number {
    return this.#worker.performance.eventLoopUtilization().active;
  }

  get socketCount(): number {
    return this.#proxies.size + this.#tickets.size;
  }

  connect(events: NetworkEvents, onOpen: (connection: Carrier) => void): void {
    this.#events = events;
    this.#onOpen = onOpen;
    this.#reports.listen(this.#onRecord);
  }

  post(command: Command): void {
    this.#worker.postMessage(command, []);
  }

  give(socket: Omit<SocketCommand, 'type' | 'ticket'>, onSettled: () => void): void {
    const ticket = ++this.#lastTicket;
    this.#tickets.set(ticket, onSettled);
    this.post({ ...socket, type: 'socket', ticket });
  }

  endTurn(): void {
    if (this.due.size > 0) this.#passDue();
    this.ring.publish();
  }

  /** Call once no proxy has output left. Returns true when the thread has delivered everything. */
  finish(): boolean {
    if (this.#finish === 'no' && this.ring.roomBytes >= 0) {
      this.#finish = 'asked';
      this.ring.record.kind = Flag.FINISH;
      this.ring.write();
      this.ring.publish();
    }
    return this.#finish === 'done';
  }

  /** Ends the thread, which closes its sockets. */
  async stop(): Promise<void> {
    this.#worker.removeAllListeners('exit');
    await this.#worker.terminate();
  }

  #passDue(): void {
    for (const proxy of this.due) {
      this.due.delete(proxy);
      if (proxy.pass()) continue;
      // It goes last, so that the others get the next room.
      this.due.add(proxy);
      if (!this.isFull) this.ring.onceRoom(() => this.#onRoom(proxy));
      this.isFull = true;
      return;
    }
  }

  #onRoom(proxy: ConnectionProxy): void {
    this.isFull = false;
    this.#passDue();
    // The ring is published at the end of the turn that this starts.
    this.events.onDrained(proxy);
  }

  readonly #onRecord: OnRecord = ({ kind, id, count, value }, buffer, start, end) => {
    if (kind === Report.NOTE) {
      this.#notePieces.push(copyBytes(buffer, start, end));
      if (count === 0) this.#onNote(JSON.parse(String(Buffer.concat(this.#notePieces.splice(0)))));
      return;
    }
    const proxy = this.#proxies.get(id) as ConnectionProxy;
    if (kind === Report.BYTES) proxy.onBytes(buffer, start, end);
    else if (kind === Report.SENT) proxy.onSent(count, value);
    else if (kind === Report.KERNEL) proxy.onKernelBytes(count, value);
    else if (kind === Report.OVERDUE) this.events.onOverdue(proxy);
    else if (!proxy.isClosing) this.events.onEnded(proxy);
  };

  #onNote(note: Note): void {
    switch (note.type) {
      case 'open': {
        const { id, host, port, proven } = note;
        const output = this.events.onAccepted('client', host, port, proven);
        const proxy = new ConnectionProxy(this, id, output);
        this.#proxies.set(id, proxy);
        this.#onOpen(proxy);
        break;
      }
      case 'closed':
        this.#proxies.get(note.id)?.onClosed(note.reason);
        this.#proxies.delete(note.id);
        break;
      case 'settled':
        this.#tickets.get(note.ticket)?.();
        this.#tickets.delete(note.ticket);
        break;
      case 'handshakes':
        if (this.handshakes === null) break;
        this.handshakes.failed += note.failed;
        this.handshakes.refused += note.refused;
        break;
      case 'log':
        this.events.log(note.level, note.source, note.message);
        break;
      case 'finished':
        this.#finish = 'done';
    }
  }
}
