/**
 * Sends the responses to four-letter words, and then closes the connection. A response that is a
 * single string is written at once. A streamed response is written over several event loop turns,
 * no faster than the network accepts it. As a result, listing a million watches neither blocks the
 * server nor fills its memory.
 */

import type { Ready } from '../api/ready.ts';
import type { ClientConnection } from './client-connection.ts';

export type WordAnswer = string | Iterator<string, void, void>;

/** Shared by all responses in one turn; a piece takes a few microseconds. */
const PIECES_PER_TURN = 2000;
/**
 * A response starts with this many pieces per turn, and gains as many with each turn and each
 * millisecond. Its code runs rarely and is not optimized, so one large step would delay clients.
 */
const PIECES_STEP = 10;
/** Characters per write. */
const CHUNK_LENGTH = 16_384;
/** A response pauses while its connection has more unsent output than this. */
const OUTPUT_HIGH_BYTES = 1 << 18;

interface Stream {
  readonly pieces: Iterator<string, void, void>;
  readonly startMs: number;
  turnCount: number;
}

export class WordWriter {
  readonly #ready: Ready;
  readonly #unfinished = new Map<ClientConnection, Stream>();

  constructor(ready: Ready) {
    this.#ready = ready;
  }

  answer(connection: ClientConnection, answer: WordAnswer, nowMs: number): void {
    if (typeof answer === 'string') {
      write(connection, answer);
      if (answer !== '') connection.onSent();
      connection.close('command');
      return;
    }
    connection.state = 'closing';
    connection.isAnswering = true;
    connection.reader.pause();
    this.#unfinished.set(connection, { pieces: answer, startMs: nowMs, turnCount: 0 });
    this.#ready.wantsTurn = true;
  }

  /** Once a turn. */
  tick(nowMs: number): void {
    const share = Math.ceil(PIECES_PER_TURN / Math.max(1, this.#unfinished.size));
    for (const [connection, stream] of this.#unfinished) {
      const allowed = PIECES_STEP * (++stream.turnCount + nowMs - stream.startMs);
      this.#goOn(connection, stream.pieces, Math.min(share, allowed));
    }
  }

  onClosed(connection: ClientConnection): void {
    this.#unfinished.delete(connection);
  }

  #goOn(connection: ClientConnection, pieces: Iterator<string, void, void>, share: number): void {
    if (connection.isClosed) {
      this.#unfinished.delete(connection);
      return;
    }
    let text = '';
    for (let count = 0; count < share; count++) {
      if (connection.bytes.position + connection.unsentBytes > OUTPUT_HIGH_BYTES) {
        write(connection, text);
        this.#ready.touch(connection);
        // Output from earlier turns triggers a turn by itself when it has drained.
        if (connection.bytes.position > 0) this.#ready.wantsTurn = true;
        return;
      }
      const { done, value } = pieces.next();
      if (done === true) {
        this.#unfinished.delete(connection);
        write(connection, text);
        connection.onSent();
        connection.close('command');
        return;
      }
      text += value;
      if (text.length < CHUNK_LENGTH) continue;
      write(connection, text);
      text = '';
    }
    write(connection, text);
    this.#ready.touch(connection);
    this.#ready.wantsTurn = true;
  }
}

function write(connection: ClientConnection, text: string): void {
  connection.bytes.rawText(text);
}
