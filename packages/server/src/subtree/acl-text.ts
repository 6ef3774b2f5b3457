/**
 * Parses and formats an ACL entry as `scheme:id:perms`. As in zkCli.sh, perms consists of letters
 * from `cdrwa`.
 */

import { type Acl, Perms } from '@zabra/client';

/** In the order in which they are printed. */
const LETTERS: readonly (readonly [string, number])[] = [
  ['c', Perms.CREATE],
  ['d', Perms.DELETE],
  ['r', Perms.READ],
  ['w', Perms.WRITE],
  ['a', Perms.ADMIN],
];

export function formatPerms(perms: number): string {
  return LETTERS.map(([letter, bit]) => ((perms & bit) === 0 ? '' : letter)).join('');
}

export function parsePerms(text: string, complain: (line: string) => void): number {
  let perms = 0;
  for (const character of text) {
    const bit = LETTERS.find(([letter]) => letter === character)?.[1];
    if (bit === undefined) complain(`Unknown perm type: ${character}`);
    else perms |= bit;
  }
  return perms;
}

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
  const perms = parsePerms(letters, refuse);
  return { perms, scheme, id };
}
