/**
 * ZooKeeperClient: the client as programs use it. Each operation is a promise of its result or of
 * a `ZooKeeperError`; watches are streams or callbacks; the session outlives lost connections by
 * itself. What a session does stands in `session/`, what sockets do in the driver; here is the
 * face. From client-protocol.md 2, 8 to 11, 13 and 18.
 */

import {
  type Acl,
  AddWatchMode,
  type ClientInfo,
  CONFIG_PATH,
  ErrorCode,
  int64ToBigInt,
  OpCode,
  type Stat as WireStat,
  utf8Encode,
  WatcherType,
} from '@zabra/protocol';
import * as requests from '../session/index.ts';
import { fieldsOf, isFunction, orNull, rule, SECRET, TEXT } from '../session/value-rules.ts';
import * as args from './arguments.ts';
import { WATCH } from './call-rules.ts';
import { errorOf } from './request-errors.ts';
import type * as options from './client-options.ts';
import type { ClientSession } from './client-session.ts';
import type { Returnable } from './disposable.ts';
import { misuse, refusal } from './errors.ts';
import { KeeperFace } from './keeper-face.ts';
import * as multi from './multi.ts';
import * as multiRead from './multi-read.ts';
import type * as operations from './operations.ts';
import { publicStat, type Stat, zxidToBigInt } from './public-records.ts';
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

/** Made by `connect`. Methods reject with `ZooKeeperError` unless they say otherwise. */
export class ZooKeeperClient implements Returnable {
  readonly #session: ClientSession;
  /** What ClickHouse Keeper has beyond ZooKeeper, on servers that speak it. */
  readonly keeper: KeeperFace;

  /** For `connect` and `open` alone, which make the session. */
  constructor(session: object) {
    const isOurs = isFunction(fieldsOf<ClientSession>(session).attempt);
    if (!isOurs) throw misuse('new ZooKeeperClient', 'use connect or open to create a client');
    this.#session = session as ClientSession;
    this.keeper = new KeeperFace(session);
  }

  get state(): requests.SessionState {
    return this.#session.machine.state;
  }

  /** Whether the client goes on with a new session after an expiry: the option `renew`. */
  get renews(): boolean {
    return this.#session.settings.renews;
  }

  /** 0n until the first connection. */
  get sessionId(): bigint {
    const { hi, lo } = this.#session.machine.session;
    return int64ToBigInt(hi, lo);
  }

  /** Whoever has this and the id can take the session over. */
  get sessionPassword(): Uint8Array {
    return this.#session.machine.session.password.slice();
  }

  /** What the server granted, or what is asked for until it has, ms. */
  get sessionTimeoutMs(): number {
    return this.#session.machine.session.timeoutMs;
  }

  /**
   * How long from now the session lives at the least, ms; 0 when it may be over. No server ends it
   * earlier, as long as the one that this client is on hears its leader.
   */
  get sessionLeftMs(): number {
    const { livesUntilMs, state } = this.#session.machine;
    return requests.isOver(state) ? 0 : Math.max(0, livesUntilMs - performance.now());
  }

