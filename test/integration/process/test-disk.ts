/**
 * Simulates a stalled disk. In a server started with `--import` of this module, no write completes
 * while the file named by ZABRA_TEST_DISK exists.
 */

import fs from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const VARIABLE = 'ZABRA_TEST_DISK';
const POLL_MS = 20;

/** The environment for a server whose disk stalls while `file` exists. */
export function stoppedBy(file: string): Record<string, string> {
  return { [VARIABLE]: file, NODE_OPTIONS: `--import=${fileURLToPath(import.meta.url)}` };
}

type Write = (...args: readonly unknown[]) => Promise<unknown>;

/** Wraps a function of `fs` in both its forms: with a callback, and through `promisify`. */
function stoppable(file: string, write: unknown): unknown {
  const original = write as (...args: readonly unknown[]) => void;
  const withCallback = (...args: readonly unknown[]): void => {
    if (fs.existsSync(file)) setTimeout(() => withCallback(...args), POLL_MS);
    else original(...args);
  };
  const withPromise: Write = async (...args) => {
    while (fs.existsSync(file)) await sleep(POLL_MS);
    return await (promisify(original) as Write)(...args);
  };
  return Object.assign(withCallback, { [promisify.custom]: withPromise });
}

const file = process.env[VARIABLE];
if (file !== undefined) {
  const { write, writev, fdatasync } = fs;
  const stopped = [write, writev, fdatasync].map((one) => stoppable(file, one));
  Object.assign(fs, { write: stopped[0], writev: stopped[1], fdatasync: stopped[2] });
}
