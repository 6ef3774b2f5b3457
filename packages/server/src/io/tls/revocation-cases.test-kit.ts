/**
 * Defines test cases for certificate revocation. Each case is a certificate whose revocation data
 * is either valid or has exactly one defect. The unit test checks whether Zabra accepts each
 * certificate, and for what reason. Another test presents the same certificates to Apache ZooKeeper
 * for comparison.
 */

import {
  Authority,
  CN,
  der,
  derInteger,
  extendedKeyUsage,
  extension,
  Holder,
  keyUsage,
  pemOf,
  type AuthoritySpec,
} from './certificates.test-kit.ts';
import {
  type CrlOptions,
  crlPoints,
  crlScope,
  makeCrl,
  makeOcsp,
  type OcspOptions,
  type Publisher,
  pointName,
  responderAt,
} from './revocation.test-kit.ts';

export interface RevocationCase {
  readonly name: string;
  /** Matches the reason for the refusal; null if the chain is good. */
  readonly refusal: RegExp | null;
  /** The leaf first, without the root. */
  make(lab: RevocationLab): readonly Holder[];
}

/** What to publish about a certificate at that URL; null publishes nothing. */
type Source = (own: Holder, url: string) => Buffer | null;

interface Sources {
  readonly crls?: readonly Source[];
  readonly ocsp?: Source;
}

/** Issues certificates under one root, and publishes their revocation data. */
export class RevocationLab {
  readonly root = new Authority('Root');
  readonly #publisher: Publisher;

  constructor(publisher: Publisher) {
    this.#publisher = publisher;
  }

  leaf(sources: Sources, issuer: Holder = this.root): Holder {
    return this.#issue(sources, (extensions) => {
      return new Holder({ subject: [[CN, 'alice']], ips: ['127.0.0.1'], extensions }, issuer);
    });
  }

  authority(sources: Sources, wanted: AuthoritySpec = {}, issuer: Holder = this.root): Holder {
    return this.#issue(sources, (own) => {
      const extensions = [...own, ...(wanted.extensions ?? [])];
      return new Authority(`Under ${issuer.subject[0]?.[1]}`, { ...wanted, extensions }, issuer);
    });
  }

  #issue({ crls = [], ocsp: response }: Sources, make: (extensions: Buffer[]) => Holder): Holder {
    const urls = crls.map(() => this.#publisher.newUrl());
    const responder = this.#publisher.newUrl();
    const own = make([
      ...(urls.length === 0 ? [] : [crlPoints(...urls)]),
      ...(response === undefined ? [] : [responderAt(responder)]),
    ]);
    for (const [index, url] of [...urls, responder].entries()) {
      const file = [...crls, response][index]?.(own, url) ?? null;
      if (file !== null) this.#publisher.publish(url, file);
    }
    return own;
  }
}

const MISSING: Source = () => null;
const GARBAGE: Source = () => Buffer.from('<html>Sign in to continue</html>');
const UNKNOWN_CRITICAL = extension('1.2.3.4', true, der(0x05));
const SET = Buffer.from([0xff]);

export function crl(options: CrlOptions = {}): Source {
  return ({ issuer }) => makeCrl(issuer, options);
}

export function listing(options: CrlOptions = {}): Source {
  return (own) => makeCrl(own.issuer, { ...options, revoked: [own] });
}

function ocsp(options: OcspOptions = {}): Source {
  return (own) => makeOcsp(own, options);
}

/** A CA with the root's name but a different key. */
function impostor(): Holder {
  return new Authority('Root');
}

function direct(name: string, refusal: RegExp | null, sources: Sources): RevocationCase {
  return { name, refusal, make: (lab) => [lab.leaf(sources)] };
}

function withCrl(name: string, refusal: RegExp | null, ...crls: Source[]): RevocationCase {
  return direct(name, refusal, { crls });
}

function indirect(
  name: string,
  refusal: RegExp | null,
  [ofLeaf, ofIssuer]: readonly [Sources, Sources],
  wanted: AuthoritySpec = {},
): RevocationCase {
  const make = (lab: RevocationLab): Holder[] => {
    const issuer = lab.authority(ofIssuer, wanted);
    return [lab.leaf(ofLeaf, issuer), issuer];
  };
  return { name, refusal, make };
}

const CLEAN = { crls: [crl()] };
const LISTED = { crls: [listing()] };
const LEAF_REVOKED = /"CN=alice" is revoked$/;
const ISSUER_REVOKED = /"CN=Under Root" is revoked$/;
const RSA = { keyType: 'RSA-1024' } as const;

