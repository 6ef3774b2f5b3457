/**
 * Defines ClickHouse Keeper's requests, with one class per operation that can be sent outside a
 * multi. These requests require the server setting `zabra.keeperExtensions`. A server that does not
 * support them replies with UNIMPLEMENTED and closes the connection.
 */

import {
  type Acl,
  ErrorCode,
  type JuteReader,
  type JuteWriter,
  type ListType,
  type ListWithDataResponse,
  OpCode,
  readGetChildren2Response,
  readListWithDataResponse,
  writeCreateRequest,
  writeFilteredListRequest,
  writeListWithDataRequest,
  writePathVersionRequest,
  writeRemoveRecursiveRequest,
} from '@zabra/protocol';
import type { Chroot } from './chroot.ts';
import { Request, WATCH_KIND_NONE } from './request.ts';
import { Misfit } from './request-writer.ts';
import type { ChildrenReply } from './requests.ts';
import { whole } from './value-rules.ts';
import { WatchKind } from './watch-registry.ts';
import type { Watcher } from './watcher.ts';

/** The valid range for the maximum number of znodes in a removal. */
export const NODES_MAX = whole(0, 2 ** 32 - 1);

/** The reply is the path, whether or not the znode already existed. */
export class CreateIfNotExistsRequest extends Request<string> {
  readonly data: Uint8Array | null;
  readonly acl: readonly Acl[];
  /** One of `CreateMode` that is not sequential. */
  readonly flags: number;

  constructor(path: string, data: Uint8Array | null, acl: readonly Acl[], flags: number) {
    super(OpCode.createIfNotExists, path);
    this.data = data;
    this.acl = acl;
    this.flags = flags;
  }

  writeBody(w: JuteWriter): void {
    const { serverPath: path, data, acl, flags } = this;
    writeCreateRequest(w, { path, data, acl, flags });
  }

  override readBody(r: JuteReader, chroot: Chroot): string {
    return chroot.toClient(r.string() ?? '');
  }
}

export class CheckNotExistsRequest extends Request<null> {
  /** The version that must not exist, or -1 for any. */
  readonly version: number;

  constructor(path: string, version: number) {
    super(OpCode.checkNotExists, path);
    this.version = version;
  }

  writeBody(w: JuteWriter): void {
    writePathVersionRequest(w, { path: this.serverPath, version: this.version });
  }
}

export class RemoveRecursiveRequest extends Request<null> {
  /** 0 to 2^32 - 1. */
  readonly nodesMax: number;

  constructor(path: string, nodesMax: number) {
    super(OpCode.removeRecursive, path);
    this.nodesMax = nodesMax;
  }

  override resolvePath(chroot: Chroot): string {
    return chroot.toServerDeleted(this.path);
  }

  writeBody(w: JuteWriter): void {
    if (NODES_MAX(this.nodesMax, '') !== '') throw new Misfit(this.nodesMax, NODES_MAX);
    writeRemoveRecursiveRequest(w, { path: this.serverPath, nodesMax: this.nodesMax });
  }
}

/** Lists children. Its watch behaves like that of getChildren. */
abstract class ListRequest<Reply> extends Request<Reply> {
  readonly listType: ListType;

  constructor(op: OpCode, path: string, listType: ListType, watcher: Watcher | null) {
    super(op, path, watcher);
    this.listType = listType;
  }

  override watchKind(code: number): WatchKind | typeof WATCH_KIND_NONE {
    return code === ErrorCode.OK ? WatchKind.CHILD : WATCH_KIND_NONE;
  }
}

export class FilteredListRequest extends ListRequest<ChildrenReply> {
  constructor(path: string, listType: ListType, watcher: Watcher | null = null) {
    super(OpCode.filteredList, path, listType, watcher);
  }

  writeBody(w: JuteWriter): void {
    const { serverPath: path, watcher, listType } = this;
    writeFilteredListRequest(w, { path, watch: watcher !== null, listType });
  }

  override readBody(r: JuteReader): ChildrenReply {
    return readGetChildren2Response(r);
  }
}

/** Also returns the Stat and the data of each listed child. */
export class ListWithDataRequest extends ListRequest<ListWithDataResponse> {
  constructor(path: string, listType: ListType, watcher: Watcher | null = null) {
    super(OpCode.filteredListWithStatsAndData, path, listType, watcher);
  }

  writeBody(w: JuteWriter): void {
    const { serverPath: path, watcher, listType } = this;
    const watch = watcher !== null;
    writeListWithDataRequest(w, { path, watch, listType, withStat: true, withData: true });
  }

  override readBody(r: JuteReader): ListWithDataResponse {
    const reply = readListWithDataResponse(r);
    const { children, stats, data } = reply;
    if (stats.length !== children.length || data.length !== children.length) r.failed = true;
    return reply;
  }
}
