/**
 * ZooKeeperClient is the client's public API. Each operation returns a promise, and fails with a
 * `ZooKeeperError`. The client delivers watch events to streams or callbacks, and reconnects
 * automatically. The session logic is in `session/`, and the socket handling is in
 * `session-driver.ts`. See client-protocol.md 2, 8 to 11, 13 and 18.
 */

import {
  type Acl,
  AddWatchMode,
  type ClientInfo,
  CONFIG_PATH,
  ErrorCode,
  int64ToBigInt,
  OpCode,
  utf8Encode,
  WatcherType,
  type Stat as WireStat,
} from '@zabra/protocol';
import * as requests from '../session/index.ts';
import { fieldsOf, isFunction, orNull, rule, SECRET, TEXT } from '../session/value-rules.ts';
import * as args from './arguments.ts';
import { WATCH } from './call-rules.ts';
import type * as options from './client-options.ts';
import type { ClientSession } from './client-session.ts';
import { announceClosing } from './closing.ts';
import type { Returnable } from './disposable.ts';
import { misuse, refusal } from './errors.ts';
import { KeeperFace } from './keeper-face.ts';
import * as multi from './multi.ts';
import * as multiRead from './multi-read.ts';
import type * as operations from './operations.ts';
import { publicStat, type Stat, zxidToBigInt } from './public-records.ts';
import { errorOf } from './request-errors.ts';
import { WatchStream } from './watch-stream.ts';

export interface DataResult {
  /** Null when the znode has no data, which differs from empty data. */
  readonly data: Uint8Array | null;
  readonly stat: Stat;
}

export interface ChildrenResult {
  /** Names, in no particular order. */
  readonly children: readonly string[];
  readonly stat: Stat;
}

export interface AclResult {
  readonly acl: readonly Acl[];
  readonly stat: Stat;
}

const LISTENER = rule('a function', isFunction);

const WATCHER_TYPES = {
  children: WatcherType.CHILDREN,
  data: WatcherType.DATA,
  persistent: WatcherType.PERSISTENT,
  'persistent-recursive': WatcherType.PERSISTENT_RECURSIVE,
  any: WatcherType.ANY,
} as const;

/** Created by `connect`. Methods reject with `ZooKeeperError` unless documented otherwise. */
export class ZooKeeperClient implements Returnable {
  readonly #session: ClientSession;
  /** ClickHouse Keeper's extensions, for servers that support them. */
  readonly keeper: KeeperFace;

  /** Internal. Use `connect` or `open` to create a client. */
  constructor(session: object) {
    const isOurs = isFunction(fieldsOf<ClientSession>(session).attempt);
    if (!isOurs) throw misuse('new ZooKeeperClient', 'use connect or open to create a client');
    this.#session = session as ClientSession;
    this.keeper = new KeeperFace(session);
  }

  get state(): requests.SessionState {
    return this.#session.machine.state;
  }

  /** Whether the client starts a new session after an expiry (the `renew` option). */
  get renews(): boolean {
    return this.#session.settings.renews;
  }

  /** The session ID, or 0n before the first connection. */
  get sessionId(): bigint {
    const { hi, lo } = this.#session.machine.session;
    return int64ToBigInt(hi, lo);
  }

  /** Anyone who has this password and the session ID can take over the session. */
  get sessionPassword(): Uint8Array {
    return this.#session.machine.session.password.slice();
  }

  /** The negotiated session timeout in ms, or the requested one before the first connection. */
  get sessionTimeoutMs(): number {
    return this.#session.machine.session.timeoutMs;
  }

  /**
   * The minimum remaining lifetime of the session, in ms, or 0 if it may have expired. The session
   * cannot expire earlier as long as the connected server is in contact with its leader.
   */
  get sessionLeftMs(): number {
    const { livesUntilMs, state } = this.#session.machine;
    return requests.isOver(state) ? 0 : Math.max(0, livesUntilMs - performance.now());
  }

