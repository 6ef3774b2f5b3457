/**
 * Membership keeps a client registered in a group through an ephemeral znode. If the session
 * expires and the client starts a new session, the znode is created again.
 */

import type { ZooKeeperClient } from '../client/client.ts';
import type { Returnable } from '../client/disposable.ts';
import { HoldLostError, onSilence } from './hold.ts';
import { DELETED, OwnedZnode, REPLACED } from './owned-znode.ts';
import { hasCode, insist } from './steady.ts';
import { abortable, ignore, whileSessionLasts } from './waiting.ts';
import type { ZnodeSpec } from './znode-creation.ts';

/** A member of a group, or a registered service. */
export interface Membership extends Returnable {
  /** Aborted with a `HoldLostError` when the membership is lost and will not be restored. */
  readonly signal: AbortSignal;
  /**
   * Removes the member, and resolves once it is no longer visible. May be called more than once.
   */
  release(): Promise<void>;
}

export function membershipAt(zk: ZooKeeperClient, spec: ZnodeSpec): Promise<Membership> {
  const enter = async (): Promise<Membership> => {
    const member = new Member(zk, spec, await OwnedZnode.create(zk, { ...spec, replaces: true }));
    const release = (): Promise<void> => member.release();
    return { signal: member.signal, release, [Symbol.asyncDispose]: release };
  };
  return abortable(zk, spec.signal, enter, (membership) => membership.release());
}

class Member {
  readonly #zk: ZooKeeperClient;
  readonly #spec: ZnodeSpec;
  readonly #lost = new AbortController();
  readonly #released = new AbortController();
  #znode: OwnedZnode;
  #renewal: Promise<void> = Promise.resolve();
  #stopTimer = ignore;

  constructor(zk: ZooKeeperClient, spec: ZnodeSpec, znode: OwnedZnode) {
    this.#zk = zk;
    this.#spec = { ...spec, signal: this.#released.signal };
    this.#znode = znode;
    // A partitioned client is never notified that its session has expired.
    if (!zk.renews) this.#stopTimer = onSilence(zk, (why) => this.#lose(why));
    this.#follow();
  }

  get signal(): AbortSignal {
    return this.#lost.signal;
  }

  async release(): Promise<void> {
    this.#stopTimer();
    this.#released.abort();
    // A renewal in flight may still create a znode.
    const next = this.#renewal.then(() => this.#znode.release());
    await whileSessionLasts(this.#zk, Promise.all([this.#znode.release(), next]));
  }

  #follow(): void {
    const renew = (): void => {
      this.#renewal = this.#renew().catch(({ message }: Error) => this.#lose(message));
    };
    if (this.#znode.loss === null) this.#znode.onLoss(renew);
    else renew();
  }

  async #renew(): Promise<void> {
    const zk = this.#zk;
    const { loss, sessionId } = this.#znode;
    if (loss === REPLACED || !zk.renews) return this.#lose(loss);
    if (loss === DELETED) {
      // When a session expires, the deletion events arrive before the expiry is reported.
      await insist(zk, () => zk.sync());
      if (zk.sessionId === sessionId) return this.#lose(loss);
    }
    try {
      this.#znode = await insist(zk, () => OwnedZnode.create(zk, this.#spec));
    } catch (error) {
      if (!hasCode(error, 'NODEEXISTS')) throw error;
      return this.#lose('its name was taken by another member after the session expired');
    }
    if (!this.#released.signal.aborted) this.#follow();
  }

  #lose(why: string | null): void {
    this.#stopTimer();
    if (this.#released.signal.aborted) return;
    this.#lost.abort(new HoldLostError(`Lost the membership "${this.#spec.path}": ${why}`));
  }
}
