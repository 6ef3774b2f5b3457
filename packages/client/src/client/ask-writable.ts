/**
 * Checks whether a server accepts writes, by sending the four-letter word `isro` on a separate
 * connection and reading the two-letter response. See client-protocol.md 16 and 18.
 */

import type { Dial } from './dialing.ts';

/** Timeout for the whole probe, in ms. */
const ANSWER_MS_MAX = 1000;
/** Maximum response length to read, in characters. */
const ANSWER_LENGTH_MAX = 100;

/**
 * Calls `onAnswer` once. A server that does not respond counts as not writable. Returns a function
 * that cancels the probe without calling `onAnswer`.
 */
export function askWritable(
  dial: Dial,
  host: string,
  port: number,
  onAnswer: (isWritable: boolean) => void,
): () => void {
  let answer = '';
  let isOver = false;
  let hangUp: () => unknown = dial(host, port, ANSWER_MS_MAX, (socket) => {
    if (socket === null) return finish();
    hangUp = () => socket.destroy();
    socket.setEncoding('latin1');
    socket.on('data', (text: string) => {
      answer += text;
      if (answer.length > ANSWER_LENGTH_MAX) finish();
    });
    socket.on('error', () => {});
    socket.on('close', finish);
    socket.write('isro');
  });
  const timer = setTimeout(finish, ANSWER_MS_MAX);
  return end;

  function end(): void {
    isOver = true;
    clearTimeout(timer);
    hangUp();
  }

  function finish(): void {
    if (isOver) return;
    end();
    onAnswer(answer.trim() === 'rw');
  }
}
