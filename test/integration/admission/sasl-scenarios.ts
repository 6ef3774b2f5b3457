/**
 * Scenarios that start servers with a JAAS file and present a list of credentials, either to the
 * client port or to the ports between members.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type ZooKeeperClient } from '@zabra/client';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import type { Kdc } from '../interop/kdc.ts';
import { type EnsembleOptions, TestEnsemble } from '../process/ensemble.ts';
import { CACHE, type ServerProcess } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';
import { type Credential, probe, probeKdc } from './sasl-probe.ts';
import type { Scenario, Server } from './suite.ts';

export type Credentials = Readonly<Record<string, Credential>>;

export interface Setup {
  /** Extra lines for zoo.cfg. */
  readonly lines?: readonly string[];
  readonly jaas?: (kdc: Kdc) => string;
  /** System properties; by default the one that names the KDC's configuration. */
  readonly flags?: (kdc: Kdc) => readonly string[];
  /** Runs before the credentials are presented. */
  readonly prepare?: (client: ZooKeeperClient) => Promise<unknown>;
}

export const SASL_PROVIDER =
  'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider';
export const MEMBERS_MUST_LOG_IN = ['enableSasl', 'learnerRequireSasl', 'serverRequireSasl'].map(
  (name) => `quorum.auth.${name}=true`,
);
/** As in `install-peers.sh`. Apache's servers need it for Kafka's login modules. */
const KAFKA_JAR = join(CACHE, 'kafka-clients-3.9.1/lib/kafka-clients-3.9.1.jar');
const START_MS_MAX = 90_000;

export function clientScenario(settings: string, setup: Setup, rows: Credentials): Scenario {
  return {
    settings,
    run: (server, report) =>
      withServers({ kinds: [server] }, setup, async ([first], isServing) => {
        const target = { kind: 'client', port: first?.clientPort ?? 0 } as const;
        for (const [name, credential] of Object.entries(rows)) {
          report('client', name, isServing ? await probe(target, credential) : 'does not start');
        }
      }),
  };
}

/** One voter on `localhost`. The probe is the observer 9, on the host 127.0.0.2. */
export function memberScenario(settings: string, setup: Setup, rows: Credentials): Scenario {
  const run: Scenario['run'] = async (server, report) => {
    const [quorum = 0, election = 0, ...own] = await freePorts(4);
    const lines = [
      'standaloneEnabled=false',
      `server.1=localhost:${quorum}:${election}`,
      `server.9=127.0.0.2:${own.join(':')}:observer`,
      ...(setup.lines ?? []),
    ];
    await withServers({ kinds: [server] }, { ...setup, lines }, async (_, isServing) => {
      for (const [kind, port] of [
        ['quorum', quorum],
        ['election', election],
      ] as const) {
        const target = { kind, port, address: `127.0.0.2:${own[1]}` };
        for (const [name, credential] of Object.entries(rows)) {
          report(kind, name, isServing ? await probe(target, credential) : 'does not start');
        }
      }
    });
  };
  return { settings, run };
}

/** Two voters on `localhost`, which log in to each other. The follower serves observers. */
export function observerMasterScenario(
  settings: string,
  setup: Setup,
  rows: Credentials,
): Scenario {
  const run: Scenario['run'] = async (server, report) => {
    const [port = 0] = await freePorts(1);
    const lines = [`observerMasterPort=${port}`, ...(setup.lines ?? [])];
    const options = { kinds: [server, server], hostsOf: () => ['localhost'] };
    await withServers(options, { ...setup, lines }, async () => {
      for (const [name, credential] of Object.entries(rows)) {
        // The port opens shortly after the follower begins to serve.
        const outcome = await waitFor('the observer master', START_MS_MAX, () => {
          return probe({ kind: 'quorum', port }, credential);
        });
        report('quorum', name, outcome);
      }
    });
  };
  return { settings, run };
}

async function withServers(
  options: EnsembleOptions & { readonly kinds: readonly Server[] },
  { lines = [], jaas, flags, prepare }: Setup,
  use: (servers: readonly ServerProcess[], isServing: boolean) => Promise<void>,
): Promise<void> {
  const kdc = await probeKdc();
  await TestEnsemble.run({ ...options, extra: lines }, async ({ directory, servers }) => {
    const properties = [...(flags?.(kdc) ?? [`-Djava.security.krb5.conf=${kdc.configFile}`])];
    if (jaas !== undefined) {
      writeFileSync(join(directory, 'jaas.conf'), jaas(kdc));
      properties.push(`-Djava.security.auth.login.config=${join(directory, 'jaas.conf')}`);
    }
    for (const server of servers) {
      Object.assign(server.environment, {
        JVMFLAGS: properties.join(' '),
        JAVA_TOOL_OPTIONS: [...properties, `-Xbootclasspath/a:${KAFKA_JAR}`].join(' '),
        // Missing paths: Java needs no replay cache directory, and uses the system properties.
        KRB5RCACHEDIR: join(directory, 'absent'),
        KRB5_CONFIG: join(directory, 'absent'),
      });
      server.start();
    }
    await waitFor('the servers to serve or exit', START_MS_MAX, async () => {
      const modes = await Promise.all(servers.map((server) => server.mode().catch(() => null)));
      return servers.some(({ running }) => !running) || !modes.includes(null);
    });
    const isServing = servers.every(({ running }) => running);
    if (isServing && prepare !== undefined) {
      const address = `127.0.0.1:${servers[0]?.clientPort}`;
      const client = await connect(address, { sessionTimeoutMs: 30_000 });
      await prepare(client).finally(() => client.close());
    }
    await use(servers, isServing);
  });
}

/** Creates znodes, each readable by one id such as `sasl:alice`. */
export function protect(idsByPath: Readonly<Record<string, string>>): Pick<Setup, 'prepare'> {
  const prepare = async (client: ZooKeeperClient): Promise<void> => {
    for (const [path, text] of Object.entries(idsByPath)) {
      const [scheme = '', ...rest] = text.split(':');
      await client.create(path, '', { acl: [{ perms: 1, scheme, id: rest.join(':') }] });
    }
  };
  return { prepare };
}
