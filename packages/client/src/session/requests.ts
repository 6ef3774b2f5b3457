/**
 * Defines a request class for each basic ZooKeeper operation. Each class encodes its request
 * (client-protocol.md 3) and decodes the reply, but does not validate its fields. The requests for
 * watches and for multi are in separate files.
 */

import {
  COMMAND_OPCODE,
  type Acl,
  type ClientInfo,
  ErrorCode,
  type JuteReader,
  type JuteWriter,
  OpCode,
  readAclVector,
  readStat,
  readStringVector,
  readWhoAmIResponse,
  type Stat,
  writeAclVector,
} from '@zabra/protocol';
import type { Chroot } from './chroot.ts';
import { Request, WATCH_KIND_NONE } from './request.ts';
import { WatchKind } from './watch-registry.ts';
import type { Watcher } from './watcher.ts';

export interface CreateReply {
  readonly path: string;
  /** Null for plain create, whose reply has none. */
  readonly stat: Stat | null;
}

/** create, create2, createContainer and createTTL. */
export class CreateRequest extends Request<CreateReply> {
  readonly data: Uint8Array | null;
  readonly acl: readonly Acl[];
  /** One of `CreateMode`. */
  readonly flags: number;
  /** Written only for createTTL. */
  readonly ttlMs: number;

  constructor(
    op: OpCode,
    path: string,
    data: Uint8Array | null,
    acl: readonly Acl[],
    flags: number,
    ttlMs = -1,
  ) {
    super(op, path);
    this.data = data;
    this.acl = acl;
    this.flags = flags;
    this.ttlMs = ttlMs;
  }

  override resolvePath(chroot: Chroot): string {
    return chroot.toServerCreated(this.path, this.flags);
  }

  writeBody(w: JuteWriter): void {
    w.string(this.serverPath);
    w.bytes(this.data);
    writeAclVector(w, this.acl);
    w.int(this.flags);
    if (this.op === OpCode.createTTL) w.number(this.ttlMs);
  }

  override readBody(r: JuteReader, chroot: Chroot): CreateReply {
    const path = chroot.toClient(r.string() ?? '');
    return { path, stat: this.op === OpCode.create ? null : readStat(r) };
  }
}

export class DeleteRequest extends Request<null> {
  /** Expected version, -1 for any. */
  readonly version: number;

  constructor(path: string, version: number) {
    super(OpCode.delete, path);
    this.version = version;
  }

  override resolvePath(chroot: Chroot): string {
    return chroot.toServerDeleted(this.path);
  }

  writeBody(w: JuteWriter): void {
    w.string(this.serverPath);
    w.int(this.version);
  }
}

/** A request that has only a path. */
abstract class PathRequest<Reply> extends Request<Reply> {
  writeBody(w: JuteWriter): void {
    w.string(this.serverPath);
  }
}

/** A request that has a path and a watch flag. */
abstract class WatchableRequest<Reply> extends Request<Reply> {
  writeBody(w: JuteWriter): void {
    w.string(this.serverPath);
    w.bool(this.watcher !== null);
  }
}

/** NONODE is a normal result of `exists`, and also sets the watch. */
export class ExistsRequest extends WatchableRequest<Stat> {
  constructor(path: string, watcher: Watcher | null = null) {
    super(OpCode.exists, path, watcher);
  }

  override readBody(r: JuteReader): Stat {
    return readStat(r);
  }

  override watchKind(code: number): WatchKind | typeof WATCH_KIND_NONE {
    if (code === ErrorCode.OK) return WatchKind.DATA;
    return code === ErrorCode.NONODE ? WatchKind.EXIST : WATCH_KIND_NONE;
  }
}

export interface DataReply {
  readonly data: Uint8Array | null;
  readonly stat: Stat;
}

export class GetDataRequest extends WatchableRequest<DataReply> {
  /** The configuration is one per ensemble, so its path is the same under every chroot. */
  readonly isConfig: boolean;

  constructor(path: string, watcher: Watcher | null = null, isConfig = false) {
    super(OpCode.getData, path, watcher);
    this.isConfig = isConfig;
  }

  override resolvePath(chroot: Chroot): string {
    return this.isConfig ? this.path : chroot.toServer(this.path);
  }

  override readBody(r: JuteReader): DataReply {
    return { data: r.bytes(), stat: readStat(r) };
  }

  override watchKind(code: number): WatchKind | typeof WATCH_KIND_NONE {
    return code === ErrorCode.OK ? WatchKind.DATA : WATCH_KIND_NONE;
  }
}

export class SetDataRequest extends Request<Stat> {
  readonly data: Uint8Array | null;
  readonly version: number;

