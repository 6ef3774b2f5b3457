/** The network faults that the tests and `npm run bench -- network` apply to real servers. */

import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@zabra/client';
import type { EnsembleOptions, TestEnsemble } from '../../integration/process/ensemble.ts';
import { askSrvr } from '../../integration/process/four-letter-word.ts';
import type { ServerKind, ServerProcess } from '../../integration/process/server-process.ts';
import { waitFor } from '../../integration/process/wait-for.ts';
import { Audience, type Noticed } from './audience.ts';
import { Namespaces } from './namespaces.ts';

const OBSERVER = 4;
const SLOW_BYTES_PER_SECOND = 400_000;

export interface Scene {
  readonly network: Namespaces;
  readonly sids: readonly number[];
  readonly leader: number;
  readonly follower: number;
  server(sid: number): ServerProcess;
}

/** Injects a fault and waits for its duration. The network is healed afterwards. */
export type Fault = (scene: Scene) => Promise<void>;

export interface Outcome extends Noticed {
  readonly leader: number;
  readonly follower: number;
  readonly hadElection: boolean;
}

export const blip =
  (ms: number): Fault =>
  async ({ network, sids }) => {
    network.block(sids, sids);
    await sleep(ms);
  };

export const followerStopped: Fault = ({ server, follower }) => stop(server(follower), 2500);

export const leaderStopped =
  (ms: number): Fault =>
  ({ server, leader }) =>
    stop(server(leader), ms);

/** Only the connections to the leader stall, as in a service mesh that carries just that port. */
export const quorumPortStalled: Fault = async ({ network, server, leader }) => {
  const config = readFileSync(server(leader).configFile, 'utf8');
  network.blockPort(Number(new RegExp(`^server\\.${leader}=.*?:(\\d+):`, 'm').exec(config)?.[1]));
  await sleep(2500);
};

export const followerCutOff: Fault = async ({ network, sids, follower }) => {
  network.separate([follower], sids);
  await sleep(15_000);
};

export const leaderCutOff: Fault = async ({ network, sids, leader }) => {
  network.separate([leader], sids);
  await sleep(15_000);
};

export const leaderDeaf: Fault = async ({ network, sids, leader }) => {
  network.block(sids, [leader]);
  await sleep(15_000);
};

/** The leader is cut off, and its process runs for 0.2 s after each second. */
export const leaderStarved: Fault = async ({ network, sids, leader, server }) => {
  network.separate([leader], sids);
  for (let count = 0; count < 15; count++) {
    await stop(server(leader), 1000);
    await sleep(200);
  }
};

export const observerStalled: Fault = async ({ network, sids }) => {
  network.separate([OBSERVER], sids);
  await sleep(2500);
};

export const largeWrites: Fault = async ({ server, leader }) => {
  const zk = await connect(`127.0.0.1:${server(leader).clientPort}`);
  for (let count = 0; count < 4; count++) {
    await zk.create('/large-', new Uint8Array(1_000_000), { sequential: true });
  }
  await zk.close();
};

export async function stop(server: ServerProcess, ms: number): Promise<void> {
  server.freeze(true);
  await sleep(ms);
  server.freeze(false);
}

/** Three voters with the usual timeouts. */
export function three(kind: ServerKind): EnsembleOptions {
  return { kinds: [kind, kind, kind] };
}

/** The same with an observer behind a slow link, for which syncLimit has been raised. */
export function withObserver(kind: ServerKind): EnsembleOptions {
  return { kinds: [kind, kind, kind, kind], observers: [OBSERVER], syncLimit: 30 };
}

/** Starts an ensemble with its audience. `use` gets a function that tries one fault. */
export async function withTrials(
  options: EnsembleOptions,
  use: (attempt: (fault: Fault) => Promise<Outcome>) => Promise<void>,
): Promise<void> {
  await Namespaces.run(
    () => options,
    async (ensemble, network) => {
      if (options.observers !== undefined) network.throttle(OBSERVER, SLOW_BYTES_PER_SECOND);
      await ensemble.start();
      const audience = await Audience.open(ensemble);
      await use((fault) => attempt(ensemble, network, audience, fault)).finally(() =>
        audience.end(),
      );
    },
  );
}

async function attempt(
  ensemble: TestEnsemble,
  network: Namespaces,
  audience: Audience,
  fault: Fault,
): Promise<Outcome> {
  const { servers } = ensemble;
  const server = (sid: number) => servers[sid - 1] as ServerProcess;
  const leader = servers.indexOf(await ensemble.leader()) + 1;
  const follower = leader === 1 ? 2 : 1;
  const sids = servers.map((_, index) => index + 1);
  const epoch = await epochOf(server(leader));
  const noticed = await audience.observe(async () => {
    await fault({ network, sids, leader, follower, server });
    network.heal();
  });
  return { ...noticed, leader, follower, hadElection: (await epochOf(server(follower))) !== epoch };
}

async function epochOf({ clientPort }: ServerProcess): Promise<bigint> {
  return BigInt(await waitFor('a zxid', 30_000, () => askSrvr(clientPort, 'Zxid'))) >> 32n;
}
