/**
 * KeeperFace implements `client.keeper`, the operations that ClickHouse Keeper adds to the
 * ZooKeeper protocol. These operations work with Keeper, and with Zabra servers that set
 * `zabra.keeperExtensions`. Other servers reply with UNIMPLEMENTED and close the connection. A
 * program should therefore call `features()` first, to check what the server supports. `multi.ts`
 * and `multi-read.ts` handle these operations inside a multi or a multiRead.
 */

import {
  decodeKeeperFeatures,
  ErrorCode,
  KEEPER_FEATURE_FLAGS_PATH,
  type KeeperFeatureName,
} from '@zabra/protocol';
import * as requests from '../session/keeper-requests.ts';
import { GetDataRequest } from '../session/requests.ts';
import * as args from './arguments.ts';
import type {
  CallOptions,
  CreateOptions,
  Data,
  ListOptions,
  RemoveRecursiveOptions,
} from './client-options.ts';
import type { ClientSession } from './client-session.ts';
import { ephemeralFlags, NODES_MAX_DEFAULT } from './multi.ts';
import { listType, withData } from './multi-read.ts';
import type { Child } from './operations.ts';
import { publicStat, type Stat } from './public-records.ts';
import { errorOf } from './request-errors.ts';

export class KeeperFace {
  readonly #session: ClientSession;

  constructor(session: object) {
    this.#session = session as ClientSession;
  }

  /**
   * Returns the Keeper features of the connected server, or an empty set if it has no extensions.
   * The result may change after a reconnection or a leader change.
   */
  async features(callOptions: CallOptions = {}): Promise<ReadonlySet<KeeperFeatureName>> {
    const { signal } = args.checkOptions('features', null, callOptions);
    // Like the configuration, this path ignores the chroot.
    const request = new GetDataRequest(KEEPER_FEATURE_FLAGS_PATH, null, true);
    await this.#session.attempt(request, signal);
    if (request.code === ErrorCode.NONODE) return new Set();
    if (request.code !== ErrorCode.OK) throw errorOf(request, this.#session.machine.lastFailure);
    return new Set(decodeKeeperFeatures(request.reply?.data ?? new Uint8Array(0)));
  }

  /**
   * Creates the znode if it does not exist, and returns its path. The result does not show whether
   * it already existed. @throws NONODE (no parent), NOCHILDRENFOREPHEMERALS, NOAUTH, INVALIDACL
   */
  async createIfNotExists(
    path: string,
    data: Data = null,
    createOptions: Pick<CreateOptions, 'acl' | 'ephemeral' | 'signal'> = {},
  ): Promise<string> {
    const given = args.checkCall('createIfNotExists', path, createOptions);
    const { ephemeral, signal } = given;
    const acl = given.acl ?? this.#session.settings.defaultAcl;
    args.checkAcl('createIfNotExists', path, acl);
    const flags = ephemeralFlags(ephemeral);
    const bytes = args.dataBytes('createIfNotExists', path, data);
    const request = new requests.CreateIfNotExistsRequest(path, bytes, acl, flags);
    return await this.#session.run(request, signal);
  }

  /**
   * Atomically deletes the znode and its descendants. Also succeeds if the znode does not exist.
   * @throws NOTEMPTY if the subtree has more than `nodesMax` znodes or exceeds one transaction
   * @throws NOAUTH
   */
  async removeRecursive(path: string, removeOptions: RemoveRecursiveOptions = {}): Promise<void> {
    const { nodesMax = NODES_MAX_DEFAULT, signal } = args.checkCall(
      'removeRecursive',
      path,
      removeOptions,
    );
    await this.#session.run(new requests.RemoveRecursiveRequest(path, nodesMax), signal);
  }

  /**
   * Succeeds if the znode does not exist or, if `version` is given, has a different version.
   * @throws NODEEXISTS, NOAUTH
   */
  async checkNotExists(
    path: string,
    checkOptions: CallOptions & { readonly version?: number | undefined } = {},
  ): Promise<void> {
    const { version = -1, signal } = args.checkCall('checkNotExists', path, checkOptions);
    await this.#session.run(new requests.CheckNotExistsRequest(path, version), signal);
  }

  /**
   * Lists the children of one kind. A watch fires when a child of any kind is created or deleted.
   * @throws NONODE, NOAUTH (also if the session lacks permission to read a child)
   */
  async getFilteredChildren(
    path: string,
    listOptions: ListOptions = {},
  ): Promise<{ readonly children: readonly string[]; readonly stat: Stat }> {
    const { kind, signal, watch } = args.checkCall('getFilteredChildren', path, listOptions);
    const watcher = this.#session.watcherOf(watch);
    const type = listType(kind);
    const request = new requests.FilteredListRequest(path, type, watcher);
    const { children, stat } = await this.#session.run(request, signal);
    return { children, stat: publicStat(stat) };
  }

  /** Like `getFilteredChildren`, but also returns the data and the Stat of each child. */
  async getChildrenWithData(
    path: string,
    listOptions: ListOptions = {},
  ): Promise<{ readonly children: readonly Child[]; readonly stat: Stat }> {
    const { kind, signal, watch } = args.checkCall('getChildrenWithData', path, listOptions);
    const watcher = this.#session.watcherOf(watch);
    const type = listType(kind);
    const request = new requests.ListWithDataRequest(path, type, watcher);
    return withData(await this.#session.run(request, signal));
  }
}
