/**
 * Makes a simulated Zabra server appear to be an Apache ZooKeeper server, for tests of mixed
 * ensembles. Zabra servers recognize each other by extra bytes in their packets
 * (`zab/declaration`). This code erases those bytes in both directions, so that each end of a
 * connection treats the other as an Apache server.
 */

import { bytesEqual, JuteWriter } from '@zabra/protocol';
import { declare } from '../zab/declaration.ts';

/** The prefix of every declaration; without it, the rest is not recognized. */
const MAGIC_BYTES = 4;
const MAGIC = declaration().subarray(0, MAGIC_BYTES);

/** Hides the declarations in bytes that are about to be sent. */
export function hideDeclarations(bytes: Uint8Array): void {
  const [first = 0] = MAGIC;
  for (let at = bytes.indexOf(first); at >= 0; at = bytes.indexOf(first, at + 1)) {
    const end = at + MAGIC_BYTES;
    if (bytesEqual(bytes, at, end, MAGIC, 0, MAGIC_BYTES)) bytes.fill(0, at, end);
  }
}

function declaration(): Uint8Array {
  const w = new JuteWriter();
  declare(w);
  return w.toBytes();
}