export const CRL_CASES: readonly RevocationCase[] = [
  direct('not on the CRL', null, CLEAN),
  direct('on the CRL', LEAF_REVOKED, LISTED),
  direct('no revocation source', /names no CRL distribution point/, {}),
  withCrl('CRL in PEM form', null, ({ issuer }) => Buffer.from(pemOf('X509 CRL', makeCrl(issuer)))),
  withCrl('not on a CRL of 3,400 entries', null, crl({ otherCount: 3400 })),
  withCrl('CRL not found', /HTTP status is 404/, MISSING),
  withCrl('first CRL not found, not on the second', null, MISSING, crl()),
  withCrl('first CRL not found, on the second', LEAF_REVOKED, MISSING, listing()),
  withCrl('a web page in place of the CRL', /not a revocation list/, GARBAGE),
  withCrl('truncated CRL', /malformed/, ({ issuer }) => makeCrl(issuer).subarray(0, -9)),
  withCrl('expired CRL', /expired on/, crl({ days: [-40, -30] })),
  withCrl('CRL that expired 5 minutes ago', null, crl({ days: [-1, -5 / 1440] })),
  withCrl('CRL from the future', /not valid before/, crl({ days: [1, 7] })),
  withCrl('CRL without nextUpdate', /no nextUpdate/, crl({ days: [-1] })),
  withCrl('CRL signed by another key', /did not sign/, crl({ signer: impostor() })),
  withCrl('CRL that names another issuer', /another issuer/, ({ issuer }) => {
    return makeCrl(new Authority('Other'), { signer: issuer });
  }),
  withCrl(
    'CRL with an unknown critical extension',
    /1\.2\.3\.4/,
    crl({ extensions: [UNKNOWN_CRITICAL] }),
  ),
  withCrl(
    'delta CRL alone',
    /delta/,
    crl({ extensions: [extension('2.5.29.27', true, derInteger(1))] }),
  ),
  withCrl('CRL of this distribution point', null, ({ issuer }, url) => {
    return makeCrl(issuer, { extensions: [crlScope(pointName(url))] });
  }),
  withCrl('CRL of another distribution point', /another distribution point/, ({ issuer }, url) => {
    return makeCrl(issuer, { extensions: [crlScope(pointName(`${url}0`))] });
  }),
  withCrl('CRL for end entities only', null, crl({ extensions: [crlScope(der(0x81, SET))] })),
  withCrl('CRL for CAs only', /another kind/, crl({ extensions: [crlScope(der(0x82, SET))] })),
  withCrl(
    'CRL for one revocation reason',
    /only some/,
    crl({ extensions: [crlScope(der(0x83, Buffer.from([6, 0x40])))] }),
  ),
  indirect('under an intermediate, neither on a CRL', null, [CLEAN, CLEAN]),
  indirect('under an intermediate, on its CRL', LEAF_REVOKED, [LISTED, CLEAN]),
  indirect('under an intermediate that is on a CRL', ISSUER_REVOKED, [CLEAN, LISTED]),
  indirect('under an intermediate without a CRL', /"CN=Under Root".*names no/, [CLEAN, {}]),
  indirect('under an intermediate whose CRL is for end entities', /another kind/, [
    CLEAN,
    { crls: [crl({ extensions: [crlScope(der(0x81, SET))] })] },
  ]),
  indirect('CRL signed without cRLSign', /cRLSign/, [CLEAN, CLEAN], {
    extensions: [keyUsage('keyCertSign')],
  }),
  indirect('CRL signed with Ed25519', null, [CLEAN, CLEAN], { keyType: 'Ed25519' }),
  indirect('CRL signed with RSA', null, [CLEAN, CLEAN], RSA),
  indirect('CRL signed with RSA-PSS', null, [{ crls: [crl({ hash: 'pss' })] }, CLEAN], RSA),
  indirect('CRL signed with MD5', /not accepted/, [{ crls: [crl({ hash: 'md5' })] }, CLEAN], RSA),
  ...(
    [
      ['good', null, CLEAN],
      ['revoked', ISSUER_REVOKED, LISTED],
    ] as const
  ).map(([state, refusal, sources]) => ({
    name: `two intermediates out of order, the upper one ${state}`,
    refusal,
    make: (lab: RevocationLab) => {
      const upper = lab.authority(sources);
      const lower = lab.authority(CLEAN, {}, upper);
      return [lab.leaf(CLEAN, lower), upper, lower];
    },
  })),
];

