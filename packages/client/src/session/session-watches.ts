/**
 * SessionWatches manages the watches of the session state machine. It turns notifications into
 * events for watchers. When a request sets a watch, the watch does not become active until the
 * reply arrives. SessionWatches also removes watches, and restores all watches on a new connection.
 * See client-protocol.md 11 and 18.
 */

import {
  ErrorCode,
  EventType,
  type JuteReader,
  readWatcherEvent,
  ZXID_NONE,
} from '@zabra/protocol';
import { Chroot } from './chroot.ts';
import { type Request, WATCH_KIND_NONE } from './request.ts';
import type { RequestQueue } from './request-queue.ts';
import type { SessionReady } from './session-ready.ts';
import { SetWatchesRequest } from './set-watches-request.ts';
import { kindsOf, WatchKind, WatchRegistry } from './watch-registry.ts';
import { RemoveWatchesRequest } from './watch-requests.ts';
import type { Watcher } from './watcher.ts';

export class SessionWatches {
  /** Keyed by server path, including the chroot. */
  readonly registry = new WatchRegistry();
  readonly chroot: Chroot;
  readonly #ready: SessionReady;

  constructor(chroot: string, ready: SessionReady) {
    this.chroot = new Chroot(chroot);
    this.#ready = ready;
  }

  /** Returns false for a malformed notification. An event without watchers is dropped. */
  onNotification(r: JuteReader, zxid: number): boolean {
    const { type, path } = readWatcherEvent(r);
    if (r.failed) return false;
    if (type < EventType.NODE_CREATED || type > EventType.NODE_CHILDREN_CHANGED) return true;
    const watchers = this.registry.take(type, path);
    if (watchers.length > 0) this.#tell(type, path, zxid, watchers);
    return true;
  }

  /** Runs before any later frame is processed, so that no event is missed. */
  onReply(request: Request, code: number): void {
    if (request.watcher !== null) {
      const kind = request.watchKind(code);
      if (kind === WATCH_KIND_NONE) return;
      this.registry.add(kind, request.serverPath, request.watcher);
    } else if (request instanceof RemoveWatchesRequest) {
      // NOWATCHER means that the server no longer has the watch, so remove it locally too.
      if (code === ErrorCode.OK || code === ErrorCode.NOWATCHER) this.#remove(request);
    }
  }

  /** Handles a request that will never get a reply. */
  onFailure(request: Request): void {
    if (request instanceof RemoveWatchesRequest && request.local) this.#remove(request);
  }

  /**
   * Returns the code of a removal that can complete locally, or null if it needs the server. A
   * request in flight may set the same watch for another watcher, and the server keeps only one.
   */
  removeLocally(request: Request, inFlight: RequestQueue): number | null {
    if (!(request instanceof RemoveWatchesRequest)) return null;
    const { serverPath, watcherType, removed } = request;
    const coming = [...inFlight.pending()].filter((other) => sets(other, request));
    const own = coming.filter(({ watcher }) => watcher === removed);
    const isThere = own.length > 0 || this.registry.has(watcherType, serverPath, removed);
    if (!isThere) return ErrorCode.NOWATCHER;
    if (removed === null) return null;
    // The reply must not arm a watch for a removed watcher.
    for (const other of own) other.watcher = null;
    const isShared =
      this.registry.hasOthers(watcherType, serverPath, removed) || coming.length > own.length;
    if (!isShared) return null;
    this.#remove(request);
    return ErrorCode.OK;
  }

  /** Builds the requests that restore the watches and catch up on changes after `lastZxid`. */
  resubscriptions(lastZxid: number): SetWatchesRequest[] {
    return this.registry.batches().map((lists) => new SetWatchesRequest(lastZxid, lists));
  }

  clear(): void {
    this.registry.clear();
  }

  #remove(request: RemoveWatchesRequest): void {
    const { watcherType, serverPath, removed } = request;
    const toldOf = new Map<EventType, Set<Watcher>>();
    for (const [kind, watchers] of this.registry.remove(watcherType, serverPath, removed)) {
      const type = removalEvent(kind);
      toldOf.set(type, new Set([...(toldOf.get(type) ?? []), ...watchers]));
    }
    for (const [type, watchers] of toldOf) {
      this.#tell(type, serverPath, ZXID_NONE, [...watchers]);
    }
  }

  #tell(type: number, serverPath: string, zxid: number, watchers: readonly Watcher[]): void {
    const event = { type, path: this.chroot.toClient(serverPath), zxid };
    this.#ready.happenings.push({ kind: 'event', event, watchers });
  }
}

/** Whether a request sets a watch, for any watcher, that the removal would delete. */
function sets(other: Request, { serverPath, watcherType }: RemoveWatchesRequest): boolean {
  if (other.watcher === null || other.serverPath !== serverPath) return false;
  const kinds: readonly number[] = kindsOf(watcherType);
  return [ErrorCode.OK, ErrorCode.NONODE].some((code) => kinds.includes(other.watchKind(code)));
}

function removalEvent(kind: WatchKind): EventType {
  if (kind === WatchKind.CHILD) return EventType.CHILD_WATCH_REMOVED;
  if (kind === WatchKind.DATA || kind === WatchKind.EXIST) return EventType.DATA_WATCH_REMOVED;
  return EventType.PERSISTENT_WATCH_REMOVED;
}
