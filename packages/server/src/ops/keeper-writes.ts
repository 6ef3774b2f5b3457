/**
 * Contains the code shared by ClickHouse Keeper's write operations. These operations are logged
 * with Apache ZooKeeper's transaction types, so that Apache servers can read the log and follow a
 * Zabra leader. If an operation changes nothing, it is logged as a multi that contains a `check`,
 * because applying such a transaction has no effect.
 */

import { ErrorCode, OpCode } from '@zabra/protocol';
import type { PrepareContext } from './prepare-context.ts';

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
