/**
 * Formats a transaction as ZooKeeper's TxnLogToolkit does (operations.md 5.3). That tool has
 * special formats for a few transaction types, and prints the rest with Java's `Record.toString`.
 */

import {
  type Acl,
  int64Hex,
  JuteReader,
  OpCode,
  opName,
  readCheckVersionTxn,
  readCloseSessionTxn,
  readCreateContainerTxn,
  readCreateSessionTxn,
  readCreateTTLTxn,
  readCreateTxn,
  readDeleteTxn,
  readErrorTxn,
  readMultiTxn,
  readSetACLTxn,
  readSetDataTxn,
  readTxnHeader,
  zxidToHex,
} from '@zabra/protocol';
import { escapeJute } from '../shell/acl-commands.ts';

const DATE = new Intl.DateTimeFormat(undefined, { dateStyle: 'short', timeStyle: 'long' });

/** The text has no trailing newline, but contains one if the transaction has an ACL. */
export function txnText(payload: Uint8Array): string {
  const r = new JuteReader(payload.length).reset(payload, 0, payload.length);
  const { clientHi, clientLo, cxid, zxid, timeMs, type } = readTxnHeader(r);
  // Newer ICU versions put a narrow space before AM and PM, and Java does not.
  const date = DATE.format(timeMs).replaceAll('\u202f', ' ');
  return (
    `${date} session 0x${int64Hex(clientHi, clientLo)} cxid 0x${(cxid >>> 0).toString(16)} ` +
    `zxid 0x${zxidToHex(zxid)} ${opName(type)} ${bodyText(type, r)}`
  );
}

/** `isPart`: the operation is part of a multi, where some types are printed differently. */
function bodyText(type: number, r: JuteReader, isPart = false): string {
  switch (type) {
    case OpCode.create:
    case OpCode.create2: {
      const { path, data, acl, ephemeral, parentCversion } = readCreateTxn(r);
      return [path, dataText(data), aclList(acl), ephemeral, parentCversion].join(',');
    }
    case OpCode.createContainer: {
      const { path, data, acl, parentCversion } = readCreateContainerTxn(r);
      return [path, dataText(data), aclList(acl), parentCversion].join(',');
    }
    case OpCode.createTTL: {
      const { path, data, acl, parentCversion, ttlMs } = readCreateTTLTxn(r);
      return [path, dataText(data), aclList(acl), parentCversion, ttlMs].join(',');
    }
    case OpCode.setData:
    case OpCode.reconfig: {
      const { path, data, version } = readSetDataTxn(r);
      return [path, dataText(data), version].join(',');
    }
    case OpCode.delete:
    case OpCode.deleteContainer:
      return isPart ? readDeleteTxn(r).path : quoted(readDeleteTxn(r).path);
    case OpCode.check: {
      const { path, version } = readCheckVersionTxn(r);
      return `${path},${version}`;
    }
    case OpCode.setACL: {
      const { path, acl, version } = readSetACLTxn(r);
      const entries = (acl ?? []).map((entry) => `s{${aclText(entry)}}`);
      return `${quoted(path)},v{${entries.join(',')}},${version}`;
    }
    case OpCode.createSession:
      return String(readCreateSessionTxn(r).timeoutMs);
    case OpCode.closeSession:
      return `v{${(readCloseSessionTxn(r).paths ?? []).map(quoted).join(',')}}`;
    case OpCode.error:
      return String(readErrorTxn(r).err);
    case OpCode.multi:
      return (readMultiTxn(r).txns ?? []).map(subText).join(';');
    default:
      return '';
  }
}

function subText({ type, data }: { readonly type: number; readonly data: Uint8Array | null }) {
  const bytes = data ?? new Uint8Array(0);
  const r = new JuteReader(bytes.length).reset(bytes, 0, bytes.length);
  return `${opName(type)}:${bodyText(type, r, true)}`;
}

function dataText(data: Uint8Array | null): string {
  return data === null ? '' : Buffer.from(data).toString();
}

function aclList(acl: readonly Acl[] | null): string {
  return `[${(acl ?? []).map((entry) => `${aclText(entry)}\n`).join(', ')}]`;
}

function aclText({ perms, scheme, id }: Acl): string {
  return `${perms},s{${quoted(scheme)},${quoted(id ?? '')}}`;
}

/** Formats a string within a record, with delimiters escaped by their character codes. */
function quoted(text: string): string {
  return `'${escapeJute(text)}`;
}
