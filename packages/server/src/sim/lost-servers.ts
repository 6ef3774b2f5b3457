/**
 * Identifies simulated servers that cannot rejoin the ensemble without help. For example, the other
 * members may change their addresses while one server is down. After a restart, that server knows
 * only the old addresses, so it cannot find the ensemble.
 */

import type { Peer } from '../peer/peer.ts';
import { type EnsembleConfig, memberOf } from '../zab/ensemble-config.ts';
import type { SimServer } from './sim-server.ts';

export function lostServers(servers: readonly SimServer<Peer>[]): SimServer<Peer>[] {
  const running = servers.filter(({ isRunning }) => isRunning);
  const found = new Set(running.filter((server) => isServing(server)));
  // The iteration also visits the servers that it adds.
  for (const other of found) {
    for (const server of running) {
      // A serving server does not dial others.
      if (knows(server, other) || (!isServing(other) && knows(other, server))) found.add(server);
    }
  }
  return running.filter((server) => !found.has(server));
}

function isServing({ machine }: SimServer<Peer>): boolean {
  return machine?.status().serving === true;
}

/** True if `server` would dial `other` at the address where it listens. */
function knows(server: SimServer<Peer>, other: SimServer<Peer>): boolean {
  const { committed, proposed } = server.configs;
  const port = electionPortOf(other.configs.committed, other.sid);
  // The address of a non-member cannot be known.
  if (port < 0) return false;
  return [committed, proposed].some((config) => electionPortOf(config, other.sid) === port);
}

function electionPortOf(config: EnsembleConfig | null, sid: number): number {
  return (config === null ? null : memberOf(config, sid))?.addresses[0]?.electionPort ?? -1;
}