  constructor(path: string, data: Uint8Array | null, version: number) {
    super(OpCode.setData, path);
    this.data = data;
    this.version = version;
  }

  writeBody(w: JuteWriter): void {
    w.string(this.serverPath);
    w.bytes(this.data);
    w.int(this.version);
  }

  override readBody(r: JuteReader): Stat {
    return readStat(r);
  }
}

export interface AclReply {
  readonly acl: readonly Acl[];
  readonly stat: Stat;
}

export class GetACLRequest extends PathRequest<AclReply> {
  constructor(path: string) {
    super(OpCode.getACL, path);
  }

  override readBody(r: JuteReader): AclReply {
    return { acl: readAclVector(r) ?? [], stat: readStat(r) };
  }
}

export class SetACLRequest extends Request<Stat> {
  readonly acl: readonly Acl[];
  /** Expected aversion, -1 for any. */
  readonly aversion: number;

  constructor(path: string, acl: readonly Acl[], aversion: number) {
    super(OpCode.setACL, path);
    this.acl = acl;
    this.aversion = aversion;
  }

  writeBody(w: JuteWriter): void {
    w.string(this.serverPath);
    writeAclVector(w, this.acl);
    w.int(this.aversion);
  }

  override readBody(r: JuteReader): Stat {
    return readStat(r);
  }
}

export interface ChildrenReply {
  /** Names, in no particular order. */
  readonly children: readonly string[];
  readonly stat: Stat;
}

/** getChildren2: returns the children and the Stat atomically. */
export class GetChildrenRequest extends WatchableRequest<ChildrenReply> {
  constructor(path: string, watcher: Watcher | null = null) {
    super(OpCode.getChildren2, path, watcher);
  }

  override readBody(r: JuteReader): ChildrenReply {
    return { children: readStringVector(r) ?? [], stat: readStat(r) };
  }

  override watchKind(code: number): WatchKind | typeof WATCH_KIND_NONE {
    return code === ErrorCode.OK ? WatchKind.CHILD : WATCH_KIND_NONE;
  }
}

export class SyncRequest extends PathRequest<string> {
  constructor(path: string) {
    super(OpCode.sync, path);
  }

  override readBody(r: JuteReader, chroot: Chroot): string {
    return chroot.toClient(r.string() ?? '');
  }
}

/** Returns server paths. As in Java, this operation ignores the chroot. */
export class GetEphemeralsRequest extends PathRequest<readonly string[]> {
  /** `path` is a string prefix, not a parent znode. */
  constructor(path: string) {
    super(OpCode.getEphemerals, path);
  }

  override resolvePath(): string {
    return this.path;
  }

  override readBody(r: JuteReader): readonly string[] {
    return readStringVector(r) ?? [];
  }
}

export class GetAllChildrenNumberRequest extends PathRequest<number> {
  constructor(path: string) {
    super(OpCode.getAllChildrenNumber, path);
  }

  override readBody(r: JuteReader): number {
    return r.int();
  }
}

export class WhoAmIRequest extends Request<readonly ClientInfo[]> {
  constructor() {
    super(OpCode.whoAmI, '');
  }

  writeBody(): void {}

  override readBody(r: JuteReader): readonly ClientInfo[] {
    return readWhoAmIResponse(r).clientInfo;
  }
}

/** A command of Zabra's own tools. Other servers reply with UNIMPLEMENTED and disconnect. */
export class CommandRequest extends Request<string> {
  readonly #command: string;

  constructor(command: string) {
    super(COMMAND_OPCODE as OpCode, '');
    this.#command = command;
  }

  writeBody(w: JuteWriter): void {
    w.string(this.#command);
  }

  override readBody(r: JuteReader): string {
    return r.string() ?? '';
  }
}

/** Returns the committed configuration, which is the same under every chroot. */
export class ReconfigRequest extends Request<DataReply> {
  /** Each list is null if unused. A non-null `members` replaces the whole membership. */
  readonly joining: string | null;
  readonly leaving: string | null;
  readonly members: string | null;
  /** The expected configuration version, or -1 for any. */
  readonly version: number;

  constructor(
    joining: string | null,
    leaving: string | null,
    members: string | null,
    version: number,
  ) {
    super(OpCode.reconfig, '');
    this.joining = joining;
    this.leaving = leaving;
    this.members = members;
    this.version = version;
  }

  writeBody(w: JuteWriter): void {
    w.string(this.joining);
    w.string(this.leaving);
    w.string(this.members);
    w.number(this.version);
  }

  override readBody(r: JuteReader): DataReply {
    return { data: r.bytes(), stat: readStat(r) };
  }
}

export class CloseSessionRequest extends Request<null> {
  constructor() {
    super(OpCode.closeSession, '', null, true);
  }

  writeBody(): void {}
}
