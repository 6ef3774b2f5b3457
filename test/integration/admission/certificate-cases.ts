/**
 * Certificates under one root and an intermediate CA, each valid or faulty in one way, for the
 * scenarios of the client port and of the ports between servers.
 */

import {
  Authority,
  CN,
  der,
  derInteger,
  derName,
  derOid,
  extendedKeyUsage,
  extension,
  Holder,
  keyUsage,
  type CertificateSpec,
  type AuthoritySpec,
} from '#server/io/tls/certificates.test-kit.js';
import type { Credential } from './tls-probes.ts';
import { chainPem } from './tls-server.ts';

export type Credentials = Readonly<Record<string, Credential>>;

export const HERE = { ips: ['127.0.0.1'] } as const;
const PAST = [-9, -1] as const;
const O = '2.5.4.10';

export const root = new Authority('Root');
export const intermediate = new Authority('Intermediate', {}, root);
export const otherRoot = new Authority('Other root');

export function leaf(wanted: Partial<CertificateSpec> = {}, issuer: Holder = root): Holder {
  return new Holder({ subject: [[CN, 'alice']], ...HERE, ...wanted }, issuer);
}

export function direct(wanted: Partial<CertificateSpec> = {}, issuer: Holder = root): Credential {
  return chainPem([leaf(wanted, issuer)]);
}

function under(authority: AuthoritySpec, wanted: Partial<CertificateSpec> = {}): Credential {
  const issuer = new Authority('Issuing CA', authority, root);
  return chainPem([leaf(wanted, issuer), issuer]);
}

function twoLevels(upperWanted: AuthoritySpec, isReversed = false): Credential {
  const upper = new Authority('Upper', upperWanted, root);
  const lower = new Authority('Lower', {}, upper);
  return chainPem([leaf({}, lower), ...(isReversed ? [upper, lower] : [lower, upper])]);
}

/** The credentials that are presented to every port. */
export function basicCredentials(): Credentials {
  const endEntity = leaf({ subject: [[CN, 'bob']] });
  return {
    'no TLS': 'plain',
    'no certificate': 'none',
    'issued by the root': direct(),
    'issued by another root': direct({}, otherRoot),
    'issued by an intermediate': chainPem([leaf({}, intermediate), intermediate]),
    'issued by an end entity': chainPem([leaf({}, endEntity), endEntity]),
    expired: direct({ days: PAST }),
    'for serverAuth only': direct({ extensions: [extendedKeyUsage('serverAuth')] }),
    'for clientAuth only': direct({ extensions: [extendedKeyUsage('clientAuth')] }),
  };
}

/** A name constraint that permits only subjects below O=Acme. */
export function onlyAcme(): Buffer {
  const permitted = der(0xa0, der(0x30, der(0xa4, derName([[O, 'Acme']]))));
  return extension('2.5.29.30', true, der(0x30, permitted));
}

export function chainCredentials(): Credentials {
  const constrained = { extensions: [onlyAcme()] };
  const namesake = new Authority('Root');
  const crossSigned = new Authority('Intermediate', { key: intermediate.key }, otherRoot);
  const crossed = (...issuers: Holder[]) => chainPem([leaf({}, intermediate), ...issuers]);
  return {
    'under a cross-signed intermediate, the trusted one first': crossed(intermediate, crossSigned),
    'under a cross-signed intermediate, the untrusted one first': crossed(
      crossSigned,
      intermediate,
    ),
    'self-signed': chainPem([new Holder({ subject: [[CN, 'alice']] })]),
    'issued by a CA with the name of the root': chainPem([leaf({}, namesake), namesake]),
    'not yet valid': direct({ days: [1, 9] }),
    'with the root in its chain': chainPem([leaf(), root]),
    'with an unrelated CA in its chain': chainPem([leaf(), otherRoot]),
    'without its intermediate': direct({}, intermediate),
    'under an expired intermediate': under({ days: PAST }),
    'under an intermediate without keyCertSign': under({
      extensions: [keyUsage('digitalSignature')],
    }),
    'under two intermediates': twoLevels({}),
    'under two intermediates in the wrong order': twoLevels({}, true),
    'beyond a path length constraint': twoLevels({ pathLength: 0 }),
    'within a name constraint': under(constrained, {
      subject: [
        [O, 'Acme'],
        [CN, 'alice'],
      ],
    }),
    'outside a name constraint': under(constrained, {
      subject: [
        [O, 'Other'],
        [CN, 'alice'],
      ],
    }),
    'for codeSigning only': direct({ extensions: [extendedKeyUsage('codeSigning')] }),
    'with key usage keyEncipherment only': direct({ extensions: [keyUsage('keyEncipherment')] }),
    'with an unknown critical extension': direct({
      extensions: [extension('1.2.3.4', true, der(0x05))],
    }),
  };
}

