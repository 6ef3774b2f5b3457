/**
 * Writes a data directory with one log file, for a state that would take a test too long to reach.
 * Its znodes are old enough to be cleaned up, and one has exhausted its version counter.
 *
 *   file         magic ZKLG, int 2, long 0, transaction...
 *   transaction  long Adler-32, int length, header, txn, 0x42
 *   header       long client, int cxid, zxid, long time, int type
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { adler32, JuteWriter, OPEN_ACL_UNSAFE, OpCode, writeAclVector } from '@zabra/protocol';
import type { ServerProcess } from '../process/server-process.ts';

/** A `zoo.cfg` line that lets Apache servers start from a log without a snapshot. */
export const NO_SNAPSHOT = 'snapshot.trust.empty=true';
/** A container that never had a child. */
export const UNUSED = '/unused';
/** A znode whose next version would be -1. */
export const WRITTEN = '/written';

const LOG_MAGIC = 0x5a4b4c47;
const LOG_VERSION = 2;
const RECORD_END = 0x42;
const AGE_MS = 3_600_000;

type Txn = readonly [type: number, write: (w: JuteWriter) => void];

const TXNS: readonly Txn[] = [
  [
    OpCode.createContainer,
    (w) => {
      writeNode(w, UNUSED);
      w.int(1);
    },
  ],
  [
    OpCode.create,
    (w) => {
      writeNode(w, WRITTEN);
      w.bool(false);
      w.int(2);
    },
  ],
  [
    OpCode.setData,
    (w) => {
      w.string(WRITTEN);
      w.bytes(null);
      w.int(-2);
    },
  ],
];

function writeNode(w: JuteWriter, path: string): void {
  w.string(path);
  w.bytes(null);
  writeAclVector(w, OPEN_ACL_UNSAFE);
}

export function writeOldHistory({ configFile }: ServerProcess): void {
  const timeMs = Date.now() - AGE_MS;
  const file = new JuteWriter(1024);
  file.int(LOG_MAGIC);
  file.int(LOG_VERSION);
  file.number(0);
  TXNS.forEach(([type, write], index) => {
    const txn = new JuteWriter(256);
    txn.number(0);
    txn.int(0);
    txn.zxid(index + 1);
    txn.number(timeMs);
    txn.int(type);
    write(txn);
    const bytes = txn.toBytes();
    file.number(adler32(bytes, 0, bytes.length));
    file.bytes(bytes);
    file.byte(RECORD_END);
  });
  const directory = join(dirname(configFile), 'data/version-2');
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'log.1'), file.toBytes());
}
