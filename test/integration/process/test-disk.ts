/**
 * Simulates a stalled disk. In a server started with `--import` of this module, no write completes
 * while the file named by ZABRA_TEST_DISK exists. If the file contains a number, the disk is only
 * slow: each write is delayed by that many ms.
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

async function passed(file: string): Promise<void> {
  while (fs.existsSync(file)) {
    const delayMs = Number(await fs.promises.readFile(file, 'utf8').catch(() => ''));
    await sleep(delayMs || POLL_MS);
    if (delayMs > 0) return;
  }
}

/** Wraps a function of `fs` in both its forms: with a callback, and through `promisify`. */
function stoppable(file: string, write: unknown): unknown {
  const original = write as (...args: readonly unknown[]) => void;
  const withCallback = (...args: readonly unknown[]): void => {
    if (fs.existsSync(file)) void passed(file).then(() => original(...args));
    else original(...args);
  };
  const withPromise: Write = async (...args) => {
    await passed(file);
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
