/** Asks the user for a confirmation on the terminal. */

import process from 'node:process';
import { createInterface } from 'node:readline';

/** Returns the answer, which is empty if the input ends or the signal aborts first. */
export async function ask(question: string, signal?: AbortSignal): Promise<string> {
  // Leave line editing to the terminal: readline's escape sequences would be printed as text.
  const terminal = createInterface({ input: process.stdin, terminal: false, signal });
  process.stdout.write(question);
  const { value = '' } = await terminal[Symbol.asyncIterator]().next();
  terminal.close();
  return String(value).trim();
}
