/**
 * Chooses the server that a learner connects to (quorum-protocol.md 13; ZooKeeper's
 * `QuorumPeer.findLearnerMaster`). A learner normally connects to the leader. If
 * `observerMasterPort` is set, an observer instead tries the followers in a random order, to spread
 * the load. If the observer loses a working connection, it tries the same follower once more,
 * unless that follower fell silent or stopped. It then tries the next follower.
 */

import { distinctHosts, type HostPort, type Prng } from '@zabra/protocol';
import type { Membership } from './membership.ts';

export interface LearnerMaster {
  readonly sid: number;
  readonly addresses: readonly HostPort[];
  /** Called when the observer is up to date with this master. */
  onServing(): void;
  /** Called when the observer gives up on it. A frozen process would still accept a connection. */
  onSilent(): void;
}

export class LearnerMasters {
  readonly #membership: Membership;
  /** 0: observers follow the leader. */
  readonly #port: number;
  readonly #prng: Prng;
  /** The configuration version for which the order was shuffled; initially -1. */
  #version = -1;
  #order: readonly number[] = [];
  #next = 0;
  /** The master that served last and is tried next; -1 for none. */
  #preferredSid = -1;

  constructor(membership: Membership, port: number, prng: Prng) {
    this.#membership = membership;
    this.#port = port;
    this.#prng = prng;
  }

  /** Returns the server to connect to as a learner of `leaderSid`. */
  next(leaderSid: number, needsLeader = false): LearnerMaster {
    const membership = this.#membership;
    if (this.#port > 0 && membership.isObserver && !needsLeader) {
      const sid = this.#nextVoter(leaderSid);
      const onServing = (): void => {
        this.#preferredSid = sid;
      };
      const onSilent = (): void => {
        this.#preferredSid = -1;
      };
      if (sid >= 0) return { sid, addresses: this.#addressesOf(sid), onServing, onSilent };
    }
    const addresses = membership.quorumAddresses(leaderSid);
    return { sid: leaderSid, addresses, onServing: () => undefined, onSilent: () => undefined };
  }

  #nextVoter(leaderSid: number): number {
    const { voters, committed } = this.#membership;
    if (committed.version !== this.#version) {
      this.#version = committed.version;
      const order = [...voters];
      this.#prng.fork().shuffle(order);
      this.#order = order;
      this.#next = 0;
    }
    const preferredSid = this.#preferredSid;
    this.#preferredSid = -1;
    if (preferredSid !== leaderSid && voters.includes(preferredSid)) return preferredSid;
    const others = this.#order.filter((sid) => sid !== leaderSid);
    return others[this.#next++ % others.length] ?? -1;
  }

  #addressesOf(sid: number): readonly HostPort[] {
    const hosts = distinctHosts(this.#membership.quorumAddresses(sid));
    return hosts.map((host) => ({ host, port: this.#port }));
  }
}
