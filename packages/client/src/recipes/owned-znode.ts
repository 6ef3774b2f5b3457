/**
 * OwnedZnode manages an ephemeral znode for a recipe. It creates the znode exactly once, even if a
 * reply is lost. It notifies the recipe if the znode disappears. When the recipe releases the
 * znode, OwnedZnode retries the delete until the znode is gone. It avoids deleting another client's
 * znode at the same path. See ADR 37.
 */

import type { ZooKeeperClient } from '../client/client.ts';
import { isZooKeeperError, makeError } from '../client/errors.ts';
import type { MultiOp } from '../client/operations.ts';
import { isOver } from '../session/index.ts';
import { nameOf } from './paths.ts';
import { inTurn, perClient } from './per-client.ts';
import { fresh, insist } from './steady.ts';
import { ignore, whileSessionLasts } from './waiting.ts';
import { Watches } from './watches.ts';
import { type Created, createOnce, nullIfOver, type ZnodeSpec } from './znode-creation.ts';

/** The current owner of each shared name within a client. The server tracks only the session. */
const ownersOf = perClient<OwnedZnode>();

export const DELETED = 'its znode was deleted';
export const REPLACED = 'a later call on the same client has replaced it';

/** Returns the operations to apply with the delete. Called once per attempt. */
type Ops = () => Promise<readonly MultiOp[]>;
const noOps: Ops = () => Promise.resolve([]);

export class OwnedZnode {
  readonly path: string;
  readonly name: string;
  /** The zxid of the znode's creation. */
  readonly zxid: bigint;
  readonly sessionId: bigint;
  readonly #zk: ZooKeeperClient;
  readonly #isShared: boolean;
  readonly #watches: Watches;
  readonly #offState: () => void;
  readonly #listeners = new Set<() => void>();
  #loss: string | null = null;
  #deletion: Promise<boolean> | null = null;

  /** The znode may be lost by the time this resolves. */
  static async create(zk: ZooKeeperClient, spec: ZnodeSpec): Promise<OwnedZnode> {
    const { path, signal } = spec;
    if (spec.naming !== 'shared') return new OwnedZnode(zk, await createOnce(zk, spec), false);
    const create = async (): Promise<OwnedZnode> => {
      const previous = ownersOf(zk).get(path);
      if (previous !== undefined && spec.replaces !== true) {
        const details = { code: 'NODEEXISTS', op: 'create', path } as const;
        throw makeError(`Cannot create "${path}": this client already owns it`, details);
      }
      const created = await createOnce(zk, spec);
      if (previous !== undefined) previous.#lose(REPLACED);
      return new OwnedZnode(zk, created, true);
    };
    return await inTurn(zk, `znode ${path}`, create, signal);
  }

  private constructor(zk: ZooKeeperClient, { path, zxid, sessionId }: Created, isShared: boolean) {
    this.path = path;
    this.name = nameOf(path);
    this.zxid = zxid;
    this.sessionId = sessionId;
    this.#zk = zk;
    this.#isShared = isShared;
    this.#watches = new Watches(zk, ({ type }) => {
      if (type === 'NodeDeleted') this.#lose(DELETED);
      else void this.#watch();
    });
    this.#offState = zk.onState((state) => {
      if (isOver(state)) this.#lose(`the session has ${state === 'EXPIRED' ? 'expired' : 'ended'}`);
    });
    if (isShared) ownersOf(zk).set(path, this);
    if (this.sessionId === zk.sessionId && !isOver(zk.state)) void this.#watch();
    else this.#lose('the session has ended');
  }

  /** Why the znode was lost, or null while it is still owned. */
  get loss(): string | null {
    return this.#loss;
  }

  get isReleased(): boolean {
    return this.#deletion !== null;
  }

  /** Not called after `release`. Returns a function that removes the listener. */
  onLoss(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Deletes the znode, and applies `ops` in the same transaction. Only the first call has an
   * effect. True if it is known to have been applied. If no server answers for a session timeout,
   * the result is false and the deletion goes on in the background.
   * @throws NOAUTH; the error of one of `ops`, after the znode was deleted without them
   */
  async release(ops: Ops = noOps): Promise<boolean> {
    this.#listeners.clear();
    this.#deletion ??= this.#delete(ops).finally(() => this.#lose(DELETED));
    return (await whileSessionLasts(this.#zk, this.#deletion)) === true;
  }

  async #delete(ops: Ops): Promise<boolean> {
    const zk = this.#zk;
    const remove = async (): Promise<boolean> => {
      try {
        return await insist(zk, () => this.#attempt(ops));
      } catch (error) {
        if (!isZooKeeperError(error) || error.opIndex <= 0) throw error;
        await insist(zk, () => this.#attempt(noOps));
        throw error;
      }
    };
    const deletion = this.#isShared ? inTurn(zk, `znode ${this.path}`, remove) : remove();
    return (await deletion.catch(nullIfOver)) === true;
  }

  async #attempt(opsNow: Ops): Promise<boolean> {
    const { path } = this;
    const zk = this.#zk;
    const ops = opsNow === noOps || this.#loss !== null ? [] : await opsNow();
    if (this.#isShared && this.#loss === null) {
      // A delete cannot be conditional on the czxid, so check the czxid just before deleting.
      const stat = await fresh(zk, () => zk.exists(path));
      if (stat?.czxid !== this.zxid) return false;
    }
    if (this.#loss !== null) return false;
    try {
      await (ops.length === 0 ? zk.delete(path) : zk.multi([{ op: 'delete', path }, ...ops]));
      return true;
    } catch (error) {
      if (isZooKeeperError(error) && error.code === 'NONODE' && error.opIndex <= 0) return false;
      throw error;
    }
  }

  async #watch(): Promise<void> {
    const look = async (): Promise<void> => {
      if (this.#loss !== null) return;
      const found = await this.#watches.getData(this.path);
      if (found?.stat.czxid !== this.zxid) this.#lose(DELETED);
    };
    // Fatal errors are reported through the client's state. An unreadable znode cannot be watched.
    await insist(this.#zk, look).catch(ignore);
  }

  #lose(why: string): void {
    if (this.#loss !== null) return;
    this.#loss = why;
    this.#offState();
    this.#watches.close();
    const owners = ownersOf(this.#zk);
    if (owners.get(this.path) === this) owners.delete(this.path);
    for (const listener of this.#listeners) listener();
    this.#listeners.clear();
  }
}

/** Releases the znode unless `work` returns true. If both fail, throws the error from `work`. */
export async function keepIf(znode: OwnedZnode, work: () => Promise<boolean>): Promise<boolean> {
  try {
    if (await work()) return true;
  } catch (error) {
    await znode.release().catch(ignore);
    throw error;
  }
  await znode.release();
  return false;
}
