/**
 * Admission by certificate between servers. The server under test is the only voter and so leads;
 * the probes pose as its observers, on its quorum and election ports and as a server that it dials.
 */

import { freePorts } from '#server/host/free-ports.test-kit.js';
import { Publisher } from '#server/io/tls/revocation.test-kit.js';
import { crl, listing, RevocationLab } from '#server/io/tls/revocation-cases.test-kit.js';
import { initOf } from '../process/bad-peer.ts';
import {
  basicCredentials,
  type Credentials,
  direct,
  hostCredentials,
  intermediate,
  leaf,
  root,
} from './certificate-cases.ts';
import type { Scenario, Suite } from './suite.ts';
import { dial, probeDialing, probeElection, probeQuorum } from './tls-probes.ts';
import { chainPem, Files, storeLines, withServer } from './tls-server.ts';

/** A server dials back a caller with a lower id, and keeps the connection of a higher one. */
const [DIALED, OWN, CALLER] = [1, 2, 3];

interface Setup {
  readonly trusted: string;
  /** The server's own credential, which is valid for these settings. */
  readonly own: string;
  readonly lines?: readonly string[];
  readonly credentials: Credentials;
}

function scenario(settings: string, make: (lab: RevocationLab) => Setup): Scenario {
  const run: Scenario['run'] = (kind, report) =>
    Files.with(async (files) => {
      const publisher = await Publisher.start();
      try {
        const { trusted, own, lines = [], credentials } = make(new RevocationLab(publisher));
        const [quorum = 0, election = 0, dialed = 0, ...unused] = await freePorts(6);
        const extra = [
          'standaloneEnabled=false',
          `server.${DIALED}=127.0.0.1:${unused[0]}:${dialed}:observer`,
          `server.${OWN}=127.0.0.1:${quorum}:${election}`,
          `server.${CALLER}=127.0.0.1:${unused[1]}:${unused[2]}:observer`,
          'sslQuorum=true',
          ...storeLines('ssl.quorum.', files.pem(own), files.pem(trusted)),
          ...lines,
        ];
        const provoke = () => {
          const socket = dial(election, own);
          socket.write(initOf(DIALED, dialed));
          return socket;
        };
        await withServer(kind, { extra, myid: OWN }, async () => {
          for (const [name, credential] of Object.entries(credentials)) {
            report('quorum', name, await probeQuorum(quorum, CALLER, credential));
            report('election', name, await probeElection(election, CALLER, credential));
            if (credential === 'plain' || credential === 'none') continue;
            report('election', `dialed: ${name}`, await probeDialing(dialed, credential, provoke));
          }
        });
      } finally {
        publisher.close();
      }
    });
  return { settings, run };
}

function withRoot(lines: readonly string[], credentials: () => Credentials): Scenario {
  return scenario(['sslQuorum=true', ...lines].join(', '), () => {
    return { trusted: root.pem, own: direct(), lines, credentials: credentials() };
  });
}

const CHECKS_HOSTS = [
  'ssl.quorum.hostnameVerification=true',
  'ssl.quorum.clientHostnameVerification=true',
  'fips-mode=true',
];

export const MEMBER_CERTIFICATES: Suite = {
  name: 'member-certificates',
  scenarios: [
    withRoot([], () => ({
      ...basicCredentials(),
      'names another address': direct({ ips: ['127.0.0.9'] }),
    })),
    withRoot(CHECKS_HOSTS, hostCredentials),
    withRoot(['fips-mode=false'], hostCredentials),
    scenario('sslQuorum=true, only the intermediate trusted', () => {
      const own = chainPem([leaf({}, intermediate), intermediate]);
      const credentials = {
        'issued by the intermediate': own,
        'issued by the root': chainPem([leaf(), root]),
      };
      return { trusted: intermediate.pem, own, credentials };
    }),
    scenario('sslQuorum=true, only one leaf trusted', () => {
      const pinned = leaf();
      const own = chainPem([pinned, root]);
      return {
        trusted: pinned.pem,
        own,
        credentials: {
          'the pinned leaf': own,
          'issued by the same root': chainPem([leaf(), root]),
        },
      };
    }),
    scenario('sslQuorum=true, ssl.quorum.crl=true', (lab) => {
      const [clean, listed] = [{ crls: [crl()] }, { crls: [listing()] }];
      const chain = (ofLeaf: typeof clean, ofIssuer: typeof clean): string => {
        const issuer = lab.authority(ofIssuer);
        return chainPem([lab.leaf(ofLeaf, issuer), issuer]);
      };
      return {
        trusted: lab.root.pem,
        own: chain(clean, clean),
        lines: ['ssl.quorum.crl=true'],
        credentials: {
          'not revoked': chain(clean, clean),
          'revoked, under an intermediate': chain(listed, clean),
          'under a revoked intermediate': chain(clean, listed),
          'CRL not found': chain({ crls: [() => null] }, clean),
        },
      };
    }),
  ],
  differences: [
    {
      rows: /\| sslQuorum=true \| .*names another address$/,
      reason:
        'By default, a trusted certificate that names another host is accepted with a warning, ' +
        'as by 3.9.5. 3.10.0 refuses it; `ssl.quorum.hostnameVerification=true` does so here.',
    },
    {
      rows: /names a host that resolves to the address$/,
      reason:
        'Where hostnames are verified, a connecting server may have a certificate for a DNS ' +
        'name that resolves to its address. 3.9.5 finds that name by a reverse lookup; 3.10.0 ' +
        'requires the address itself.',
    },
  ],
};
