/**
 * Checks certificate revocation lists (RFC 5280, sections 5 and 6.3). A list must be a full CRL,
 * and must be signed with the same key that signed the certificate being checked. Delta lists and
 * indirect lists are not supported; they are never accepted as proof that a certificate is not
 * revoked.
 */

import type { X509Certificate } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { distinguishedName } from './certificate-subject.ts';
import { Der, encodedItems, malformed, Tag } from './der.ts';
import {
  certificateFields,
  checkCurrent,
  type Extensions,
  extensionsOf,
  extensionValue,
  Oid,
  permitsUsage,
  refuseCritical,
  serialText,
  urlsAmong,
} from './x509-fields.ts';
import { isSignedBy } from './x509-signature.ts';

/** ReasonFlags as 16 bits: keyCompromise (bit 1) to aACompromise (bit 8). */
export const ALL_REASONS = 0x7f80;
/** The cRLSign bit in the first byte of KeyUsage. */
const CRL_SIGN = 0x02;
/** Parsing yields to the event loop after this many entries, which take a few milliseconds. */
const ENTRIES_PER_TURN = 500;
/** reasonCode and invalidityDate. A listed certificate is revoked regardless of their values. */
const ENTRY_EXTENSIONS = ['2.5.29.21', '2.5.29.24'];
const PEM_CRL = /-----BEGIN X509 CRL-----([^-]*)-----END/;

/** The fields of IssuingDistributionPoint. */
const Scope = {
  ONLY_END_ENTITIES: Tag.PRIMITIVE_FIELD + 1,
  ONLY_CAS: Tag.PRIMITIVE_FIELD + 2,
  ONLY_REASONS: Tag.PRIMITIVE_FIELD + 3,
  ONLY_ATTRIBUTE_CERTIFICATES: Tag.PRIMITIVE_FIELD + 5,
} as const;

export interface DistributionPoint {
  readonly names: readonly Der[];
  readonly urls: readonly string[];
  /** The revocation reasons that this distribution point's CRL covers. */
  readonly reasons: number;
}

export interface Crl {
  readonly thisUpdateMs: number;
  readonly nextUpdateMs: number;
  /** The CRL's IssuingDistributionPoint extension. */
  readonly scope: Der | undefined;
  readonly serials: ReadonlySet<string>;
}

/** Returns the certificate's CRL distribution points, except those for indirect CRLs. */
export function distributionPoints(certificate: X509Certificate): DistributionPoint[] {
  const { extensions } = certificateFields(certificate.raw);
  const points = extensionValue(extensions, Oid.CRL_DISTRIBUTION_POINTS)?.items() ?? [];
  return points
    .filter((point) => point.find(Tag.FIELD + 2) === undefined)
    .map((point) => {
      const names = fullNames(point.find(Tag.FIELD));
      const reasons = reasonsIn(point.find(Tag.PRIMITIVE_FIELD + 1));
      return { names, urls: urlsAmong(names), reasons };
    });
}

/** Parses DER or PEM. Throws unless the file is a full CRL from `issuer`. */
export async function readCrl(file: Buffer, issuer: X509Certificate): Promise<Crl> {
  const [body, algorithm, signature] = encodedItems(derOf(file));
  if (body === undefined || algorithm === undefined || signature === undefined) throw malformed();
  const signed = { body, algorithm: Der.parse(algorithm), signature: Der.parse(signature) };
  if (!isSignedBy(signed, issuer.publicKey)) throw new Error('the issuer did not sign it');
  const fields = [...encodedItems(body)];
  // The version is omitted in version 1.
  const [, name, thisUpdate, nextUpdate, ...rest] = fields.slice(
    fields[0]?.[0] === Tag.INTEGER ? 1 : 0,
  );
  if (name === undefined || thisUpdate === undefined) throw malformed();
  checkIssuer(name, issuer);
  if (nextUpdate?.[0] !== Tag.UTC_TIME && nextUpdate?.[0] !== Tag.GENERALIZED_TIME) {
    throw new Error('it has no nextUpdate time');
  }
  const wrapped = rest.find(([tag]) => tag === Tag.FIELD);
  const extensions = extensionsOf(wrapped === undefined ? undefined : Der.parse(wrapped).at(0));
  return {
    thisUpdateMs: Der.parse(thisUpdate).timeMs(),
    nextUpdateMs: Der.parse(nextUpdate).timeMs(),
    scope: scopeOf(extensions),
    serials: await serialsIn(rest.find(([tag]) => tag === Tag.SEQUENCE)),
  };
}

