/**
 * Encodes and decodes transactions, in the format used in the log and in PROPOSAL and INFORM
 * packets. A transaction consists of a TxnHeader (32 bytes), a body that depends on the header's
 * type, and an optional TxnDigest (12 bytes). Any further bytes are ignored. The readers also
 * accept two older, shorter bodies: a create without parentCversion and a closeSession without
 * paths. See storage-and-config.md 3.4 to 3.6.
 *
 *   type                    body
 *   create, create2         CreateTxn
 *   createContainer         CreateContainerTxn
 *   createTTL               CreateTTLTxn
 *   delete, deleteContainer DeleteTxn
 *   setData, reconfig       SetDataTxn
 *   setACL                  SetACLTxn
 *   createSession           CreateSessionTxn
 *   closeSession            CloseSessionTxn, or nothing
 *   multi                   MultiTxn
 *   error                   ErrorTxn
 *   check (in multi only)   CheckVersionTxn
 */

import { TXN_DIGEST_BYTES } from '../base/limits.ts';
import { readStringVector, writeStringVector } from './acl.ts';
import { aclsOrNull } from './fields.ts';
import type { JuteReader } from './jute-reader.ts';
import type { JuteWriter } from './jute-writer.ts';
import {
  bool,
  type Codec,
  data,
  int,
  long,
  record,
  text,
  type ValueOf,
  vector,
  zxid,
} from './record.ts';

/** The version of TxnDigest that servers since 3.6 write. */
export const DIGEST_VERSION = 2;

/** Represents the missing field in the oldest form of a create. */
export const PARENT_CVERSION_NONE = -1;

const txnHeader = record({
  /** The session ID: the new one for createSession, 0 for the server's own transactions. */
  clientHi: int,
  clientLo: int,
  cxid: int,
  zxid,
  /** The leader's wall clock, which becomes ctime and mtime everywhere. */
  timeMs: long,
  /** One of `OpCode`. */
  type: int,
});
export type TxnHeader = ValueOf<typeof txnHeader>;
export const { read: readTxnHeader, write: writeTxnHeader } = txnHeader;

/** The digest of the whole tree after the transaction. */
const txnDigest = record({ version: int, digestHi: int, digestLo: int });
export type TxnDigest = ValueOf<typeof txnDigest>;
export const { write: writeTxnDigest } = txnDigest;

/** Null when what remains is too short to be a digest. */
export function readTxnDigest(r: JuteReader): TxnDigest | null {
  return r.remaining() < TXN_DIGEST_BYTES ? null : txnDigest.read(r);
}

const parentCversion: Codec<number> = {
  ...int,
  read: (r) => (r.remaining() < 4 && !r.failed ? PARENT_CVERSION_NONE : r.int()),
};
const createTxn = record({
  /** Includes the sequence suffix. */
  path: text,
  data,
  acl: aclsOrNull,
  ephemeral: bool,
  /** The parent's stored cversion after this create. In the oldest form it is -1: increment it. */
  parentCversion,
});
export type CreateTxn = ValueOf<typeof createTxn>;
export const { read: readCreateTxn, write: writeCreateTxn } = createTxn;

const containerFields = { path: text, data, acl: aclsOrNull, parentCversion: int };
const createContainerTxn = record(containerFields);
export type CreateContainerTxn = ValueOf<typeof createContainerTxn>;
export const { read: readCreateContainerTxn, write: writeCreateContainerTxn } = createContainerTxn;

const createTtlTxn = record({ ...containerFields, ttlMs: long });
export type CreateTTLTxn = ValueOf<typeof createTtlTxn>;
export const { read: readCreateTTLTxn, write: writeCreateTTLTxn } = createTtlTxn;

const deleteTxn = record({ path: text });
export type DeleteTxn = ValueOf<typeof deleteTxn>;
export const { read: readDeleteTxn, write: writeDeleteTxn } = deleteTxn;

/** `version` is the znode's version after the change. */
const setDataTxn = record({ path: text, data, version: int });
export type SetDataTxn = ValueOf<typeof setDataTxn>;
export const { read: readSetDataTxn, write: writeSetDataTxn } = setDataTxn;

/** `version` is the znode's aversion after the change. */
const setAclTxn = record({ path: text, acl: aclsOrNull, version: int });
export type SetACLTxn = ValueOf<typeof setAclTxn>;
export const { read: readSetACLTxn, write: writeSetACLTxn } = setAclTxn;

const createSessionTxn = record({ timeoutMs: int });
export type CreateSessionTxn = ValueOf<typeof createSessionTxn>;
export const { read: readCreateSessionTxn, write: writeCreateSessionTxn } = createSessionTxn;

export interface CloseSessionTxn {
  /** The session's ephemerals. Null (no body) means all that it owns at apply time. */
  readonly paths: readonly string[] | null;
}

/**
 * Also accepts a transaction without a body, with or without a digest. Twelve bytes that begin with
 * the digest version (2) cannot be a path list, because two paths take at least 14 bytes.
 */
export function readCloseSessionTxn(r: JuteReader): CloseSessionTxn {
  const position = r.position;
  if (r.remaining() < 4) return { paths: null };
  const isDigest = r.remaining() === TXN_DIGEST_BYTES && r.int() === DIGEST_VERSION;
  r.position = position;
  return { paths: isDigest ? null : readStringVector(r) };
}

export function writeCloseSessionTxn(w: JuteWriter, txn: CloseSessionTxn): void {
  if (txn.paths !== null) writeStringVector(w, txn.paths);
}

const errorTxn = record({ err: int });
export type ErrorTxn = ValueOf<typeof errorTxn>;
export const { read: readErrorTxn, write: writeErrorTxn } = errorTxn;

/** The version is one more than the znode's; not used at apply. */
const checkVersionTxn = record({ path: text, version: int });
export type CheckVersionTxn = ValueOf<typeof checkVersionTxn>;
export const { read: readCheckVersionTxn, write: writeCheckVersionTxn } = checkVersionTxn;

/** One operation of a multi: `data` is the body of `type`, without header and digest. */
const subTxn = record({ type: int, data });
export type SubTxn = ValueOf<typeof subTxn>;

const multiTxn = record({ txns: vector(subTxn) });
export type MultiTxn = ValueOf<typeof multiTxn>;
export const { read: readMultiTxn, write: writeMultiTxn } = multiTxn;
