/**
 * Reading: which client connections are read, and when one that was not is read on. A connection
 * is not read while
 *
 *   - the network does not take its output; requests are not answered either then (`isChoked`)
 *   - more watch events wait for it than the turn has room for: a request must not be answered
 *     before them, so it waits, unread. Without this a herd that speaks all at once, by pings say,
 *     would be told of everything in one long turn
 *   - it has used up its share of the turn (`fair-shares`)
 *   - its server hands over (`isHeld`)
 *   - too much is in process, which `admission` knows
 *
 * Whoever reads too slowly for our memory is closed.
 */

import { OpCode } from '@zabra/protocol';
import { outputBytesMax } from '../api/options.ts';
import type { ServerContext } from '../context/server-context.ts';
import type { ClientConnection } from './client-connection.ts';
import { ENTRY_WORK, FairShares, REQUEST_WORK } from './fair-shares.ts';

/** Output, bytes, above which a connection is neither answered nor read. */
const OUTPUT_HIGH_BYTES = 1 << 20;
/** Input that is still taken from such a connection, so that its pings are heard, bytes. */
const CHOKED_INPUT_BYTES = 1 << 16;
/** A ping with its length. No request that causes work fits in so few bytes. */
const PING_BYTES = 12;
/** Every operation of a multi is an entry, and takes at least 16 bytes. */
const MULTI_WORK_PER_BYTE = ENTRY_WORK / 16;

export class Reading {
  /** Nothing is read from sessions. */
  isHeld = false;
  readonly #server: ServerContext;
  readonly #outputBytesMax: number;
  readonly #shares = new FairShares<ClientConnection>();
  /** It is gone, and its last requests cannot wait. */
  #leaving: ClientConnection | null = null;
  /** So much output is nobody's concern. */
  readonly #quietBytes: number;
  /** Read on at the end of the turn. */
  readonly #due: ClientConnection[] = [];
  readonly #choked = new Set<ClientConnection>();
  /** With events to be told first, in the order in which they came. */
  readonly #untold = new Set<ClientConnection>();
  /** Not read since `isHeld`. */
  readonly #held = new Set<ClientConnection>();

  constructor(server: ServerContext) {
    this.#server = server;
    this.#outputBytesMax = outputBytesMax(server.config);
    this.#quietBytes = Math.min(OUTPUT_HIGH_BYTES, this.#outputBytesMax);
  }

  /** Reads on at the end of the turn, outside of whatever runs now. */
  later(connection: ClientConnection): void {
    this.#due.push(connection);
  }

  /** Something has come from a session: false, and its reader is paused, when that must wait. */
  mayRead(connection: ClientConnection): boolean {
    const { state, ready } = this.#server;
    if (!this.isHeld && (!state.owesEvents || state.catchesUp(connection))) return true;
    connection.reader.pause();
    connection.pauseReading = true;
    ready.touch(connection);
    if (this.isHeld) {
      this.#held.add(connection);
    } else {
      this.#untold.add(connection);
      ready.wantsTurn = true;
    }
    return false;
  }

  /**
   * Too much of its output waits for the network: no request is answered or taken until less does.
   * Whoever pipelines large reads is slowed down by this, not closed.
   */
  isChoked(connection: ClientConnection): boolean {
    if (connection.bytes.position + connection.unsentBytes <= OUTPUT_HIGH_BYTES) return false;
    if (connection.destroy) return false;
    if (!this.#choked.has(connection)) {
      this.#choked.add(connection);
      connection.reader.pause();
      // The network may take it all at once, and would not say so then.
      this.#server.ready.wantsTurn = true;
    }
    return true;
  }

  beforeRequest(connection: ClientConnection, opcode: number, bytes: number): void {
    const work = opcode === OpCode.multi ? bytes * MULTI_WORK_PER_BYTE : bytes;
    this.#shares.charge(connection, REQUEST_WORK + work);
    this.#server.state.database.bulk.beforeBytes(bytes);
  }

  /** After a request: whether the next one of that connection may follow in this turn. */
  takesMore(connection: ClientConnection): boolean {
    return !this.isChoked(connection) && !this.defers(connection);
  }

  charge(connection: ClientConnection, work: number): void {
    this.#shares.charge(connection, work);
  }

  isOverShare(connection: ClientConnection): boolean {
    return this.#shares.mustWait(connection) && connection !== this.#leaving;
  }

  /** True, and its reader is paused, when its next request has to wait for its next share. */
  defers(connection: ClientConnection): boolean {
    if (!this.isOverShare(connection)) return false;
    connection.reader.pause();
    this.#shares.enqueue(connection);
    return true;
  }

  /** So many bytes have come from a session. A ping with nothing before it never waits. */
  onInput(connection: ClientConnection, bytes: number): void {
    // Whatever has paused its reader also decides when it resumes.
    if (!this.mayRead(connection) || connection.reader.paused) return;
    if (bytes > PING_BYTES || connection.reader.bytesHeld > 0) this.defers(connection);
  }

