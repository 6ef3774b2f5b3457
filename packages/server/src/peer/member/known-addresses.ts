/**
 * Detects a server from another ensemble that connects to this server's election port by mistake.
 * Votes carry the sender's configuration, which the receiver may adopt, so a vote from such a
 * server could move this server into the wrong ensemble.
 *
 * Server IDs cannot tell ensembles apart, because most ensembles number their servers from 1. This
 * file therefore records the election addresses of each member, and compares addresses instead.
 *
 * Addresses from earlier configurations are kept. A member that missed a reconfiguration still uses
 * and announces its old addresses.
 */

import { type HostPort, isEveryHost, isSameHost, isSamePlace } from '@zabra/protocol';
import { type EnsembleConfig, electionAddresses } from '../../zab/ensemble-config.ts';

export class KnownAddresses {
  /** Election addresses by sid. */
  readonly #bySid = new Map<number, HostPort[]>();

  learn({ members }: EnsembleConfig): void {
    for (const member of members) {
      const known = this.#bySid.get(member.sid) ?? [];
      const isNew = (address: HostPort): boolean => !known.some((one) => isSamePlace(one, address));
      this.#bySid.set(member.sid, [...known, ...electionAddresses(member).filter(isNew)]);
    }
  }

  /** Whether a server with this sid and these addresses is known. */
  has(sid: number, addresses: readonly HostPort[]): boolean {
    const known = this.#bySid.get(sid) ?? [];
    return addresses.some((address) => known.some((one) => isAlike(one, address)));
  }

  /** Whether `config` has a known member, which may be this server. */
  hasMemberOf({ members }: EnsembleConfig): boolean {
    return members.some((member) => this.has(member.sid, electionAddresses(member)));
  }
}

/** For a member that listens on all interfaces, only the port is known. */
function isAlike(a: HostPort, b: HostPort): boolean {
  if (a.port !== b.port) return false;
  return isSameHost(a.host, b.host) || isEveryHost(a.host) || isEveryHost(b.host);
}
