/**
 * Encodes and decodes ACL and Id records, vectors of these records, and vectors of strings
 * (client-protocol.md 3 and 13). An ACL's id may be null on the wire: kazoo encodes "" as null, and
 * the `auth` scheme allows a null id. Null and empty are therefore kept distinct.
 */

import { Perms } from './opcode.ts';
import { type Codec, int, record, text, textOrNull, vectorOrNull } from './record.ts';

export interface Id {
  readonly scheme: string;
  readonly id: string;
}

export interface Acl {
  /** Bits of `Perms`; servers store values beyond 31 as they are. */
  readonly perms: number;
  readonly scheme: string;
  readonly id: string | null;
}

/** The record's name in the specification. */
export type ACL = Acl;

export const OPEN_ACL_UNSAFE: readonly Acl[] = [
  { perms: Perms.ALL, scheme: 'world', id: 'anyone' },
];
export const READ_ACL_UNSAFE: readonly Acl[] = [
  { perms: Perms.READ, scheme: 'world', id: 'anyone' },
];
export const CREATOR_ALL_ACL: readonly Acl[] = [{ perms: Perms.ALL, scheme: 'auth', id: '' }];

const id: Codec<Id> = record({ scheme: text, id: text });
/** Reading and writing through `record` would take a fifth of the time of a large setACL. */
const acl: Codec<Acl> = {
  bytesMin: int.bytesMin + text.bytesMin + textOrNull.bytesMin,
  read: (r) => ({ perms: r.int(), scheme: text.read(r), id: textOrNull.read(r) }),
  write: (w, entry) => {
    w.int(entry.perms);
    text.write(w, entry.scheme);
    textOrNull.write(w, entry.id);
  },
};

export const { read: readId, write: writeId } = id;
export const { read: readIdVector, write: writeIdVector } = vectorOrNull(id);
export const { read: readAcl, write: writeAcl } = acl;
export const { read: readAclVector, write: writeAclVector } = vectorOrNull(acl);
/** Null elements read as the empty string: no vector of the protocol gives them a meaning. */
export const { read: readStringVector, write: writeStringVector } = vectorOrNull(text);
