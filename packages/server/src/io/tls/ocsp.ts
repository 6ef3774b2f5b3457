/**
 * Builds the OCSP request for one certificate, and checks the response as RFC 6960, section 3.2
 * requires. As in Java, requests carry no nonce, so that responses can be produced in advance.
 */

import { createHash, X509Certificate } from 'node:crypto';
import { hasWeakKey, isInValidity, isIssuedBy, type Link } from './certificate-path.ts';
import { Der, malformed, Tag } from './der.ts';
import {
  certificateFields,
  checkCurrent,
  extensionsOf,
  extensionValue,
  Oid,
  refuseCritical,
  serialText,
  urlsAmong,
} from './x509-fields.ts';
import { HASHES, isAccepted, isSignedBy, SHA1 } from './x509-signature.ts';

const OCSP_ACCESS = '1.3.6.1.5.5.7.48.1';
const BASIC_RESPONSE = '1.3.6.1.5.5.7.48.1.1';
const OCSP_SIGNING = '1.3.6.1.5.5.7.3.9';
const NONCE = '1.3.6.1.5.5.7.48.1.2';
const GOOD = Tag.PRIMITIVE_FIELD;
const REVOKED = Tag.FIELD + 1;

export type Status = 'good' | 'revoked';

/** The responders that a certificate names. */
export function responderUrls(certificate: X509Certificate): string[] {
  const { extensions } = certificateFields(certificate.raw);
  const access = extensionValue(extensions, Oid.AUTHORITY_INFO_ACCESS)?.items() ?? [];
  const responders = access.filter((entry) => entry.at(0).oid() === OCSP_ACCESS);
  return urlsAmong(responders.map((entry) => entry.at(1)));
}

export function ocspRequest(link: Link): Buffer {
  const sequence = (...items: Der[]) => Der.of(Tag.SEQUENCE, items);
  const id = sequence(
    sequence(Der.ofOid(SHA1), Der.of(Tag.NULL, Buffer.alloc(0))),
    ...issuerHashes(link, 'sha1').map((hash) => Der.of(Tag.OCTET_STRING, hash)),
    certificateFields(link.certificate.raw).serial,
  );
  // OCSPRequest, TBSRequest, requestList, Request.
  return sequence(sequence(sequence(sequence(id)))).encoded;
}

/** Throws unless the response is authentic, current, and has a status for the certificate. */
export function ocspStatus(bytes: Buffer, link: Link): Status {
  const basic = basicResponse(Der.parse(bytes));
  const data = basic.at(0);
  const signed = { body: data.encoded, algorithm: basic.at(1), signature: basic.at(2) };
  if (!signersIn(basic, link.issuer).some(({ publicKey }) => isSignedBy(signed, publicKey))) {
    throw new Error('it is signed by neither the issuer nor an authorized responder');
  }
  // After the optional version: responderID, producedAt, responses, extensions.
  const [, , responses, extensions] = data.items().slice(data.at(0).tag === Tag.FIELD ? 1 : 0);
  if (responses === undefined) throw malformed();
  refuseCritical(extensionsOf(extensions?.at(0)), [NONCE]);
  const matching = responses.items().filter((single) => isAbout(single.at(0), link));
  if (matching.length === 0) throw new Error('it is about another certificate');
  // An authentic revocation counts even when it is stale: a fallback must not override it.
  if (matching.some((single) => single.at(1).tag === REVOKED)) return 'revoked';
  for (const single of matching) checkGood(single);
  return 'good';
}

function basicResponse(response: Der): Der {
  const [status] = response.at(0).content(Tag.ENUMERATED);
  if (status !== 0) throw new Error(`the responder returned the error status ${status}`);
  const typed = response.at(1).at(0);
  if (typed.at(0).oid() !== BASIC_RESPONSE) throw new Error('it is not a basic OCSP response');
  return Der.parse(typed.at(1).content(Tag.OCTET_STRING));
}

/** The issuer, and each embedded certificate to which it delegated OCSP signing. */
function signersIn(basic: Der, issuer: X509Certificate): X509Certificate[] {
  const embedded = basic.find(Tag.FIELD)?.at(0).items() ?? [];
  const delegates = embedded
    .map(({ encoded }) => new X509Certificate(encoded))
    // Node's `keyUsage` is the extended key usage.
    .filter((one) => one.keyUsage?.includes(OCSP_SIGNING))
    .filter((one) => isInValidity(one) && isIssuedBy(one, issuer) && !hasWeakKey(one))
    .filter(({ raw }) => isAccepted(Der.parse(raw).at(1)));
  return [issuer, ...delegates];
}

function isAbout(id: Der, link: Link): boolean {
  const hash = HASHES.get(id.at(0).at(0).oid());
  if (hash === undefined) return false;
  const { serial } = certificateFields(link.certificate.raw);
  return (
    serialText(id.at(3)) === serialText(serial) &&
    issuerHashes(link, hash).every((expected, index) => {
      return expected.equals(id.at(1 + index).content(Tag.OCTET_STRING));
    })
  );
}

/** issuerNameHash and issuerKeyHash. */
function issuerHashes({ certificate, issuer }: Link, hash: string): Buffer[] {
  const name = certificateFields(certificate.raw).issuer.encoded;
  const { publicKey } = certificateFields(issuer.raw);
  return [name, publicKey].map((bytes) => createHash(hash).update(bytes).digest());
}

function checkGood(single: Der): void {
  if (single.at(1).tag !== GOOD) throw new Error('the responder does not know the certificate');
  const thisUpdateMs = single.at(2).timeMs();
  checkCurrent(thisUpdateMs, single.find(Tag.FIELD)?.at(0).timeMs() ?? thisUpdateMs);
  refuseCritical(extensionsOf(single.find(Tag.FIELD + 1)?.at(0)));
}
