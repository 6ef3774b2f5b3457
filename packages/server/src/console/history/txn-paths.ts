/**
 * Extracts the session, the time and the affected znode paths from an entry of the transaction log,
 * for the web console's History view.
 */

import {
  int64Hex,
  JuteReader,
  OpCode,
  readDeleteTxn,
  readMultiTxn,
  readTxnHeader,
} from '@zabra/protocol';
import type { DataTree } from '../../tree/data-tree.ts';

export interface TxnFacts {
  /** Hexadecimal, with `0x`. */
  readonly session: string;
  readonly timeMs: number;
  readonly paths: readonly string[];
  /** The paths that the transaction deletes explicitly, not by closing a session. */
  readonly deleted: readonly string[];
}

interface Part {
  readonly path: string;
  readonly isDeletion: boolean;
}

/** Transaction types whose body begins with a path, as the body of a delete does. */
const WITH_PATH: ReadonlySet<number> = new Set([
  OpCode.create,
  OpCode.create2,
  OpCode.createContainer,
  OpCode.createTTL,
  OpCode.delete,
  OpCode.deleteContainer,
  OpCode.reconfig,
  OpCode.setACL,
  OpCode.setData,
]);

/** `tree` is the state before the transaction. */
export function factsOf(txn: Uint8Array, tree: DataTree): TxnFacts {
  const r = readerOf(txn);
  const { clientHi, clientLo, timeMs, type } = readTxnHeader(r);
  const session = `0x${int64Hex(clientHi, clientLo)}`;
  if (type === OpCode.closeSession) {
    return { session, timeMs, paths: [...tree.ephemeralsOf(clientHi, clientLo)], deleted: [] };
  }
  const parts = partsOf(type, r);
  const deleted = parts.filter(({ isDeletion }) => isDeletion);
  const pathsOf = (some: readonly Part[]): string[] => [...new Set(some.map(({ path }) => path))];
  return { session, timeMs, paths: pathsOf(parts), deleted: pathsOf(deleted) };
}

function partsOf(type: number, r: JuteReader): Part[] {
  const isDeletion = type === OpCode.delete || type === OpCode.deleteContainer;
  if (WITH_PATH.has(type)) return [{ path: readDeleteTxn(r).path, isDeletion }];
  if (type !== OpCode.multi) return [];
  return (readMultiTxn(r).txns ?? []).flatMap((part) => {
    return part.data === null ? [] : partsOf(part.type, readerOf(part.data));
  });
}

function readerOf(bytes: Uint8Array): JuteReader {
  return new JuteReader(bytes.length).reset(bytes, 0, bytes.length);
}
