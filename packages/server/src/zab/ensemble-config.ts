/**
 * Describes the configured members of an ensemble: voters, observers and their addresses. A member
 * may have several addresses. Host names are resolved on every connection attempt, not in this
 * file. `ensemble-text.ts` implements the text format. Based on quorum-protocol.md 15.1 and
 * storage-and-config.md 12.3.
 */

import type { HostPort } from '@zabra/protocol';

export interface MemberAddress {
  /** Name or address, without the brackets of an IPv6 literal. */
  readonly host: string;
  readonly quorumPort: number;
  readonly electionPort: number;
}

export interface ClientAddress {
  readonly host: string;
  readonly port: number;
}

export interface Member {
  readonly sid: number;
  /** There is at least one address. */
  readonly addresses: readonly MemberAddress[];
  readonly role: 'participant' | 'observer';
  /** Null when the server line has no client part (a static `clientPort` is used). */
  readonly client: ClientAddress | null;
  /** The address for TLS clients, supported since Apache 3.10. */
  readonly secureClient: ClientAddress | null;
}

export interface EnsembleConfig {
  /** Sorted by sid. */
  readonly members: readonly Member[];
  /** Hierarchical quorums: group id to the sids in it; empty for majority quorums. */
  readonly groups: ReadonlyMap<number, readonly number[]>;
  /** Weights by sid, 1 by default. Used only with groups. */
  readonly weights: ReadonlyMap<number, number>;
  /** zxid of the reconfiguration, 0 for a static file. */
  readonly version: number;
}

/** A configuration that waits for its commit. */
export interface ProposedConfig extends EnsembleConfig {
  /**
   * This server may have acknowledged the configuration without logging its transaction, so only a
   * leader can withdraw it (ADR 23).
   */
  readonly isBinding?: boolean;
}

export function memberOf(config: EnsembleConfig, sid: number): Member | null {
  return config.members.find((member) => member.sid === sid) ?? null;
}

/** Returns the addresses of the member's election port. */
export function electionAddresses(member: Member | null): readonly HostPort[] {
  return (member?.addresses ?? []).map(({ host, electionPort }) => ({ host, port: electionPort }));
}
