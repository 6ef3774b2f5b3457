/**
 * Simulates a write torn by a power failure: appends the first half of an entry after the last
 * complete one (storage-and-config.md 3).
 */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const HEADER_BYTES = 16;
/** Checksum and length. */
const ENTRY_HEAD_BYTES = 12;
/** The zxid follows the session ID and the cxid. */
const ZXID_AT = ENTRY_HEAD_BYTES + 12;

/** Appends a torn entry to the newest log in `directory`. */
export function tearLog(directory: string): void {
  const logs = readdirSync(directory).filter((name) => name.startsWith('log.'));
  const newest = logs.toSorted((a, b) => zxidOf(a) - zxidOf(b)).at(-1);
  if (newest === undefined) throw new Error(`There is no log in "${directory}"`);
  const file = join(directory, newest);
  const bytes = readFileSync(file);
  let last = -1;
  let end = HEADER_BYTES;
  while (end + ENTRY_HEAD_BYTES < bytes.length && bytes.readInt32BE(end + 8) > 0) {
    last = end;
    end += ENTRY_HEAD_BYTES + bytes.readInt32BE(end + 8) + 1;
  }
  if (last < 0) throw new Error(`There is no entry in "${file}"`);
  const next = Buffer.from(bytes.subarray(last, end));
  next.writeBigInt64BE(next.readBigInt64BE(ZXID_AT) + 1n, ZXID_AT);
  const half = next.subarray(0, ZXID_AT + 16);
  writeFileSync(
    file,
    Buffer.concat([bytes.subarray(0, end), half, bytes.subarray(end + half.length)]),
  );
}

function zxidOf(name: string): number {
  return Number.parseInt(name.slice('log.'.length), 16);
}
