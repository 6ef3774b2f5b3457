/**
 * Admission by certificate on the client port: chains, algorithms and subjects against the
 * contents of the truststore, `ssl.clientAuth`, and revocation checks.
 */

import { freePorts } from '#server/host/free-ports.test-kit.js';
import { Authority, CN, der, extension, Holder } from '#server/io/tls/certificates.test-kit.js';
import { Publisher } from '#server/io/tls/revocation.test-kit.js';
import {
  CRL_CASES,
  crl,
  listing,
  OCSP_CASES,
  type RevocationCase,
  RevocationLab,
} from '#server/io/tls/revocation-cases.test-kit.js';
import {
  algorithmCredentials,
  basicCredentials,
  type Credentials,
  chainCredentials,
  direct,
  hostCredentials,
  intermediate,
  leaf,
  otherRoot,
  policyCredentials,
  root,
  subjectCredentials,
  usageCredentials,
} from './certificate-cases.ts';
import type { Scenario, Suite } from './suite.ts';
import { probeClient } from './tls-probes.ts';
import { chainPem, Files, storeLines, waitForPort, withServer } from './tls-server.ts';

interface Setup {
  readonly trustStore: string;
  readonly keyStore?: string;
  readonly lines?: readonly string[];
  readonly jvmFlags?: string;
  readonly credentials: Credentials;
}

function scenario(settings: string, make: (files: Files, lab: RevocationLab) => Setup): Scenario {
  const run: Scenario['run'] = (kind, report) =>
    Files.with(async (files) => {
      const publisher = await Publisher.start();
      try {
        const setup = make(files, new RevocationLab(publisher));
        const { trustStore, keyStore = files.pem(direct()), lines = [], jvmFlags = '' } = setup;
        const environment = { JVMFLAGS: jvmFlags, JAVA_TOOL_OPTIONS: jvmFlags };
        const [port = 0] = await freePorts(1);
        const extra = [
          'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
          `secureClientPort=${port}`,
          'secureClientPortAddress=127.0.0.1',
          ...storeLines('ssl.', keyStore, trustStore),
          ...lines,
        ];
        await withServer(kind, { extra, environment }, async (_ensemble, isServing) => {
          if (isServing) await waitForPort(port);
          for (const [name, credential] of Object.entries(setup.credentials)) {
            report(
              'client',
              name,
              isServing ? await probeClient(port, credential) : 'does not start',
            );
          }
        });
      } finally {
        publisher.close();
      }
    });
  return { settings, run };
}

const pinned = leaf({ subject: [[CN, 'pinned']] }, intermediate);

/** Tests certificates from each level of the chain against a truststore with one of the levels. */
function trusting(contents: string, store: (files: Files) => string): Scenario {
  return scenario(`truststore: ${contents}`, (files) => ({
    trustStore: store(files),
    credentials: {
      'issued by the root': direct(),
      'issued by the intermediate, with the full chain': chainPem([
        leaf({}, intermediate),
        intermediate,
        root,
      ]),
      'issued by the intermediate, without a chain': direct({}, intermediate),
      'the pinned leaf': chainPem([pinned, intermediate]),
      'the name of the pinned leaf, with another key': direct(
        { subject: pinned.subject },
        otherRoot,
      ),
      'issued by the pinned leaf': chainPem([leaf({}, pinned), pinned]),
    },
  }));
}

/** One file as keystore and truststore. The root issued its key. */
function sharedStore(contents: string, store: (files: Files, key: string) => string): Scenario {
  return scenario(`one store: ${contents}`, (files) => {
    const own = chainPem([leaf({ subject: [[CN, 'server']] }), root]);
    const file = store(files, files.exported(own));
    const credentials = {
      'issued by the issuer of the key': direct(),
      "the server's own certificate": own,
      'issued by another root': direct({}, otherRoot),
    };
    return { keyStore: file, trustStore: file, credentials };
  });
}

function revocationCredentials(cases: readonly RevocationCase[], lab: RevocationLab): Credentials {
  return Object.fromEntries(cases.map(({ name, make }) => [name, chainPem(make(lab))]));
}

const LARGE = { otherCount: 100_000 };