/**
 * Returns the revocation reasons that the CRL covers for this certificate and distribution point.
 * Throws if the CRL is not current, or if the certificate is outside its scope.
 */
export function coveredReasons(
  { thisUpdateMs, nextUpdateMs, scope }: Crl,
  certificate: X509Certificate,
  point: DistributionPoint,
): number {
  checkCurrent(thisUpdateMs, nextUpdateMs);
  if (scope === undefined) return point.reasons;
  const name = scope.find(Tag.FIELD);
  const isOfPoint = (own: Der) => point.names.some(({ encoded }) => encoded.equals(own.encoded));
  if (name !== undefined && !fullNames(name).some(isOfPoint)) {
    throw new Error('it belongs to another distribution point');
  }
  const excluding = [
    certificate.ca ? Scope.ONLY_END_ENTITIES : Scope.ONLY_CAS,
    Scope.ONLY_ATTRIBUTE_CERTIFICATES,
  ];
  if (excluding.some((tag) => scope.find(tag)?.isTrue(tag))) {
    throw new Error('it covers another kind of certificate');
  }
  return point.reasons & reasonsIn(scope.find(Scope.ONLY_REASONS));
}

export function isListed({ serials }: Crl, certificate: X509Certificate): boolean {
  return serials.has(serialText(certificateFields(certificate.raw).serial));
}

function derOf(file: Buffer): Buffer {
  if (file[0] === Tag.SEQUENCE) return file;
  const [, base64] = PEM_CRL.exec(file.toString('latin1')) ?? [];
  if (base64 === undefined) throw new Error('it is not a revocation list in DER or PEM form');
  return Buffer.from(base64, 'base64');
}

function checkIssuer(name: Buffer, issuer: X509Certificate): void {
  const { subject, extensions } = certificateFields(issuer.raw);
  // Compare the names as text, since a CA may encode one name with different string types.
  const [found, expected] = [name, subject.encoded].map((der) => distinguishedName(der));
  if (found === null || found?.toLowerCase() !== expected?.toLowerCase()) {
    throw new Error('it names another issuer');
  }
  if (!permitsUsage(extensions, CRL_SIGN))
    throw new Error('the key usage of its issuer lacks cRLSign');
}

function scopeOf(extensions: Extensions): Der | undefined {
  if (extensions.has(Oid.DELTA_CRL_INDICATOR)) throw new Error('it is a delta list');
  refuseCritical(extensions, [Oid.ISSUING_DISTRIBUTION_POINT]);
  return extensionValue(extensions, Oid.ISSUING_DISTRIBUTION_POINT);
}

async function serialsIn(entries: Buffer | undefined): Promise<Set<string>> {
  const serials = new Set<string>();
  let count = 0;
  for (const encoded of entries === undefined ? [] : encodedItems(entries)) {
    const entry = Der.parse(encoded);
    refuseCritical(extensionsOf(entry.find(Tag.SEQUENCE)), ENTRY_EXTENSIONS);
    serials.add(serialText(entry.at(0)));
    if (++count % ENTRIES_PER_TURN === 0) await nextTurn();
  }
  return serials;
}

/** The GeneralNames of a DistributionPointName; none for a name relative to the issuer. */
function fullNames(field: Der | undefined): Der[] {
  const name = field?.at(0);
  return name?.tag === Tag.FIELD ? name.items(Tag.FIELD) : [];
}

function reasonsIn(field: Der | undefined): number {
  if (field === undefined) return ALL_REASONS;
  const [high = 0, low = 0] = field.bits(field.tag);
  return ((high << 8) | low) & ALL_REASONS;
}