  /** It was choked or deferred in this turn or before, and is not read on yet. */
  isWaiting(connection: ClientConnection): boolean {
    return connection.awaitsShare || this.#choked.has(connection);
  }

  /** Its output waits for the network. */
  isUnread(connection: ClientConnection): boolean {
    return this.#choked.has(connection);
  }

  /** Choked, and more comes: its input is bounded too. */
  onChokedInput(connection: ClientConnection): void {
    if (connection.reader.bytesHeld <= CHOKED_INPUT_BYTES) return;
    connection.pauseReading = true;
    this.#server.ready.touch(connection);
  }

  /** Closes who reads too slowly, and holds back who reads slowly. */
  boundOutput(connection: ClientConnection, roomBytes = Number.POSITIVE_INFINITY): void {
    const waitingBytes = connection.bytes.position + connection.unsentBytes;
    if (waitingBytes <= this.#quietBytes) return;
    const bytesMax = Math.floor(Math.min(this.#outputBytesMax, roomBytes));
    if (waitingBytes > bytesMax && !connection.destroy) {
      const setting = bytesMax < this.#outputBytesMax ? 'memoryLimit' : 'clientOutputBytesMax';
      this.#server.stats.slowReaderCount++;
      this.#server.log(
        'warn',
        'NIOServerCnxn',
        `Closing ${connection.address}: ${waitingBytes} bytes of output are waiting ` +
          `for it, and the limit is ${bytesMax}. The client reads too slowly or ` +
          `asked for a larger reply. To allow more, raise zabra.${setting}`,
      );
      connection.closeNow();
      return;
    }
    if (connection.state === 'open') this.isChoked(connection);
  }

  /** The connection is gone. Whatever had come still counts, a closeSession above all. */
  hearLast(connection: ClientConnection, answer: (connection: ClientConnection) => void): void {
    const isDeferred = connection.awaitsShare && connection.state === 'open';
    if (!(this.#untold.delete(connection) || isDeferred) || this.isHeld) return;
    this.#server.state.catchUp(connection);
    this.#leaving = connection;
    if (isDeferred) answer(connection);
    if (!isDeferred || !this.#choked.has(connection)) connection.reader.resume();
    this.#leaving = null;
  }

  forget(connection: ClientConnection): void {
    this.#choked.delete(connection);
    this.#held.delete(connection);
  }

  /** Sessions are read again. */
  release(): void {
    this.isHeld = false;
    for (const connection of this.#held) this.later(connection);
    this.#held.clear();
  }

  /** All connections close. */
  dissolve(): void {
    this.isHeld = false;
    this.#held.clear();
  }

  /** Answers those whose output the network has taken, which are read on then. */
  unchoke(answer: (connection: ClientConnection) => void): void {
    for (const connection of this.#choked) {
      if (connection.bytes.position + connection.unsentBytes > OUTPUT_HIGH_BYTES) continue;
      this.#choked.delete(connection);
      answer(connection);
      this.later(connection);
    }
  }

  /** Tells as many as this turn has room for, at least the one that has waited longest. */
  tellEvents(): void {
    const { state, ready } = this.#server;
    if (this.#untold.size === 0) return;
    const [longest] = this.#untold;
    if (longest === undefined) return;
    state.catchUp(longest);
    for (const connection of this.#untold) {
      if (!state.catchesUp(connection)) break;
      this.#untold.delete(connection);
      this.later(connection);
    }
    if (this.#untold.size > 0) ready.wantsTurn = true;
  }

  /**
   * Reads on with those that are due, then with those whose share has come. `isWriting`: the next
   * step of a write will bring a turn, and needs a CPU more than the connections that wait.
   */
  readOn(answer: (connection: ClientConnection) => void, isWriting: boolean): void {
    const { ready } = this.#server;
    // Reading may postpone again: those wait for the next turn.
    if (this.#due.length > 0)
      for (const connection of this.#due.splice(0)) this.#resume(connection);
    this.#shares.endTurn(hasWork, (connection) => {
      answer(connection);
      this.#resume(connection);
    });
    if (this.#due.length > 0 || (this.#shares.hasWaiting && !isWriting)) ready.wantsTurn = true;
  }

  #resume(connection: ClientConnection): void {
    const { state, throttled, reader } = connection;
    if (state === 'closing' || throttled) return;
    if (state === 'open' && !this.mayRead(connection)) return;
    if (state === 'open' && reader.bytesHeld > 0) this.defers(connection);
    const isWaiting = this.isWaiting(connection);
    if (isWaiting && reader.bytesHeld > CHOKED_INPUT_BYTES) return;
    connection.pauseReading = false;
    this.#server.ready.touch(connection);
    if (isWaiting) return;
    reader.resume();
    this.boundOutput(connection);
  }
}

/** It has input that was not read, or a request that needs only its turn. */
function hasWork({ state, reader, queue }: ClientConnection): boolean {
  return (state === 'open' && reader.bytesHeld > 0) || queue.peek()?.isResting === true;
}
