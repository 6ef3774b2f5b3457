/**
 * Catches and logs exceptions in monitoring requests (four-letter words, AdminServer commands,
 * metrics and status), so that only the request fails. The server can safely continue, because
 * these requests do not change the replicated state. A failed assertion still stops the server,
 * because it shows that the state is corrupt.
 */

import { AssertionError } from '@zabra/protocol';
import type { WordAnswer } from '../clients/word-writer.ts';
import type { ServerContext } from '../context/server-context.ts';

const EXIT_UNEXPECTED = 1;

export class ReportGuard {
  readonly #server: Pick<ServerContext, 'log' | 'ready'>;

  constructor(server: Pick<ServerContext, 'log' | 'ready'>) {
    this.#server = server;
  }

  /** For callers that fail their request themselves: the exception is logged and thrown again. */
  run<T>(report: string, produce: () => T): T {
    try {
      return produce();
    } catch (error) {
      this.onFailure(report, error);
      throw error;
    }
  }

  /** Produces the response to a four-letter word. On failure, it ends with an error line. */
  word(word: string, produce: () => WordAnswer): WordAnswer {
    try {
      const answer = produce();
      return typeof answer === 'string' ? answer : this.#pieces(word, answer);
    } catch (error) {
      return this.#failedWord(word, error);
    }
  }

  /** Logs the failure. Throws it again if it is a failed assertion. */
  onFailure(report: string, error: unknown): void {
    const reason = `Cannot produce the report "${report}": ${String(error)}`;
    this.#server.log('error', 'Commands', reason);
    if (!(error instanceof AssertionError)) return;
    // An HTTP handler catches whatever is thrown, so throwing alone would not stop the server.
    this.#server.ready.exit ??= { code: EXIT_UNEXPECTED, reason };
    throw error;
  }

  *#pieces(word: string, pieces: Iterator<string, void, void>): Generator<string, void, void> {
    try {
      for (let next = pieces.next(); next.done !== true; next = pieces.next()) yield next.value;
    } catch (error) {
      yield this.#failedWord(word, error);
    }
  }

  #failedWord(word: string, error: unknown): string {
    this.onFailure(word, error);
    return `${word} failed; see the server's log.\n`;
  }
}
