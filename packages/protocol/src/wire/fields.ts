/**
 * Defines the encoders and decoders for ACL lists and Stat, which occur as fields in several
 * records. The primitive field types are in `record.ts`.
 */

import { STAT_BYTES } from '../base/limits.ts';
import { type Acl, readAclVector, writeAclVector } from './acl.ts';
import type { Codec } from './record.ts';
import { readStat, type Stat, writeStat } from './stat.ts';

export const aclsOrNull: Codec<readonly Acl[] | null> = {
  bytesMin: 4,
  read: readAclVector,
  write: writeAclVector,
};

/** Null reads as empty. */
export const acls: Codec<readonly Acl[]> = {
  ...aclsOrNull,
  read: (r) => readAclVector(r) ?? [],
};

export const stat: Codec<Stat> = { bytesMin: STAT_BYTES, read: readStat, write: writeStat };