export const CLIENT_CERTIFICATES: Suite = {
  name: 'client-certificates',
  scenarios: [
    scenario('ssl.clientAuth=need', (files) => ({
      trustStore: files.pem(root.pem),
      credentials: {
        ...basicCredentials(),
        ...chainCredentials(),
        ...usageCredentials(),
        ...policyCredentials(),
        ...algorithmCredentials(),
        ...subjectCredentials(),
      },
    })),
    ...['want', 'none'].map((mode) =>
      scenario(`ssl.clientAuth=${mode}`, (files) => ({
        trustStore: files.pem(root.pem),
        lines: [`ssl.clientAuth=${mode}`],
        credentials: basicCredentials(),
      })),
    ),
    scenario('ssl.clientHostnameVerification=true, fips-mode=false', (files) => ({
      trustStore: files.pem(root.pem),
      lines: ['ssl.clientHostnameVerification=true', 'fips-mode=false'],
      credentials: hostCredentials(),
    })),
    trusting('PEM with the intermediate', (files) => files.pem(intermediate.pem)),
    trusting('PEM with the pinned leaf', (files) => files.pem(pinned.pem)),
    trusting('JKS with the intermediate', (files) =>
      files.trusting(files.name('jks'), intermediate),
    ),
    trusting('PKCS12 with the pinned leaf', (files) => files.trusting(files.name('p12'), pinned)),
    trusting('PKCS12 by openssl -nokeys with the root', (files) =>
      files.exported(root.pem, '-nokeys'),
    ),
    scenario('truststore: an expired root, an expired leaf and a valid root', (files) => {
      const old = new Authority('Old root', { days: [-9, -1] });
      const stale = new Holder({ subject: [[CN, 'stale']], days: [-9, -1] });
      return {
        trustStore: files.pem(old.pem + stale.pem + root.pem),
        credentials: {
          'issued by the expired root': direct({}, old),
          'the expired leaf': chainPem([stale]),
          'issued by the valid root': direct(),
        },
      };
    }),
    scenario('truststore: roots with short keys', (files) => {
      const rsa = new Authority('Short RSA root', { keyType: 'RSA-1000' });
      const curve = new Authority('Short curve root', { keyType: 'P-192' });
      return {
        trustStore: files.pem(rsa.pem + curve.pem + root.pem),
        credentials: {
          'issued by the RSA-1000 root': direct({}, rsa),
          'issued by the P-192 root': direct({}, curve),
          'issued by the P-256 root': direct(),
        },
      };
    }),
    scenario('truststore: a pinned leaf with a short key', (files) => {
      const weak = new Holder({ subject: [[CN, 'weak']], keyType: 'RSA-1000' });
      return {
        trustStore: files.pem(weak.pem + root.pem),
        credentials: { 'the RSA-1000 leaf': chainPem([weak]), 'issued by the root': direct() },
      };
    }),
    scenario('truststore: JKS with two roots of one name', (files) => {
      const [old, renewed] = [new Authority('Root'), new Authority('Root')];
      const store = files.trusting(files.trusting(files.name('jks'), old), renewed);
      return {
        trustStore: store,
        credentials: {
          'issued by one': direct({}, old),
          'issued by the other': direct({}, renewed),
        },
      };
    }),
    scenario('truststore: the root and an expired copy of the intermediate', (files) => {
      const old = new Authority('Intermediate', { key: intermediate.key, days: [-9, -1] }, root);
      return {
        trustStore: files.pem(root.pem + old.pem),
        credentials: {
          'with the renewed intermediate': chainPem([leaf({}, intermediate), intermediate]),
          'issued by another root': direct({}, otherRoot),
        },
      };
    }),
    scenario('truststore: a leaf whose key usage has keyCertSign', (files) => {
      const usage = extension('2.5.29.15', true, der(0x03, Buffer.from([2, 0x84])));
      const peer = new Holder({ subject: [[CN, 'peer']], extensions: [usage] });
      return {
        trustStore: files.pem(peer.pem + root.pem),
        credentials: {
          'the leaf': chainPem([peer]),
          'issued by the leaf': direct({}, peer),
          'issued by the root': direct(),
        },
      };
    }),
    sharedStore('PKCS12 with a key and another root', (files, key) =>
      files.trusting(key, otherRoot),
    ),
    sharedStore('JKS with a key and another root', (files, key) =>
      files.trusting(files.asJks(key), otherRoot),
    ),
    sharedStore('PKCS12 with only a key', (_files, key) => key),
    scenario('ssl.crl=true', (files, lab) => ({
      trustStore: files.pem(lab.root.pem),
      lines: ['ssl.crl=true'],
      credentials: {
        ...revocationCredentials(CRL_CASES, lab),
        'not on a CRL of 100,000 entries': chainPem([lab.leaf({ crls: [crl(LARGE)] })]),
        'last on a CRL of 100,000 entries': chainPem([lab.leaf({ crls: [listing(LARGE)] })]),
      },
    })),
    scenario('ssl.crl=true, an intermediate and a leaf trusted', (files, lab) => {
      const anchor = lab.authority({});
      const trusted = lab.leaf({});
      return {
        trustStore: files.pem(anchor.pem + trusted.pem),
        lines: ['ssl.crl=true'],
        credentials: {
          'not on the CRL': chainPem([lab.leaf({ crls: [crl()] }, anchor), anchor]),
          'on the CRL': chainPem([lab.leaf({ crls: [listing()] }, anchor), anchor]),
          'on the CRL, without a chain': chainPem([lab.leaf({ crls: [listing()] }, anchor)]),
          'the trusted leaf, without a CRL': chainPem([trusted]),
        },
      };
    }),
    scenario('-Dcom.sun.net.ssl.checkRevocation=true', (files, lab) => ({
      trustStore: files.pem(lab.root.pem),
      jvmFlags: '-Dcom.sun.net.ssl.checkRevocation=true',
      credentials: revocationCredentials(CRL_CASES.slice(0, 3), lab),
    })),
    scenario('ssl.crl=true, ssl.ocsp=true', (files, lab) => ({
      trustStore: files.pem(lab.root.pem),
      lines: ['ssl.crl=true', 'ssl.ocsp=true'],
      credentials: revocationCredentials(OCSP_CASES, lab),
    })),
    scenario('ssl.ocsp=true', (files, lab) => ({
      trustStore: files.pem(lab.root.pem),
      lines: ['ssl.ocsp=true'],
      credentials: revocationCredentials(OCSP_CASES.slice(0, 3), lab),
    })),
  ],
  differences: [
    {
      rows: /no name and no extension$/,
      reason:
        'A certificate with neither a subject nor an alternative name is refused. Java accepts ' +
        'it if it has no extensions at all.',
    },
    {
      rows: /anyExtendedKeyUsage only$|intermediate for serverAuth only$/,
      reason:
        'An extended key usage, in the certificate or in an intermediate CA, must include ' +
        '`clientAuth`, as in OpenSSL. Java accepts `anyExtendedKeyUsage` and ignores that of CAs.',
    },
    {
      rows: /two roots of one name|the untrusted one first$/,
      reason:
        'OpenSSL tries one issuer for each certificate, and Java tries all. So CAs that share a ' +
        'name need key identifiers, and a cross-signed CA must come with the trusted signature ' +
        'first.',
    },
    {
      rows: /names a host that resolves to the address$/,
      reason:
        'With `ssl.clientHostnameVerification=true`, the certificate of a client must contain ' +
        'its IP address. Apache also accepts `localhost` for the loopback address.',
    },
    {
      rows: /the RSA-1000 leaf$/,
      reason:
        'The minimum key sizes also apply to a certificate that is itself in the truststore. ' +
        'Java does not check its key.',
    },
    {
      rows: /signed with SHA-1$/,
      reason: 'A certificate signed with SHA-1 is refused, as by OpenSSL 3. Java 17 accepts it.',
    },
    {
      rows: /the expired (?:root|leaf)$/,
      reason:
        'An expired certificate in the truststore is no longer trusted. Java does not check the ' +
        'dates of trust anchors.',
    },
    {
      rows: /PKCS12 with only a key/,
      reason:
        'A server whose truststore has no trusted certificate does not start. Apache admits ' +
        'nobody either.',
    },
    {
      rows: /by openssl -nokeys/,
      reason:
        'A PKCS12 file with certificates and no key, as `openssl pkcs12 -nokeys` writes it, is ' +
        'a valid truststore. Java finds no trusted entry in it.',
    },
    {
      rows: /first CRL not found, not on the second/,
      reason:
        'If the first CRL distribution point of a certificate fails, the next one is used (RFC ' +
        '5280, 6.3.3). Java refuses the client.',
    },
  ],
};
