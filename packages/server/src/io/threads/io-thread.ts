/**
 * Implements an I/O thread. It serves the sockets that the main thread gives it with the same
 * `Network`, `Connection` and `TlsAcceptor` as a server without threads. In the place of the state
 * machine, it has the two rings. It does not interpret the bytes.
 */

import net from 'node:net';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { EMPTY_BYTES, type Id } from '@zabra/protocol';
import { type ListenKind, type LogLevel, TURN_INTERVAL_MS } from '../../peer/api/ready.ts';
import { systemClock } from '../clock.ts';
import type { Carrier } from '../net/connection.ts';
import { kernelMemory } from '../net/kernel-queues.ts';
import { Network, type NetworkEvents, type Preface } from '../net/net.ts';
import { pausedSocketOf } from '../net/node-internals.ts';
import { collectGarbage, privateBytes } from '../process-memory.ts';
import { WITHOUT_LISTENER } from '../tls/handshake-queue.ts';
import { TlsAcceptor } from '../tls/tls-acceptor.ts';
import { type OnRecord, RingReader } from './ring.ts';
import { ThreadOutput } from './thread-output.ts';
import {
  type Command,
  Flag,
  Limit,
  type SocketCommand,
  type ThreadData,
  type TlsCommand,
} from './thread-protocol.ts';
import { ThreadReports } from './thread-reports.ts';

export const IO_THREAD_URL = import.meta.url;

class IoThread implements NetworkEvents {
  readonly #limits: Float64Array;
  readonly #reports: ThreadReports;
  readonly #network: Network;
  readonly #outputs = new Map<number, ThreadOutput>();
  /** The outputs that the current batch of records has changed. */
  readonly #touched: ThreadOutput[] = [];
  /** The outputs whose state is reported at the end of this iteration. */
  readonly #changed: ThreadOutput[] = [];
  /** A socket reports only that it has sent everything, so the progress of these is polled. */
  readonly #backlogged = new Set<ThreadOutput>();
  readonly #tickets = new Map<net.Socket, number>();
  readonly #handshakes = { outstanding: 0, failed: 0, refused: 0 };
  #acceptor: TlsAcceptor | null = null;
  /** The first input of the plain socket that is being accepted. */
  #head: Uint8Array = EMPTY_BYTES;
  #lastId = 0;
  #isTurnOpen = false;
  #isSweepPlanned = false;
  #isFinishing = false;

  constructor({ toThread, fromThread, limits, sharedReads }: ThreadData) {
    this.#limits = limits;
    this.#reports = new ThreadReports(fromThread);
    const secureClient: Preface = (...all) => (this.#acceptor as TlsAcceptor).secure(...all);
    // The main thread has admitted the sockets and set their options.
    const settled = { clientBacklog: 0, clientKeepAlive: false, linkKeepAlive: false };
    this.#network = new Network(
      {
        ...settled,
        gate: { admits: () => true },
        sharedReads,
        prefaces: { secureClient },
        isMemoryShort: () => privateBytes() > (limits[Limit.PRIVATE_BYTES] as number),
      },
      this,
    );
    new RingReader(toThread).listen(this.#onRecord, () => this.#flush());
  }

  onCommand(command: Command): void {
    if (command.type === 'socket') this.#onSocket(command);
    else if (command.type === 'tls') this.#onTls(command);
    else collectGarbage();
  }

  onAccepted(_kind: ListenKind, host: string, port: number, proven: readonly Id[] | null) {
    do this.#lastId = (this.#lastId + 1) | 0;
    while (this.#outputs.has(this.#lastId));
    const output = new ThreadOutput(this.#lastId, this.#onChanged);
    this.#outputs.set(output.id, output);
    this.#reports.note({ type: 'open', id: output.id, host, port, proven });
    this.#onInput(output, this.#head, 0, this.#head.length);
    return output;
  }

  onBytes({ output }: Carrier, buffer: Uint8Array, start: number, end: number): void {
    this.#onInput(output as ThreadOutput, buffer, start, end);
  }

  onDrained({ output }: Carrier): void {
    this.#onChanged(output as ThreadOutput);
  }

  onEnded(connection: Carrier): void {
    (connection.output as ThreadOutput).ended = connection;
    this.#reports.ended(connection.output.id);
    this.#openTurn();
  }

  onClosed(connection: Carrier, reason: string): void {
    const output = connection.output as ThreadOutput;
    this.#network.forget(connection);
    this.#outputs.delete(output.id);
    this.#backlogged.delete(output);
    this.#reports.note({ type: 'closed', id: output.id, reason });
    this.#openTurn();
  }

  log(level: LogLevel, source: string, message: string): void {
    this.#reports.note({ type: 'log', level, source, message });
    this.#openTurn();
  }

  /** A thread neither listens nor dials, and has no threads of its own. */
  onDialed(): void {}
  onOverdue(): void {}
  onListening(): void {}
  onListenFailed(): void {}

  #onTls({ settings, context }: TlsCommand): void {
    this.#acceptor?.use(context);
    this.#acceptor ??= new TlsAcceptor(settings, context, {
      log: (level, message) => this.log(level, 'X509Util', message),
      counts: this.#handshakes,
      pace: WITHOUT_LISTENER,
      onOver: (socket) => this.#settle(socket),
    });
  }