function delegated(make: (issuer: Holder) => Holder): Sources {
  const source: Source = (own) => {
    const signer = make(own.issuer);
    return makeOcsp(own, { signer, embedded: [signer] });
  };
  return { ocsp: source };
}

const RESPONDER = {
  subject: [[CN, 'responder']],
  extensions: [extendedKeyUsage('OCSPSigning')],
} as const;
const UNAUTHORIZED = /neither the issuer nor/;
const GOOD = { ocsp: ocsp() };
const REVOKED = { ocsp: ocsp({ status: 'revoked' }) };

export const OCSP_CASES: readonly RevocationCase[] = [
  direct('good, signed by the CA, no certificate embedded', null, GOOD),
  direct(
    'good, signed by the CA, which is embedded',
    null,
    delegated((issuer) => issuer),
  ),
  direct('revoked', LEAF_REVOKED, REVOKED),
  direct('unknown', /does not know/, { ocsp: ocsp({ status: 'unknown' }) }),
  direct('no revocation source', /and no OCSP responder/, {}),
  direct('responder not found', /404/, { ocsp: MISSING }),
  direct('a web page in place of the response', /OCSP response from/, { ocsp: GARBAGE }),
  direct('tryLater', /error status 3/, { ocsp: () => der(0x30, der(0x0a, Buffer.from([3]))) }),
  direct('good, expired 30 days ago', /expired on/, { ocsp: ocsp({ days: [-40, -30] }) }),
  direct('good, from the future', /not valid before/, { ocsp: ocsp({ days: [1, 7] }) }),
  direct('good, fresh, without nextUpdate', null, { ocsp: ocsp({ days: [0] }) }),
  direct('good, a day old, without nextUpdate', /expired on/, { ocsp: ocsp({ days: [-1] }) }),
  direct('good, with an unknown critical extension', /1\.2\.3\.4/, {
    ocsp: ocsp({ extensions: [UNKNOWN_CRITICAL] }),
  }),
  direct('good, about another serial number', /another certificate/, {
    ocsp: ({ subject, issuer }) => makeOcsp(new Holder({ subject }, issuer)),
  }),
  direct('good, signed by another key', UNAUTHORIZED, { ocsp: ocsp({ signer: impostor() }) }),
  direct('good, signed by the subject itself', UNAUTHORIZED, {
    ocsp: (own) => makeOcsp(own, { signer: own, embedded: [own] }),
  }),
  direct(
    'good, from a delegated responder',
    null,
    delegated((issuer) => new Holder(RESPONDER, issuer)),
  ),
  direct(
    'good, from a responder without OCSPSigning',
    UNAUTHORIZED,
    delegated((issuer) => {
      return new Holder({ ...RESPONDER, extensions: [extendedKeyUsage('clientAuth')] }, issuer);
    }),
  ),
  direct(
    'good, from an expired responder',
    UNAUTHORIZED,
    delegated((issuer) => new Holder({ ...RESPONDER, days: [-9, -1] }, issuer)),
  ),
  direct(
    'good, from a responder of another CA',
    UNAUTHORIZED,
    delegated(() => new Holder(RESPONDER, impostor())),
  ),
  direct(
    'good, from a responder with an RSA-768 key',
    UNAUTHORIZED,
    delegated((issuer) => new Holder({ ...RESPONDER, keyType: 'RSA-768' }, issuer)),
  ),
  indirect(
    'good, from a responder that is certified with MD5',
    UNAUTHORIZED,
    [delegated((issuer) => new Holder({ ...RESPONDER, hash: 'md5' }, issuer)), GOOD],
    RSA,
  ),
  direct('no responder, not on the CRL', null, CLEAN),
  direct('responder not found, not on the CRL', null, { ocsp: MISSING, ...CLEAN }),
  direct('responder not found, on the CRL', LEAF_REVOKED, { ocsp: MISSING, ...LISTED }),
  direct('good but expired, on the CRL', LEAF_REVOKED, {
    ocsp: ocsp({ days: [-40, -30] }),
    ...LISTED,
  }),
  direct('revoked, not on the CRL', LEAF_REVOKED, { ...REVOKED, ...CLEAN }),
  indirect('under an intermediate, both good', null, [GOOD, GOOD]),
  indirect('under an intermediate, revoked', LEAF_REVOKED, [REVOKED, GOOD]),
  indirect('under a revoked intermediate', ISSUER_REVOKED, [GOOD, REVOKED]),
  indirect('good, signed with RSA', null, [GOOD, GOOD], RSA),
];
