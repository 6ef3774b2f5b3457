/**
 * Sends the responses to four-letter words, and then closes the connection. A response that is a
 * single string is written at once. A streamed response is written over several event loop turns,
 * no faster than the network accepts it. As a result, listing a million watches neither blocks the
 * server nor fills its memory.
 */

import { utf8Encode } from '@zabra/protocol';
import type { Ready } from '../api/ready.ts';
import type { ClientConnection } from './client-connection.ts';

export type WordAnswer = string | Iterator<string, void, void>;

/** Shared by all responses in one turn; a piece takes a few microseconds. */
const PIECES_PER_TURN = 2000;
/** Characters per write. */
const CHUNK_LENGTH = 16_384;
/** Output of one connection above which its answer waits for the network, bytes. */
const OUTPUT_HIGH_BYTES = 1 << 18;

export class WordWriter {
  readonly #ready: Ready;
  readonly #unfinished = new Map<ClientConnection, Iterator<string, void, void>>();

  constructor(ready: Ready) {
    this.#ready = ready;
  }

  answer(connection: ClientConnection, answer: WordAnswer): void {
    if (typeof answer === 'string') {
      write(connection, answer);
      if (answer !== '') connection.onSent();
      connection.closeGracefully();
      return;
    }
    connection.state = 'closing';
    connection.isAnswering = true;
    connection.reader.pause();
    this.#unfinished.set(connection, answer);
    this.#ready.wantsTurn = true;
  }

  /** Once a turn. */
  tick(): void {
    const share = Math.ceil(PIECES_PER_TURN / Math.max(1, this.#unfinished.size));
    for (const [connection, pieces] of this.#unfinished) this.#goOn(connection, pieces, share);
  }

  onClosed(connection: ClientConnection): void {
    this.#unfinished.delete(connection);
  }

  #goOn(connection: ClientConnection, pieces: Iterator<string, void, void>, share: number): void {
    if (connection.destroy || connection.closeAfterFlush) {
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
        connection.closeGracefully();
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
  const bytes = utf8Encode(text);
  connection.bytes.raw(bytes, 0, bytes.length);
}