  /** The newest transaction that this session has seen. */
  get lastZxid(): bigint {
    return zxidToBigInt(this.#session.machine.session.lastZxid);
  }

  /** The `host:port` that the session is on; empty while it is on none. */
  get server(): string {
    return this.#session.server;
  }

  /** Why the last connection or attempt ended; empty while none has. */
  get lastFailure(): string {
    return this.#session.machine.lastFailure;
  }

  /** Calls `listener` at each change of state; the result takes it off again. */
  onState(listener: options.StateListener): () => void {
    args.check('onState', null, LISTENER(listener, 'listener'));
    return this.#session.onState(listener);
  }

  /** Resolves once a server has granted the session; rejects when there can be none any more. */
  async connected(callOptions: options.CallOptions = {}): Promise<void> {
    const { signal } = args.checkOptions('connected', null, callOptions);
    await this.#session.connected(signal);
  }

  /** As `connected`, but gives up once every server was tried in vain. @throws CONNECTIONLOSS */
  reached(): Promise<void> {
    return this.#session.reached();
  }

  /**
   * Claims an identity now and on every later connection. A refusal ends the session, as it does
   * with ZooKeeper's own client. @throws AUTHFAILED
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
   * Takes another list of servers, `host:port,host:port`. This client stays where it is or moves,
   * by chance, so that of many clients each server gets its share; no call is lost to that.
   */
  updateServerList(servers: string): void {
    const op = 'updateServerList';
    const target = args.connectTarget(op, servers);
    const { prefix } = this.#session.machine.watches.chroot;
    if (target.chroot !== '' && target.chroot !== prefix) {
      const reason = `its chroot is "${target.chroot}", that of the client is "${prefix || '/'}"`;
      throw refusal('BADARGUMENTS', op, servers, reason);
    }
    this.#session.replaceServers(target.servers);
  }

  /** Ends the session and deletes its ephemerals; what is under way is answered first. */
  close(): Promise<void> {
    return this.#session.close();
  }

  /** Hangs up and leaves the session, with its ephemerals, to its timeout. */
  abandon(): void {
    this.#session.abandon();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /**
   * Creates a znode and returns its path, which differs from the one given when it is sequential.
   * @throws NODEEXISTS, NONODE (no parent), NOCHILDRENFOREPHEMERALS, NOAUTH, INVALIDACL
   */
  async create(
    path: string,
    data: options.Data = null,
    createOptions: options.CreateOptions = {},
  ): Promise<string> {
    return (await this.#create(path, data, createOptions, OpCode.create)).path;
  }

  /** As `create`, with the Stat of the new znode. */
  async create2(
    path: string,
    data: options.Data = null,
    createOptions: options.CreateOptions = {},
  ): Promise<{ path: string; stat: Stat }> {
    const reply = await this.#create(path, data, createOptions, OpCode.create2);
    // Plain create alone, which this is not, has no Stat in its reply.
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

  /** Null when there is none; a watch is told of the creation, the deletion or new data. */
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
   * A watch is told of new data or of the deletion.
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

  /** A watch is told of children that come or go, or of the deletion. @throws NONODE, NOAUTH */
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
   * `version` is that of the ACL; of a Stat given as options, `aversion` is used.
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
   * All of them or none; results stand in the order of the operations. The error of one that
   * failed carries its place in `opIndex`. For no operations no server is asked.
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
   * Several reads in one trip, of one moment; results stand in the order of the reads. A read that
   * fails does not fail the others: its result is an `error`.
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

  /** After it, this session sees at least what was committed when the leader got it. */
  async sync(path = '/', callOptions: options.CallOptions = {}): Promise<void> {
    const { signal } = args.checkCall('sync', path, callOptions);
    await this.#session.run(new requests.SyncRequest(path), signal);
  }

  /** The identities that the server knows this connection by. */
  async whoAmI(callOptions: options.CallOptions = {}): Promise<readonly ClientInfo[]> {
    const { signal } = args.checkOptions('whoAmI', null, callOptions);
    return await this.#session.run(new requests.WhoAmIRequest(), signal);
  }

  /** This session's ephemerals whose paths start with `prefix`; neither knows the chroot. */
  async getEphemerals(
    prefix = '/',
    callOptions: options.CallOptions = {},
  ): Promise<readonly string[]> {
    args.check('getEphemerals', null, orNull(TEXT)(prefix, 'prefix'));
    const { signal } = args.checkOptions('getEphemerals', prefix, callOptions);
    const request = new requests.GetEphemeralsRequest(prefix ?? '/');
    return await this.#session.run(request, signal);
  }

  /** How many znodes there are below `path`, at any depth. @throws NONODE, NOAUTH */
  async getAllChildrenNumber(path: string, callOptions: options.CallOptions = {}): Promise<number> {
    const { signal } = args.checkCall('getAllChildrenNumber', path, callOptions);
    const request = new requests.GetAllChildrenNumberRequest(path);
    return await this.#session.run(request, signal);
  }

  /** The ensemble's configuration, the same under every chroot. */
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

  /** A stream of every change from now on; closing it takes the watch off. */
  async addWatch(path: string, watchOptions: options.AddWatchOptions = {}): Promise<WatchStream> {
    const { recursive = false, signal } = args.checkCall('addWatch', path, watchOptions);
    const type = recursive ? 'persistent-recursive' : 'persistent';
    const stream: WatchStream = new WatchStream(() => this.#removeStream(path, type, stream));
    try {
      await this.addWatchTo(path, stream, { recursive, signal });
      return stream;
    } catch (error) {
      // The server may have been asked already, and nobody else can take the watch off.
      void stream.close();
      throw error;
    }
  }

  /** As `addWatch`, for a stream or callback that is there already. */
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

  /** Whether the server holds such a watch of this connection. */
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

  /** For a message alone: 0 when it cannot be had, and it may have changed since. */
  async #childCount(path: string): Promise<number> {
    const request = new requests.ExistsRequest(path);
    await this.#session.attempt(request, undefined);
    return request.reply?.numChildren ?? 0;
  }

  /** A watch that is gone already, with the session or otherwise, is as good as removed. */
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
