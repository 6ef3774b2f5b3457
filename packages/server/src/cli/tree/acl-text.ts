/**
 * Parses and formats an ACL entry as `scheme:id:perms`. As in zkCli.sh, perms consists of letters
 * from `cdrwa`.
 */

import { type Acl, Perms } from '@zabra/client';
import { formatPerms, parseAcl } from '../shell/acl-commands.ts';

/** Servers store any int as permissions; those without letters are written as a number. */
export function aclWord({ scheme, id, perms }: Acl): string {
  return `${scheme}:${id ?? ''}:${(perms & ~Perms.ALL) === 0 ? formatPerms(perms) : perms}`;
}

/** Throws if the entry is invalid. The ID may contain commas, as an X.509 name does. */
export function aclOfWord(word: string): Acl {
  const [, scheme, id = '', letters = ''] = /^([^:]+):(.*):([^:]*)$/s.exec(word) ?? [];
  const refuse = (reason: string): never => {
    throw new Error(`the ACL "${word}" cannot be read: ${reason}, expected scheme:id:cdrwa`);
  };
  if (scheme === undefined) return refuse('it does not have three parts');
  if (/:[cdrwa]+, ?(?:world|auth|digest|ip|sasl|x509):/.test(id)) refuse('it is not one entry');
  if (/^-?\d{2,10}$|^-\d$/.test(letters)) return { perms: Number(letters) | 0, scheme, id };
  const [{ perms } = refuse('the permissions are not letters')] = parseAcl(`::${letters}`, refuse);
  return { perms, scheme, id };
}
