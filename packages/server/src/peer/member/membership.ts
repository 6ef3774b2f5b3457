/**
 * Holds a member's committed configuration. During a reconfiguration, this class also holds the
 * proposed configuration. Elections, new epochs and commits then need a quorum in both
 * configurations (quorum-protocol.md 15.2, invariant I19). The configurations are kept when the
 * server changes its role. `reconfiguration.ts` applies changes to ports, connections and files.
 *
 * Invariant: the proposed configuration has a higher version than the committed configuration.
 */

import { canonicalHost, type HostPort, isSameHost } from '@zabra/protocol';
import {
  type EnsembleConfig,
  type Member,
  type MemberAddress,
  electionAddresses,
  memberOf,
} from '../../zab/ensemble-config.ts';
import { formatEnsembleText } from '../../zab/ensemble-text.ts';
import { majorityOf, makeVerifier, type QuorumVerifier } from '../../zab/quorum-verifier.ts';
import { KnownAddresses } from './known-addresses.ts';

interface View {
  readonly config: EnsembleConfig;
  /** Canonical text of `config`. */
  readonly text: string;
  readonly verifier: QuorumVerifier;
}

export class Membership {
  readonly sid: number;
  /** Distinguishes messages of this ensemble from those of another. */
  readonly knownAddresses = new KnownAddresses();
  #committed: View;
  #proposed: View | null = null;
  #verifiers: readonly QuorumVerifier[];
  /** This server's line in the last configuration that listed it. */
  #own: Member | null;
  /** Whether a configuration with a version, which only a leader assigns, has listed `sid`. */
  #wasAdmitted: boolean;

  /** `proposed` is dropped unless it is the newer one. */
  constructor(sid: number, committed: EnsembleConfig, proposed: EnsembleConfig | null) {
    this.sid = sid;
    this.knownAddresses.learn(committed);
    this.#committed = viewOf(committed);
    this.#verifiers = [this.#committed.verifier];
    this.#own = memberOf(committed, sid) ?? (proposed === null ? null : memberOf(proposed, sid));
    this.#wasAdmitted = committed.version > 0;
    if (proposed !== null) this.propose(proposed);
  }

  get committed(): EnsembleConfig {
    return this.#committed.config;
  }

  get committedText(): string {
    return this.#committed.text;
  }

  /**
   * The configuration in this server's votes. Others adopt one with a higher version, so a server
   * that was never a member, such as the observer of a backup, sends no version.
   */
  get voteText(): string {
    if (this.#wasAdmitted) return this.committedText;
    return formatEnsembleText({ ...this.committed, version: 0 });
  }

  /** Null while no configuration waits for its commit. */
  get proposed(): EnsembleConfig | null {
    return this.#proposed?.config ?? null;
  }

  /** The proposed configuration while there is one, else the committed one. */
  get lastSeen(): EnsembleConfig {
    return (this.#proposed ?? this.#committed).config;
  }

  get lastSeenText(): string {
    return (this.#proposed ?? this.#committed).text;
  }

  /** The verifier of the committed configuration, then that of the proposed one, if any. */
  get verifiers(): readonly QuorumVerifier[] {
    return this.#verifiers;
  }

  /** The voters of the committed configuration, in ascending order. */
  get voters(): readonly number[] {
    return this.#committed.verifier.voters;
  }

  /** The quorum rule for these voters: the current one if they match, otherwise a majority. */
  verifierOf(voters: readonly number[]): QuorumVerifier {
    const { verifier } = this.#committed;
    return String(voters) === String(verifier.voters) ? verifier : majorityOf(voters);
  }

  /** Whether the committed configuration lists this server. */
  get isListed(): boolean {
    return memberOf(this.committed, this.sid) !== null;
  }

  get isObserver(): boolean {
    return memberOf(this.committed, this.sid)?.role === 'observer';
  }

  /** This server's line in the last configuration that listed it; null if none ever did. */
  get own(): Member | null {
    return this.#own;
  }

  get electionAddresses(): readonly HostPort[] {
    return electionAddresses(this.#own);
  }

  /**
   * The members of both configurations, each once, with its committed addresses and any proposed
   * ones, since the proposal may have been committed in the meantime (upstream
   * `QuorumCnxManager.connectOne` also tries both).
   */
  get members(): readonly Member[] {
    const proposed = this.#proposed?.config.members ?? [];
    const isNew = ({ sid }: Member): boolean => memberOf(this.committed, sid) === null;
    const known = this.committed.members.map((member) => {
      const next = proposed.find(({ sid }) => sid === member.sid);
      return next === undefined ? member : { ...member, addresses: addressesOfBoth(member, next) };
    });
    return [...known, ...proposed.filter(isNew)];
  }

  member(sid: number): Member | null {
    return this.members.find((member) => member.sid === sid) ?? null;
  }

  /** Quorum addresses of a member. */
  quorumAddresses(sid: number): readonly HostPort[] {
    const addresses = this.member(sid)?.addresses ?? [];
    return addresses.map(({ host, quorumPort }) => ({ host, port: quorumPort }));
  }

  /** True if the proposal is new. One that is not newer than the committed one is ignored. */
  propose(config: EnsembleConfig): boolean {
    const { version } = config;
    if (version <= this.committed.version || version === this.#proposed?.config.version) {
      return false;
    }
    this.knownAddresses.learn(config);
    this.#proposed = viewOf(config);
    this.#verifiers = [this.#committed.verifier, this.#proposed.verifier];
    return true;
  }

  /** Drops a proposed configuration that will never be committed. True if there was one. */
  withdraw(): boolean {
    if (this.#proposed === null) return false;
    this.#proposed = null;
    this.#verifiers = [this.#committed.verifier];
    return true;
  }

  /** True if the commit is new. A newer proposed configuration is kept. */
  commit(config: EnsembleConfig): boolean {
    if (config.version <= this.committed.version) return false;
    this.knownAddresses.learn(config);
    this.#committed = viewOf(config);
    if ((this.proposed?.version ?? 0) <= config.version) this.#proposed = null;
    const proposed = this.#proposed === null ? [] : [this.#proposed.verifier];
    this.#verifiers = [this.#committed.verifier, ...proposed];
    const own = memberOf(config, this.sid);
    this.#own = own ?? this.#own;
    this.#wasAdmitted ||= own !== null;
    return true;
  }
}

/** The same members, roles, addresses, groups and weights; the version does not matter. */
export function isSameMembership(a: EnsembleConfig, b: EnsembleConfig): boolean {
  return comparableText(a) === comparableText(b);
}

/** Without the version, and with one spelling for each host. */
function comparableText(config: EnsembleConfig): string {
  const members = config.members.map((member) => ({
    ...member,
    addresses: member.addresses.map(withCanonicalHost),
    client: member.client === null ? null : withCanonicalHost(member.client),
  }));
  return formatEnsembleText({ ...config, members, version: 0 });
}

function withCanonicalHost<T extends { readonly host: string }>(place: T): T {
  return { ...place, host: canonicalHost(place.host) };
}

function addressesOfBoth({ addresses }: Member, next: Member): readonly MemberAddress[] {
  const isNew = (a: MemberAddress): boolean => !addresses.some((b) => isSameAddress(a, b));
  return [...addresses, ...next.addresses.filter(isNew)];
}

function isSameAddress(a: MemberAddress, b: MemberAddress): boolean {
  const hasSamePorts = a.quorumPort === b.quorumPort && a.electionPort === b.electionPort;
  return hasSamePorts && isSameHost(a.host, b.host);
}

function viewOf(config: EnsembleConfig): View {
  return { config, text: formatEnsembleText(config), verifier: makeVerifier(config) };
}