  /** The zxid of the newest transaction that this session has seen. */
  get lastZxid(): bigint {
    return zxidToBigInt(this.#session.machine.session.lastZxid);
  }

  /** The `host:port` of the connected server. Empty while disconnected. */
  get server(): string {
    return this.#session.server;
  }

  /** Why the last connection or connection attempt ended. Empty if none has ended yet. */
  get lastFailure(): string {
    return this.#session.machine.lastFailure;
  }

  /** Calls `listener` on each state change. Returns a function that removes the listener. */
  onState(listener: options.StateListener): () => void {
    args.check('onState', null, LISTENER(listener, 'listener'));
    return this.#session.onState(listener);
  }

  /** Resolves once a server has granted the session. Rejects if the session has ended. */
  async connected(callOptions: options.CallOptions = {}): Promise<void> {
    const { signal } = args.checkOptions('connected', null, callOptions);
    await this.#session.connected(signal);
  }

  /** Like `connected`, but fails once every server has been tried. @throws CONNECTIONLOSS */
  reached(): Promise<void> {
    return this.#session.reached();
  }

  /**
   * Authenticates with an identity, now and on every later connection. If the server rejects it,
   * the session ends, as in the Java client. @throws AUTHFAILED
   */
  async addAuth(
    scheme: string,
    auth: string | Uint8Array,
    callOptions: options.CallOptions = {},
  ): Promise<void> {
    args.check('addAuth', null, TEXT(scheme, 'scheme'));
    const secret = args.checked('addAuth', null, orNull(SECRET), auth, 'auth');
    const { signal } = args.checkOptions('addAuth', null, callOptions);
    const bytes = typeof secret === 'string' ? utf8Encode(secret) : secret;
    await this.#session.authenticate({ scheme, auth: bytes }, signal);
  }

  /**
   * Replaces the server list, given as `host:port,host:port`. The client moves to another server
   * with a probability that balances the load across all clients. No call fails because of a move.
   */
  updateServerList(servers: string): void {
    const op = 'updateServerList';
    const target = args.connectTarget(op, servers);
    const { prefix } = this.#session.machine.watches.chroot;
    if (target.chroot !== '' && target.chroot !== prefix) {
      const reason = `its chroot is "${target.chroot}", but the client's is "${prefix || '/'}"`;
      throw refusal('BADARGUMENTS', op, servers, reason);
    }
    this.#session.replaceServers(target.servers);
  }

  /** Waits for calls in flight, then closes the session and deletes its ephemerals. */
  close(): Promise<void> {
    announceClosing(this);
    return this.#session.close();
  }

  /** Disconnects without closing the session. Its ephemerals remain until it times out. */
  abandon(): void {
    this.#session.abandon();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /**
   * Creates a znode and returns its path. For a sequential znode, the path includes the sequence
   * number.
   * @throws NODEEXISTS, NONODE (no parent), NOCHILDRENFOREPHEMERALS, NOAUTH, INVALIDACL
   */
  async create(
    path: string,
    data: options.Data = null,
    createOptions: options.CreateOptions = {},
  ): Promise<string> {
    return (await this.#create(path, data, createOptions, OpCode.create)).path;
  }

  /** Like `create`, but also returns the Stat of the new znode. */
  async create2(
    path: string,
    data: options.Data = null,
    createOptions: options.CreateOptions = {},
  ): Promise<{ path: string; stat: Stat }> {
    const reply = await this.#create(path, data, createOptions, OpCode.create2);
    // Only a plain create has no Stat in its reply.
    return { path: reply.path, stat: publicStat(reply.stat as WireStat) };
  }

  /** @throws NOTEMPTY, NONODE, BADVERSION, NOAUTH */
  async delete(path: string, deleteOptions: options.VersionOptions = {}): Promise<void> {
    const { signal, version = -1 } = args.checkCall('delete', path, deleteOptions);
    const request = new requests.DeleteRequest(path, version);
    await this.#session.attempt(request, signal);
    if (request.code === ErrorCode.OK) return;
    const childCount = request.code === ErrorCode.NOTEMPTY ? await this.#childCount(path) : 0;
    throw errorOf(request, this.lastFailure, childCount);
  }

  /** Returns the Stat, or null if missing. A watch fires on creation, deletion or a data change. */
  async exists(path: string, readOptions: options.ReadOptions = {}): Promise<Stat | null> {
    const { signal, watch } = args.checkCall('exists', path, readOptions);
    const watcher = this.#session.watcherOf(watch);
    const request = new requests.ExistsRequest(path, watcher);
    await this.#session.attempt(request, signal);
    if (request.code === ErrorCode.NONODE) return null;
    if (request.code !== ErrorCode.OK) throw errorOf(request, this.lastFailure);
    return publicStat(request.reply as WireStat);
  }

  /**
   * Returns the data and the Stat. A watch fires on a data change or on deletion.
   * @throws NONODE, NOAUTH
   */
  async getData(path: string, readOptions: options.ReadOptions = {}): Promise<DataResult> {
    const given = args.checkCall('getData', path, readOptions);
    return this.#getData(path, given, false);
  }

  /** Sets the data and returns the new Stat. @throws NONODE, BADVERSION, NOAUTH */
  async setData(
    path: string,
    data: options.Data,
    setOptions: options.VersionOptions = {},
  ): Promise<Stat> {
    const { signal, version = -1 } = args.checkCall('setData', path, setOptions);
    const request = new requests.SetDataRequest(
      path,
      args.dataBytes('setData', path, data),
      version,
    );
    return publicStat(await this.#session.run(request, signal));
  }

  /**
   * Lists the children. A watch fires when a child is created or deleted, or when the znode is
   * deleted. @throws NONODE, NOAUTH
   */
  async getChildren(path: string, readOptions: options.ReadOptions = {}): Promise<ChildrenResult> {
    const { signal, watch } = args.checkCall('getChildren', path, readOptions);
    const watcher = this.#session.watcherOf(watch);
    const request = new requests.GetChildrenRequest(path, watcher);
    const { children, stat } = await this.#session.run(request, signal);
    return { children, stat: publicStat(stat) };
  }

  /** @throws NONODE, NOAUTH */
  async getACL(path: string, callOptions: options.CallOptions = {}): Promise<AclResult> {
    const { signal } = args.checkCall('getACL', path, callOptions);
    const request = new requests.GetACLRequest(path);
    const { acl, stat } = await this.#session.run(request, signal);
    return { acl, stat: publicStat(stat) };
  }

  /**
   * Sets the ACL. `version` is the ACL version. You can also pass a Stat as the options; its
   * `aversion` is then the expected version.
   * @throws NONODE, BADVERSION, INVALIDACL, NOAUTH
   */
  async setACL(
    path: string,
    acl: readonly Acl[],
    setOptions: options.VersionOptions = {},
  ): Promise<Stat> {
    const { signal, version = -1 } = args.checkCall('setACL', path, setOptions);
    const entries = args.checkGivenAcl('setACL', path, acl);
    const request = new requests.SetACLRequest(path, entries, version);
    return publicStat(await this.#session.run(request, signal));
  }

  /**
   * Applies all operations or none. The results are in the order of the operations. If one fails,
   * the error has its index in `opIndex`. An empty list sends no request.
   */
  async multi<const Ops extends readonly operations.MultiOp[]>(
    ops: Ops,
    callOptions: options.CallOptions = {},
  ): Promise<operations.MultiResults<Ops>> {
    const { signal } = args.checkOptions('multi', null, callOptions);
    const request = new requests.MultiRequest(
      multi.toWireOps(ops, this.#session.settings.defaultAcl),
    );
    const results = ops.length === 0 ? [] : await this.#session.run(request, signal);
    return multi.multiResults<Ops>(ops, results);
  }

  /**
   * Runs several reads in one round trip, against the same state. The results are in the order of
   * the reads. A failed read yields an `error` result and does not affect the others.
   */
  async multiRead<const Ops extends readonly operations.ReadOp[]>(
    ops: Ops,
    callOptions: options.CallOptions = {},
  ): Promise<operations.ReadResults<Ops>> {
    const { signal } = args.checkOptions('multiRead', null, callOptions);
    const request = new requests.MultiReadRequest(multiRead.toWireReads(ops));
    if (ops.length > 0) await this.#session.run(request, signal);
    return multiRead.readResults<Ops>(ops, request);
  }

  /**
   * Brings the connected server up to date with the leader. Later reads see every write that was
   * committed before the leader received this request.
   */
  async sync(path = '/', callOptions: options.CallOptions = {}): Promise<void> {
    const { signal } = args.checkCall('sync', path, callOptions);
    await this.#session.run(new requests.SyncRequest(path), signal);
  }

  /** Returns the identities that the server has for this connection. */
  async whoAmI(callOptions: options.CallOptions = {}): Promise<readonly ClientInfo[]> {
    const { signal } = args.checkOptions('whoAmI', null, callOptions);
    return await this.#session.run(new requests.WhoAmIRequest(), signal);
  }

  /** Internal. Sends a command of `zabra reload` or `zabra end-session`, and returns the reply. */
  async sendCommand(command: string, callOptions: options.CallOptions = {}): Promise<string> {
    args.check('sendCommand', null, TEXT(command, 'command'));
    const { signal } = args.checkOptions('sendCommand', null, callOptions);
    return await this.#session.run(new requests.CommandRequest(command), signal);
  }

  /** Lists this session's ephemerals whose paths start with `prefix`. Ignores the chroot. */
  async getEphemerals(
    prefix = '/',
    callOptions: options.CallOptions = {},
  ): Promise<readonly string[]> {
    args.check('getEphemerals', null, orNull(TEXT)(prefix, 'prefix'));
    const { signal } = args.checkOptions('getEphemerals', prefix, callOptions);
    const request = new requests.GetEphemeralsRequest(prefix ?? '/');
    return await this.#session.run(request, signal);
  }

  /** Counts the descendants of `path`, at any depth. @throws NONODE, NOAUTH */
  async getAllChildrenNumber(path: string, callOptions: options.CallOptions = {}): Promise<number> {
    const { signal } = args.checkCall('getAllChildrenNumber', path, callOptions);
    const request = new requests.GetAllChildrenNumberRequest(path);
    return await this.#session.run(request, signal);
  }

  /** Returns the ensemble's configuration. The chroot does not affect this call. */
  async getConfig(readOptions: options.ReadOptions = {}): Promise<DataResult> {
    const given = args.checkOptions('getConfig', null, readOptions);
    return this.#getData(CONFIG_PATH, given, true);
  }

  /**
   * Changes the members of the ensemble and returns the new configuration.
   * @throws RECONFIGDISABLED, NOAUTH, BADVERSION, NEWCONFIGNOQUORUM, RECONFIGINPROGRESS
   */
  async reconfig(change: options.ReconfigOptions): Promise<DataResult> {
    const given = args.checkOptions('reconfig', null, change);
    const request = new requests.ReconfigRequest(
      args.listText(given.joining),
      args.listText(given.leaving),
      args.listText(given.members),
      Number(given.version ?? -1n),
    );
    const { data, stat } = await this.#session.run(request, given.signal);
    return { data, stat: publicStat(stat) };
  }

  /**
   * Sets a persistent watch, and returns a stream of its events. Closing the stream removes the
   * watch.
   */
  async addWatch(path: string, watchOptions: options.AddWatchOptions = {}): Promise<WatchStream> {
    const { recursive = false, signal } = args.checkCall('addWatch', path, watchOptions);
    const type = recursive ? 'persistent-recursive' : 'persistent';
    const stream: WatchStream = new WatchStream(() => this.#removeStream(path, type, stream));
    try {
      await this.addWatchTo(path, stream, { recursive, signal });
      return stream;
    } catch (error) {
      // The request may already have been sent, and the caller has no stream to close.
      void stream.close();
      throw error;
    }
  }

  /** Like `addWatch`, but delivers events to an existing stream or callback. */
  async addWatchTo(
    path: string,
    watch: options.Watch,
    watchOptions: options.AddWatchOptions = {},
  ): Promise<void> {
    const { recursive = false, signal } = args.checkCall('addWatch', path, watchOptions);
    args.check('addWatch', path, WATCH(watch, 'watch'));
    const mode = recursive ? AddWatchMode.PERSISTENT_RECURSIVE : AddWatchMode.PERSISTENT;
    const watcher = this.#session.watcherOf(watch);
    await this.#session.run(new requests.AddWatchRequest(path, mode, watcher), signal);
  }

  /** @throws NOWATCHER */
  async removeWatches(
    path: string,
    removeOptions: options.RemoveWatchesOptions = {},
  ): Promise<void> {
    const {
      type = 'any',
      watch,
      local = false,
      signal,
    } = args.checkCall('removeWatches', path, removeOptions);
    const watcher = this.#session.watcherOf(watch);
    const watcherType = WATCHER_TYPES[type];
    const request = new requests.RemoveWatchesRequest(path, watcherType, watcher, local);
    await this.#session.run(request, signal);
  }

  /** Returns whether the server has a watch of the given type on `path` for this connection. */
  async checkWatches(
    path: string,
    checkOptions: options.CheckWatchesOptions = {},
  ): Promise<boolean> {
    const { type = 'any', signal } = args.checkCall('checkWatches', path, checkOptions);
    const request = new requests.CheckWatchesRequest(path, WATCHER_TYPES[type]);
    await this.#session.attempt(request, signal);
    if (request.code === ErrorCode.NOWATCHER) return false;
    if (request.code !== ErrorCode.OK) throw errorOf(request, this.lastFailure);
    return true;
  }

  async #create(
    path: string,
    data: options.Data,
    createOptions: options.CreateOptions,
    plainOp: args.CreateOp,
  ): Promise<requests.CreateReply> {
    args.checkText('create', path, 'path');
    const given = args.checkOptions('create', path, createOptions);
    args.checkNewPath('create', path, given);
    const acl = given.acl ?? this.#session.settings.defaultAcl;
    args.checkAcl('create', path, acl);
    const { op, flags, ttlMs } = args.createFlags(path, given, plainOp);
    const bytes = args.dataBytes('create', path, data);
    const request = new requests.CreateRequest(op, path, bytes, acl, flags, ttlMs);
    return await this.#session.run(request, given.signal);
  }

  async #getData(
    path: string,
    readOptions: options.ReadOptions,
    isConfig: boolean,
  ): Promise<DataResult> {
    const watcher = this.#session.watcherOf(readOptions.watch);
    const request = new requests.GetDataRequest(path, watcher, isConfig);
    const { data, stat } = await this.#session.run(request, readOptions.signal);
    return { data, stat: publicStat(stat) };
  }

  /** Only for error messages. The count may be stale, and is 0 if it cannot be read. */
  async #childCount(path: string): Promise<number> {
    const request = new requests.ExistsRequest(path);
    await this.#session.attempt(request, undefined);
    return request.reply?.numChildren ?? 0;
  }

  /** A watch that no longer exists, for example after the session ended, counts as removed. */
  async #removeStream(
    path: string,
    type: keyof typeof WATCHER_TYPES,
    stream: WatchStream,
  ): Promise<void> {
    const watcherType = WATCHER_TYPES[type];
    const request = new requests.RemoveWatchesRequest(path, watcherType, stream, true);
    await this.#session.attempt(request, undefined);
  }
}
