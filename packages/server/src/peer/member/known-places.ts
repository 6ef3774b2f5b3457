/**
 * KnownPlaces: records every election address that this process has known for each member. During
 * an election, anyone who connects to the election port can announce a configuration. A server of
 * another ensemble that connects to a reused address could thus pull this server into that
 * ensemble. Most ensembles number their servers from 1, so a sid alone does not identify a member
 * of this ensemble, but a sid together with its address does.
 *
 * Addresses are kept when a configuration is replaced, because the replacement may be an older
 * configuration announced by a member that missed later changes.
 */

import { type HostPort, isEveryHost, isSameHost, isSamePlace } from '@zabra/protocol';
import { type EnsembleConfig, electionAddresses } from '../../zab/ensemble-config.ts';

export class KnownPlaces {
  /** Election addresses by sid. */
  readonly #bySid = new Map<number, HostPort[]>();

  learn({ members }: EnsembleConfig): void {
    for (const member of members) {
      const known = this.#bySid.get(member.sid) ?? [];
      const isNew = (place: HostPort): boolean => !known.some((one) => isSamePlace(one, place));
      this.#bySid.set(member.sid, [...known, ...electionAddresses(member).filter(isNew)]);
    }
  }

  /** Whether a server with this sid and these addresses is known. */
  has(sid: number, places: readonly HostPort[]): boolean {
    const known = this.#bySid.get(sid) ?? [];
    return places.some((place) => known.some((one) => isAlike(one, place)));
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
