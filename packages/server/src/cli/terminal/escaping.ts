/**
 * Escapes text for terminal output. Znode names, data, ACLs and the replies of servers may contain
 * escape sequences, which a terminal would execute. These sequences are escaped if the output is a
 * terminal. Output to a pipe or a file is unchanged, because programs parse it.
 */

import { printable } from '@zabra/protocol';

/** A line or a part of it between tabs; the carriage return of a CRLF is not included. */
const BETWEEN_BREAKS = /(?:[^\t\n\r]|\r(?!\n)){1,4096}/g;

/** Escapes all control characters except tabs and line ends. */
export function terminalText(text: string): string {
  return text.replace(BETWEEN_BREAKS, (part) => printable(part));
}

/**
 * If the stream is a terminal, escapes everything that is written to it from now on. This is done
 * on the stream, not by its writers, so that no command and no library can forget it.
 */
export function protectTerminal(stream: NodeJS.WriteStream): void {
  if (!stream.isTTY) return;
  stream.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
    const text = typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString();
    return writeUnescaped(stream, terminalText(text), ...rest);
  };
}

/** Bypasses the escaping, for the program's own escape sequences. */
export function writeUnescaped(
  stream: NodeJS.WriteStream,
  text: string,
  ...rest: unknown[]
): boolean {
  const { write } = Object.getPrototypeOf(stream) as NodeJS.WriteStream;
  return Reflect.apply(write, stream, [text, ...rest]) as boolean;
}
