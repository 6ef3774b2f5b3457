/**
 * ServerPair: a fresh Apache server and a fresh Zabra server with the same configuration.
 * Timing-dependent behavior is disabled or postponed indefinitely: sessions outlive the run,
 * containers are not cleaned up, and writes do not wait for the disk.
 */

import { TestEnsemble } from '../process/ensemble.ts';
import type { ApacheKind, ServerKind } from '../process/server-process.ts';
import { SUPER_DIGEST } from './acls.ts';
import type { ApachePeer } from './apache-peer.ts';
import type { Ports } from './comparison.ts';
import { HiddenPaths } from './hidden-paths.ts';

const PLAIN_CONFIGURATION: readonly string[] = [
  'forceSync=no',
  'minSessionTimeout=3600000',
  'maxSessionTimeout=7200000',
  `DigestAuthenticationProvider.superDigest=${SUPER_DIGEST}`,
];
export const CONFIGURATION: readonly string[] = [
  ...PLAIN_CONFIGURATION,
  'extendedTypesEnabled=true',
  'enforceQuota=true',
];
/** Not a `zoo.cfg` key, so it is set in JAVA_TOOL_OPTIONS (Apache) and SERVER_JVMFLAGS (Zabra). */
const NO_SWEEPS = '-Dznode.container.checkIntervalMs=100000000';

/** The size of both ensembles. If there are several members, clients connect to a follower. */
const MEMBER_COUNT: Readonly<Record<ApachePeer, number>> = {
  '3.10.0': 1,
  '3.9.5': 1,
  '3.9.5-follower': 2,
  '3.9.5-plain': 1,
  '3.8.0': 1,
};

const REAL_KIND: Readonly<Record<ApachePeer, ApacheKind>> = {
  '3.10.0': 'apache-3.10.0',
  '3.9.5': 'apache-3.9.5',
  '3.9.5-follower': 'apache-3.9.5',
  '3.9.5-plain': 'apache-3.9.5',
  '3.8.0': 'apache-3.8.0',
};

export interface PairOptions {
  /** The Apache version whose rules the comparison follows. */
  readonly peer: ApachePeer;
  /** The reference server. */
  readonly realKind: ServerKind;
  /** Extra configuration lines for the reference server only. */
  readonly realExtra: readonly string[];
}

export function apachePair(peer: ApachePeer): PairOptions {
  return { peer, realKind: REAL_KIND[peer], realExtra: [] };
}

export class ServerPair {
  readonly #real: TestEnsemble;
  readonly #ours: TestEnsemble;
  readonly ports: Ports;
  readonly hidden = new HiddenPaths();

  private constructor(real: TestEnsemble, ours: TestEnsemble, ports: Ports) {
    this.#real = real;
    this.#ours = ours;
    this.ports = ports;
  }

  static async start({ peer, realKind, realExtra }: PairOptions): Promise<ServerPair> {
    process.env['JAVA_TOOL_OPTIONS'] = NO_SWEEPS;
    process.env['SERVER_JVMFLAGS'] = NO_SWEEPS;
    const lines = peer === '3.9.5-plain' ? PLAIN_CONFIGURATION : CONFIGURATION;
    const create = async (kind: ServerKind, extra: readonly string[]): Promise<TestEnsemble> => {
      const kinds = Array.from({ length: MEMBER_COUNT[peer] }, () => kind);
      return await TestEnsemble.create({ kinds, extra });
    };
    const real = await create(realKind, [...lines, ...realExtra]);
    const ours = await create('zabra', lines);
    await Promise.all([real.start(), ours.start()]);
    const ports = { real: await portOf(real), ours: await portOf(ours) };
    if (MEMBER_COUNT[peer] === 1) return new ServerPair(real, ours, ports);
    return new ServerPair(real, ours, { ...ports, realLeader: (await real.leader()).clientPort });
  }

  /** Stops both ensembles, and prints the logs if a server exited unexpectedly. */
  async end(): Promise<void> {
    await Promise.all(
      [this.#real, this.#ours].map((ensemble) => ensemble.end(!isRunning(ensemble))),
    );
  }
}

function isRunning(ensemble: TestEnsemble): boolean {
  return ensemble.servers.every((server) => server.running);
}

/** Returns the client port of a follower or standalone server. */
async function portOf(ensemble: TestEnsemble): Promise<number> {
  for (const server of ensemble.servers) {
    // A server has no role until it is serving.
    if ((await server.waitUntilServing()) !== 'leader') return server.clientPort;
  }
  throw new Error('All servers lead');
}