  #onSocket({ ticket, fd, isTls, head }: SocketCommand): void {
    const socket = isTls ? new net.Socket({ fd, allowHalfOpen: true }) : pausedSocketOf(fd);
    this.#tickets.set(socket, ticket);
    if (isTls) socket.unshift(head);
    else this.#head = head;
    this.#network.accept(isTls ? 'secureClient' : 'client', socket);
    this.#head = EMPTY_BYTES;
    if (!isTls || socket.destroyed) this.#settle(socket);
  }

  #settle(socket: net.Socket): void {
    const ticket = this.#tickets.get(socket);
    if (ticket === undefined) return;
    this.#tickets.delete(socket);
    this.#reports.note({ type: 'settled', ticket });
    this.#openTurn();
  }

  #onInput(output: ThreadOutput, buffer: Uint8Array, start: number, end: number): void {
    output.onInput(end - start);
    this.#reports.bytes(output.id, buffer, start, end);
    this.#openTurn();
  }

  readonly #onRecord: OnRecord = (record, buffer, start, end) => {
    if (record.kind === Flag.FINISH) {
      this.#isFinishing = true;
      return;
    }
    // The main thread may not know yet that the connection has closed.
    const output = this.#outputs.get(record.id);
    if (output === undefined) return;
    output.onRecord(record, buffer, start, end);
    if (!output.touched) this.#touched.push(output);
    output.touched = true;
  };

  #flush(): void {
    const nowMs = systemClock.nowMs();
    kernelMemory.receiveBytesMax = this.#limits[Limit.RECEIVE_BYTES] as number;
    for (const output of this.#touched) {
      output.touched = false;
      this.#network.flush(output, nowMs);
      this.#changed.push(output);
      const { ended, closesAfterPeer, bytes } = output;
      const isOver = closesAfterPeer && bytes.position === 0 && ended?.isClosing === false;
      if (isOver) this.#network.closeAfterPeer(ended, nowMs);
    }
    this.#touched.length = 0;
    this.#openTurn();
  }

  readonly #onChanged = (output: ThreadOutput): void => {
    this.#changed.push(output);
    this.#openTurn();
  };

  #openTurn(): void {
    if (this.#isTurnOpen) return;
    this.#isTurnOpen = true;
    setImmediate(this.#closeTurn);
  }

  readonly #closeTurn = (): void => {
    this.#isTurnOpen = false;
    for (const output of this.#changed) {
      if (!this.#outputs.has(output.id) || output.destroy) continue;
      this.#reports.state(output);
      if (output.reported.backlogBytes > 0) this.#backlogged.add(output);
    }
    this.#changed.length = 0;
    const { failed, refused } = this.#handshakes;
    if (failed + refused > 0) {
      this.#reports.note({ type: 'handshakes', failed, refused });
      Object.assign(this.#handshakes, { failed: 0, refused: 0 });
    }
    if (this.#isFinishing && this.#network.finish()) {
      this.#isFinishing = false;
      this.#reports.note({ type: 'finished' });
    }
    this.#reports.publish();
    const needsSweep = this.#network.needsSweep || this.#backlogged.size > 0 || this.#isFinishing;
    if (!needsSweep || this.#isSweepPlanned) return;
    this.#isSweepPlanned = true;
    setTimeout(() => this.#sweep(), TURN_INTERVAL_MS);
  };

  #sweep(): void {
    this.#isSweepPlanned = false;
    this.#network.sweep(systemClock.nowMs());
    for (const output of this.#backlogged) this.#changed.push(output);
    this.#backlogged.clear();
    this.#openTurn();
  }
}

function serve(port: MessagePort, data: ThreadData): void {
  const thread = new IoThread(data);
  port.on('message', (command: Command) => thread.onCommand(command));
  port.postMessage('started');
}

if (parentPort !== null && workerData?.toThread !== undefined) serve(parentPort, workerData);