export function usageCredentials(): Credentials {
  const anyPurpose = extension('2.5.29.37', false, der(0x30, derOid('2.5.29.37.0')));
  return {
    'with key usage keyAgreement only': direct({ extensions: [keyUsage('keyAgreement')] }),
    'with key usage digitalSignature': direct({ extensions: [keyUsage('digitalSignature')] }),
    'for anyExtendedKeyUsage only': direct({ extensions: [anyPurpose] }),
    'under an intermediate for serverAuth only': under({
      extensions: [extendedKeyUsage('serverAuth')],
    }),
  };
}

export function policyCredentials(): Credentials {
  const [A, B, ANY] = ['1.2.3.1', '1.2.3.2', '2.5.29.32.0'];
  const policy = (oid: string) => extension('2.5.29.32', false, der(0x30, der(0x30, derOid(oid))));
  const requiring = (after: number) =>
    extension('2.5.29.36', true, der(0x30, der(0x80, Buffer.from([after]))));
  const aAsB = extension('2.5.29.33', false, der(0x30, der(0x30, derOid(A), derOid(B))));
  const authorities = {
    'requires policy A': [policy(A), requiring(0)],
    'requires policy A after 1': [policy(A), requiring(1)],
    'requires policy A after 2': [policy(A), requiring(2)],
    'requires policy A, mapped to B': [policy(A), requiring(0), aAsB],
    'requires any policy, named': [
      policy(ANY),
      requiring(0),
      extension('2.5.29.54', true, derInteger(0)),
    ],
  };
  const leaves = {
    'no policy': [],
    'policy A': [policy(A)],
    'policy B': [policy(B)],
    anyPolicy: [policy(ANY)],
  };
  const strict = new Authority('Strict', { extensions: authorities['requires policy A'] }, root);
  const padding = Array.from({ length: 10 }, (_, index) => new Authority(`Padding ${index}`));
  const padded = chainPem([leaf({}, strict), ...padding, strict]);
  const table = Object.fromEntries(
    Object.entries(authorities).flatMap(([demand, ofCa]) =>
      Object.entries(leaves).map(([name, extensions]) => [
        `${name}, under a CA that ${demand}`,
        under({ extensions: ofCa }, { extensions }),
      ]),
    ),
  );
  return { ...table, 'no policy, with the CA that requires one last in a long chain': padded };
}

export function algorithmCredentials(): Credentials {
  const rsa = { key: new Authority('RSA', { keyType: 'RSA-2048' }).key };
  const types = ['P-384', 'Ed25519', 'RSA-2048', 'RSA-1024', 'RSA-1000', 'RSA-768'] as const;
  return {
    ...Object.fromEntries(types.map((keyType) => [`${keyType} key`, direct({ keyType })])),
    'signed by an RSA-768 CA': under({ keyType: 'RSA-768' }),
    'signed by a P-192 CA': under({ keyType: 'P-192' }),
    'signed with Ed25519': under({ keyType: 'Ed25519' }),
    'signed with RSA-PSS': under(rsa, { hash: 'pss' }),
    'signed with SHA-1': under(rsa, { hash: 'sha1' }),
    'signed with MD5': under(rsa, { hash: 'md5' }),
  };
}

export function subjectCredentials(): Credentials {
  const named = (...subject: [string, string][]): Credential => direct({ subject });
  return {
    'subject with a comma': named([O, 'Acme, Inc.'], [CN, 'alice']),
    'subject whose CN imitates two attributes': named([CN, 'alice,O=Acme']),
    'no name and no extension': direct({ subject: [], ips: [] }),
    'no name': direct({ subject: [], ips: [], extensions: [keyUsage('digitalSignature')] }),
    'subject with a NUL': named([CN, 'super\0alice']),
    'subject with spaces at its ends': named([CN, ' alice ']),
    'subject with an e-mail address': named(
      [CN, 'alice'],
      ['1.2.840.113549.1.9.1', 'a@example.com'],
    ),
    'subject outside ASCII': named([CN, 'Zoë 山田']),
  };
}

/** Trusted certificates that name this host or another, for the hostname checks. */
export function hostCredentials(): Credentials {
  return {
    'names the address': direct(),
    'names another address': direct({ ips: ['127.0.0.9'] }),
    'names a host that resolves to the address': direct({ ips: [], dnsNames: ['localhost'] }),
    'names no host': direct({ ips: [] }),
    'names the address in its CN and another in its SAN': direct({
      subject: [[CN, '127.0.0.1']],
      ips: ['127.0.0.9'],
    }),
  };
}
