/**
 * The ACLs and identities that programs use. Most are open, so that operations succeed; the rest
 * cover every permission, scheme and malformation in client-protocol.md 13. All passwords and
 * hashes come from that section's table.
 */

import { Perms, type Prng } from '@zabra/protocol';
import type { AclEntry } from './program.ts';

export interface Credential {
  readonly scheme: string | null;
  readonly auth: string | null;
}

const OPEN: AclEntry = { perms: Perms.ALL, scheme: 'world', id: 'anyone' };
const BOB = 'bob:X1SKGw3XQQSIPMZRf5lW7e07VPY=';
const USER = 'user:smGaoVKd/cQkjm7b88GyorAUz20=';

export const SUPER_PASSWORD = 'super:test';
export const SUPER_DIGEST = 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=';

export const GOOD_CREDENTIALS: readonly Credential[] = [
  { scheme: 'digest', auth: 'bob:bob' },
  { scheme: 'digest', auth: 'bob:bob' },
  { scheme: 'digest', auth: 'user:pass' },
  { scheme: 'digest', auth: SUPER_PASSWORD },
  { scheme: 'digest', auth: 'super:wrong' },
  { scheme: 'digest', auth: 'a:b:c' },
  { scheme: 'digest', auth: 'nocolon' },
  { scheme: 'digest', auth: '' },
  { scheme: 'ip', auth: '10.0.0.1' },
  { scheme: 'ip', auth: null },
];

/**
 * An identity that no ACL names yet, so it does not matter when it takes effect. `serial` must be
 * new, because the scheme `auth` copies a connection's digests into an ACL.
 */
export function noiseCredential(prng: Prng, serial: number): Credential {
  return prng.pick([
    { scheme: 'digest', auth: `noise${serial}:1` },
    { scheme: 'ip', auth: '' },
  ]);
}

export const BAD_CREDENTIALS: readonly Credential[] = [
  { scheme: 'digest', auth: null },
  { scheme: 'world', auth: 'anyone' },
  { scheme: 'super', auth: '' },
  { scheme: 'sasl', auth: 'x' },
  { scheme: 'nothing', auth: 'x' },
  { scheme: '', auth: 'x' },
  { scheme: null, auth: 'x' },
];

const PERMS: readonly number[] = [31, 31, 1, 2, 4, 8, 16, 30, 29, 27, 23, 15, 17, 0, 999, -1];
/** Nobody's password has this digest. */
export const NOBODY = 'nobody:AAAAAAAAAAAAAAAAAAAAAAAAAAA=';
const KNOWN_IDS: readonly (readonly [string, string])[] = [
  ['digest', BOB],
  ['digest', USER],
  ['digest', NOBODY],
  ['ip', '127.0.0.1'],
  ['ip', '127.0.0.0/8'],
  ['ip', '10.0.0.0/8'],
  ['ip', '10.1.2.3'],
  ['auth', ''],
];
const ODD_IDS: readonly (readonly [string | null, string | null])[] = [
  ['world', 'someone'],
  ['world', null],
  ['auth', null],
  ['auth', 'ignored'],
  ['digest', 'u:'],
  ['digest', 'u'],
  ['digest', ':h'],
  ['digest', 'a:b:'],
  ['digest', 'a:b:c'],
  ['digest', ''],
  ['digest', null],
  ['ip', '1.2.3'],
  ['ip', '1.2.3.4.5'],
  ['ip', '1.2.3.256'],
  ['ip', '1.2.3.4/0'],
  ['ip', '1.2.3.4/32'],
  ['ip', '1.2.3.4/33'],
  ['ip', '1.2.3.4/-1'],
  ['ip', '1.2.3.4/x'],
  ['ip', '1.2.3.4/'],
  ['ip', ''],
  ['ip', '::1'],
  ['ip', 'fe80::1/64'],
  ['ip', '::ffff:127.0.0.1'],
  ['ip', '::ffff:7f00:1'],
  ['ip', '1:2:3:4:5:6:7::'],
  ['ip', '::+1'],
  ['ip', '::/0'],
  ['ip', '+127.0.0.01/08'],
  ['ip', 'localhost'],
  ['ip', null],
  ['super', ''],
  ['sasl', 'bob'],
  ['x509', 'CN=bob'],
  ['nothing', 'x'],
  ['', ''],
  [null, 'anyone'],
  [null, null],
];

/** Returns a random ACL, which is usually open unless `isStrict` is set. */
export function anyAcl(prng: Prng, isStrict: boolean): readonly AclEntry[] | null {
  const draw = isStrict ? 78 + prng.below(22) : prng.below(100);
  if (draw < 78) return [OPEN];
  if (draw < 84) return [knownEntry(prng)];
  if (draw < 89) return [{ ...OPEN, perms: prng.pick(PERMS) }];
  if (draw < 94) return [knownEntry(prng), knownEntry(prng), { ...OPEN, perms: Perms.READ }];
  if (draw < 96) return [OPEN, OPEN, knownEntry(prng)];
  if (draw < 97) return [];
  if (draw < 98) return null;
  return [OPEN, oddEntry(prng)].slice(prng.below(2));
}

/** Whether this ACL may deny READ to some client. */
export function mayHide(acl: readonly AclEntry[]): boolean {
  const isOpen = ({ perms, scheme }: AclEntry): boolean =>
    scheme === 'world' && (perms & Perms.READ) !== 0;
  return !acl.some(isOpen);
}

function knownEntry(prng: Prng): AclEntry {
  const [scheme, id] = prng.pick(KNOWN_IDS);
  return { perms: prng.pick(PERMS), scheme, id };
}

function oddEntry(prng: Prng): AclEntry {
  const [scheme, id] = prng.pick(ODD_IDS);
  return { perms: prng.pick(PERMS), scheme, id };
}
