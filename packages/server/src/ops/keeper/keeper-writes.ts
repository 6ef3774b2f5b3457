/**
 * Contains the code shared by ClickHouse Keeper's write operations. These operations produce only
 * standard ZooKeeper transactions, so that Apache servers can read the transaction log and follow a
 * Zabra leader. An operation may have nothing to change, such as createIfNotExists on an existing
 * znode. It then produces a no-op transaction: a multi that contains one `check`.
 */

import { ErrorCode, OpCode } from '@zabra/protocol';
import type { PrepareContext } from '../context/prepare-context.ts';

/** No transaction is logged with the opcode of a Keeper operation. */
export function applyNothing(): number {
  return ErrorCode.MARSHALLINGERROR;
}

/** Writes the body of a check. Its version is never used. */
export function prepareNothing(p: PrepareContext, path: string, version: number): number {
  p.txnType = OpCode.check;
  p.entry.string(path);
  p.entry.int(version);
  return p.fits() ? ErrorCode.OK : ErrorCode.MARSHALLINGERROR;
}

/** Runs `prepare`, which adds parts to a multi. Outside a multi, an implicit one is created. */
export function prepareParts(p: PrepareContext, prepare: () => number): number {
  if (p.inMulti) return prepare();
  const { subs } = p;
  subs.begin(p.entry);
  subs.open();
  const code = prepare();
  if (code !== ErrorCode.OK) return code;
  subs.close(p.txnType);
  subs.end();
  p.txnType = OpCode.multi;
  return ErrorCode.OK;
}
