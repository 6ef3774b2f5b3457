/**
 * Chooses the leader after a reconfiguration, without an election (quorum-protocol.md 15.5). The
 * current leader stays if it is still a voter with the same quorum addresses. If it cannot stay,
 * the successor is chosen from the voters of the new configuration. The voter that has acknowledged
 * the most proposals wins, so that as few proposals as possible are lost.
 */

import { placeKey } from '@zabra/protocol';
import { type EnsembleConfig, memberOf } from '../ensemble-config.ts';
import { makeVerifier } from '../quorum-verifier.ts';

export interface Acknowledgements {
  /** Highest zxid that the voter has acknowledged in this term; -1 for none. */
  ackedBy(sid: number): number;
  /** Whether the voter is following, and so will learn that it was chosen. */
  follows(sid: number): boolean;
}

/** `zxid` is the reconfiguration's. A voter that has not acknowledged it does not know about it. */
export function designateLeader(
  sid: number,
  from: EnsembleConfig,
  to: EnsembleConfig,
  zxid: number,
  acks: Acknowledgements,
): number {
  const verifier = makeVerifier(to);
  if (verifier.isVoter(sid) && hasSameQuorumAddresses(sid, from, to)) return sid;
  let best = -1;
  for (const voter of verifier.voters) {
    if (voter === sid || verifier.weightOf(voter) === 0 || acks.ackedBy(voter) < zxid) continue;
    if (best < 0 || isBetter(voter, best, acks)) best = voter;
  }
  // If no other voter can lead, the leader continues at its new address.
  return best < 0 ? sid : best;
}

export function hasSameQuorumAddresses(
  sid: number,
  from: EnsembleConfig,
  to: EnsembleConfig,
): boolean {
  return quorumAddresses(from, sid) === quorumAddresses(to, sid);
}

function quorumAddresses(config: EnsembleConfig, sid: number): string {
  const addresses = memberOf(config, sid)?.addresses ?? [];
  return addresses
    .map(({ host, quorumPort }) => placeKey({ host, port: quorumPort }))
    .sort()
    .join();
}

/** Prefers a connected voter, then the most up-to-date one, then the larger sid. */
function isBetter(a: number, b: number, acks: Acknowledgements): boolean {
  if (acks.follows(a) !== acks.follows(b)) return acks.follows(a);
  if (acks.ackedBy(a) !== acks.ackedBy(b)) return acks.ackedBy(a) > acks.ackedBy(b);
  return a > b;
}
