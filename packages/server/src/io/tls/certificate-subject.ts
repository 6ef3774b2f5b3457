/**
 * Formats the subject of a certificate exactly as Java does (`X500Principal.getName`, RFC 2253),
 * because `x509` ACLs compare subjects as text. An example is `CN=alice+UID=7,O=Example,C=US`.
 *
 * - The comma-separated parts appear in the reverse of their order in the certificate. Attributes
 *   joined by `+` keep their order.
 * - String values are always decoded as UTF-8, and special characters are escaped with a backslash.
 * - Other values, and the values of unknown attributes, appear as `#` and their DER bytes in hex.
 *
 * The subject is parsed from the raw certificate, because Node's formatting loses information.
 */

import type { X509Certificate } from 'node:crypto';
import type { Id } from '@zabra/protocol';
import { orElse } from '../../config/attempt.ts';
import { X509_SCHEME } from '../../ops/identity/x509-provider.ts';
import { Der, Tag } from './der.ts';
import { certificateFields } from './x509-fields.ts';

/** Exactly the attribute keywords that RFC 2253 defines. */
const KEYWORDS: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
};

/** UTF8, Printable, T61, IA5, General and BMP strings. */
const TEXT_TAGS: ReadonlySet<number> = new Set([0x0c, 0x13, 0x14, 0x16, 0x1b, 0x1e]);
const ESCAPED = /[,+=<>#;"\\]/g;
const EDGES = /^[ \r]+|[ \r]+$/g;

/** The identities that a certificate proves for a client. */
export function identitiesOf(certificate: X509Certificate): readonly Id[] {
  const id = certificateSubject(certificate.raw);
  return id === null ? [] : [{ scheme: X509_SCHEME, id }];
}

/** Null when the bytes are not a certificate. */
export function certificateSubject(certificate: Buffer): string | null {
  return orElse(null, () => nameText(certificateFields(certificate).subject));
}

/** Null when the bytes are not the DER encoding of a name. */
export function distinguishedName(name: Buffer): string | null {
  return orElse(null, () => nameText(Der.parse(name)));
}

function nameText(name: Der): string {
  const rdns = name.items().map((rdn) => rdn.items(Tag.SET).map(pairText).join('+'));
  return rdns.toReversed().join(',');
}

function pairText(pair: Der): string {
  const [oid, value] = [pair.at(0).oid(), pair.at(1)];
  const keyword = KEYWORDS[oid];
  if (keyword === undefined || !TEXT_TAGS.has(value.tag)) {
    return `${keyword ?? oid}=#${value.encoded.toString('hex')}`;
  }
  return `${keyword}=${escaped(value.content(value.tag).toString('utf8'))}`;
}

function escaped(text: string): string {
  return text
    .replaceAll(ESCAPED, '\\$&')
    .replaceAll('\0', '\\00')
    .replaceAll(EDGES, (blanks) => blanks.replaceAll(/[ \r]/g, '\\$&'));
}
