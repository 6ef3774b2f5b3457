/**
 * Identifies simulated servers that cannot rejoin the ensemble without help. For example, the other
 * members may change their addresses while one server is down. After a restart, that server knows
 * only the old addresses, so it cannot find the ensemble.
 */

import type { Peer } from '../peer/peer.ts';
import { type EnsembleConfig, memberOf } from '../zab/ensemble-config.ts';
import type { SimServer } from './sim-server.ts';

/** `serving` has the sids in service, including those that only pause for a change of epoch. */
export function lostServers(
  servers: readonly SimServer<Peer>[],
  serving: ReadonlySet<number>,
): SimServer<Peer>[] {
  const running = servers.filter(({ isRunning }) => isRunning);
  const found = new Set(running.filter(({ sid }) => serving.has(sid)));
  // The iteration also visits the servers that it adds.
  for (const other of found) {
    for (const server of running) {
      // A serving server does not dial others.
      if (knows(server, other) || (!serving.has(other.sid) && knows(other, server)))
        found.add(server);
    }
  }
  return running.filter((server) => !found.has(server));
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
