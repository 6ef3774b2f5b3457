/**
 * Sends watch events to client connections when the tree changes. An event is sent only if the
 * client has READ permission on the znode. A one-time watch is removed even if no event is sent
 * (client-protocol.md 11.3 and 11.4).
 *
 * A change with few watchers is delivered immediately. A change with many watchers is queued in
 * `WatchBacklog`. Until that queue is empty, all later changes are queued too.
 */

import { type Acl, assert, EventType, type Id, parentPath } from '@zabra/protocol';
import type { DataTree } from '../../tree/data-tree.ts';
import type { WatchTable } from '../../tree/watch-table.ts';
import type { BulkWork } from '../base/bulk-work.ts';
import type { ChangeLog } from './change-log.ts';
import { EventFilter } from './event-filter.ts';
import type { StateOptions } from '../base/state-options.ts';
import {
  ENTRY_WORK,
  FATAL_WORK,
  LIGHT_READ_BYTES,
  TURN_EVENTS,
  WAIT_PART,
} from '../base/tuning.ts';
import { WatchBacklog } from './watch-backlog.ts';
import type { Watcher } from '../base/watcher.ts';

/** The work of an event, and of checking an ACL entry, which may parse an IP address. */
const EVENT_WORK = 2 * ENTRY_WORK;
/** The change log may take this part of the output account. */
const CHANGE_LOG_PART = 1 / 4;
/** The work of looking at a watch or a change that yields no event. */
const LOOKUP_WORK = ENTRY_WORK / 4;

/** The state that determines which paths are watched and who may read them. */
export interface WatchedState {
  readonly options: Pick<StateOptions, 'eventsAtOnceMax'>;
  readonly watches: WatchTable;
  readonly tree: DataTree;
  readonly bulk: BulkWork;
  /** The cap of the output account, which includes the backlog. */
  readonly replyRoomBytes?: number;
  aclOf(ref: number): readonly Acl[] | null;
  permitsRead(acl: readonly Acl[], identities: readonly Id[]): boolean;
}

export class WatchEvents {
  readonly #database: WatchedState;
  readonly #watchers = new Map<number, Watcher>();
  readonly #backlog: WatchBacklog;
  readonly #eventsAtOnceMax: number;
  /** What is left of `#eventsAtOnceMax` in this turn. */
  #eventsLeft: number;
  readonly #filter: EventFilter;
  /** The work of finding and delivering events in this turn. */
  #turnWork = 0;
  #unreportedWork = 0;
  #lastWatcherId = -1;
  /** `#turnWork` when the delivery to that watcher began. */
  #watcherSinceWork = 0;
  /** Created once, so that a trigger allocates no closure. The fields below are its arguments. */
  readonly #visit: (watcherId: number) => void;
  #type = 0;
  #path = '';
  #zxid = 0;
  /** The ACL for the READ check; null denies everyone. */
  #acl: readonly Acl[] | null = null;
  /** The znode whose ACL is loaded on demand; empty if `#acl` is already set. */
  #aclPath = '';

  /** Null unless a connection is moving to this server. */
  changeLog: ChangeLog | null = null;
  /** Called with the event type for each watch that fires. */
  onFired: (type: number) => void = () => undefined;

  constructor(database: WatchedState) {
    this.#database = database;
    this.#backlog = new WatchBacklog(database.watches, (watcherId, { type, path, zxid, acl }) => {
      this.#deliver(watcherId, type, path, zxid, acl);
    });
    this.#backlog.onLookups = (count) => this.#charge(count * LOOKUP_WORK);
    this.#filter = new EventFilter((acl, identities) => {
      // The first entry and identity are included in EVENT_WORK.
      this.#charge(
        Math.max(0, acl.length - 1) * 2 * EVENT_WORK + (identities.length - 1) * LOOKUP_WORK,
      );
      return database.permitsRead(acl, identities);
    });
    this.#eventsAtOnceMax = database.options.eventsAtOnceMax ?? TURN_EVENTS;
    this.#eventsLeft = this.#eventsAtOnceMax;
    this.#visit = (watcherId) => this.#onVisit(watcherId);
  }

  add(watcher: Watcher): void {
    const { watcherId } = watcher;
    assert(!this.#watchers.has(watcherId), `Cannot add watcher ${watcherId}: it already exists`);
    this.#watchers.set(watcherId, watcher);
    this.#backlog.join(watcherId);
  }

  /** Removes the watcher and its watches. */
  remove(watcher: Watcher): void {
    const { watcherId } = watcher;
    if (!this.#watchers.delete(watcherId)) return;
    this.#backlog.leave(watcherId);
    this.#database.watches.removeAll(watcherId);
  }

  /** Whether any events are undelivered. */
  get isBehind(): boolean {
    return !this.#backlog.isEmpty;
  }

  get backlogBytes(): number {
    return this.#backlog.bytes + (this.changeLog?.bytes ?? 0);
  }

  /** Delivers all of the watcher's pending events. */
  catchUp(watcher: Watcher): void {
    this.#backlog.catchUp(watcher.watcherId);
  }

  /** Like `catchUp`, within this turn's budget. Returns false if events remain. */
  catchesUp(watcher: Watcher): boolean {
    return this.#backlog.catchesUp(watcher.watcherId);
  }

  isCaughtUp(watcher: Watcher): boolean {
    return this.#backlog.isCaughtUp(watcher.watcherId);
  }

  /** Call once per turn to deliver part of the backlog. Returns true if more remains. */
  work(nowMs: number): boolean {
    this.#eventsLeft = this.#eventsAtOnceMax;
    this.#turnWork = 0;
    this.#watcherSinceWork = 0;
    this.#filter.clear();
    return this.#backlog.work(nowMs);
  }

  /** Fires the watches of a new watcher for the recorded changes after `afterZxid`. */
  replay({ watcherId }: Watcher, afterZxid: number): void {
    const { watches, bulk } = this.#database;
    if (this.changeLog === null || watches.watchCountOf(watcherId) === 0) return;
    bulk.beforeVisits(this.changeLog.changes.length);
    for (const { type, path, zxid, acl } of this.changeLog.changes) {
      const site = zxid > afterZxid ? watches.site(type, path) : null;
      if (site === null || !watches.fireFor(watcherId, type, site)) continue;
      this.#deliver(watcherId, type, path, zxid, acl);
    }
  }

  created(path: string, acl: readonly Acl[], zxid: number): void {
    if (this.#isIdle) return;
    this.#trigger(EventType.NODE_CREATED, path, zxid, acl, '');
    this.#childrenChanged(path, zxid);
  }

  /** `acl` is the znode's last ACL, or null if it is unknown. */
  deleted(path: string, acl: readonly Acl[] | null, zxid: number): void {
    if (this.#isIdle) return;
    this.#trigger(EventType.NODE_DELETED, path, zxid, acl, '');
    this.#childrenChanged(path, zxid);
  }

  dataChanged(path: string, zxid: number): void {
    if (!this.#isIdle) this.#trigger(EventType.NODE_DATA_CHANGED, path, zxid, null, path);
  }

  get #isIdle(): boolean {
    return this.#database.watches.pathCount === 0 && this.changeLog === null;
  }

  #childrenChanged(path: string, zxid: number): void {
    const parent = parentPath(path);
    this.#trigger(EventType.NODE_CHILDREN_CHANGED, parent, zxid, null, parent);
  }

  #trigger(
    type: number,
    path: string,
    zxid: number,
    acl: readonly Acl[] | null,
    aclPath: string,
  ): void {
    this.#type = type;
    this.#path = path;
    this.#zxid = zxid;
    this.#acl = acl;
    this.#aclPath = aclPath;
    if (this.changeLog !== null) this.#record(this.changeLog);
    if (!this.#notifyNow()) this.#notifyLater();
    this.#acl = null;
  }

  #record(changeLog: ChangeLog): void {
    if (this.#aclPath !== '') this.#loadAcl();
    const change = { type: this.#type, path: this.#path, zxid: this.#zxid, acl: this.#acl };
    changeLog.add(change, (this.#database.replyRoomBytes ?? Infinity) * CHANGE_LOG_PART);
  }

  /**
   * Returns false if this exceeds the turn's budget, or if earlier events must be delivered first.
   */
  #notifyNow(): boolean {
    if (!this.#backlog.isEmpty) return false;
    const watchesMax = Math.min(this.#eventsLeft, TURN_EVENTS / 2);
    return this.#database.watches.trigger(this.#type, this.#path, this.#visit, watchesMax);
  }

  #notifyLater(): void {
    const site = this.#database.watches.site(this.#type, this.#path);
    if (site === null) return;
    // The current ACL applies, even if the events are delivered later.
    if (this.#aclPath !== '') this.#loadAcl();
    const acl = this.#acl;
    this.#backlog.add({ type: this.#type, path: this.#path, zxid: this.#zxid, acl, site });
    if (this.#backlog.bytes <= (this.#database.replyRoomBytes ?? Infinity) * WAIT_PART) return;
    // Flush in the middle of the transaction, because it may delete a million ephemerals.
    this.#backlog.flush();
    this.#filter.clear();
  }

  #onVisit(watcherId: number): void {
    this.#eventsLeft--;
    if (this.#aclPath !== '') this.#loadAcl();
    this.#deliver(watcherId, this.#type, this.#path, this.#zxid, this.#acl);
  }

  #deliver(
    watcherId: number,
    type: number,
    path: string,
    zxid: number,
    acl: readonly Acl[] | null,
  ): void {
    const watcher = this.#watchers.get(watcherId);
    this.onFired(type);
    if (watcher === undefined) return;
    if (acl !== null && this.#filter.permits(acl, watcher.identities))
      watcher.onWatchEvent(type, path, zxid);
    // Immediate deliveries have their own limit.
    if (this.isBehind) this.#limitBurst(watcher);
  }

  #charge(work: number): void {
    this.#turnWork += work;
    this.#unreportedWork += work;
    if (this.#unreportedWork < 2 * LIGHT_READ_BYTES) return;
    this.#unreportedWork = 0;
    this.#database.bulk.beforeOperation();
  }

  /** Events hidden by an ACL take time too, so they count. Watchers are handled one by one. */
  #limitBurst(watcher: Watcher): void {
    if (watcher.watcherId !== this.#lastWatcherId) this.#watcherSinceWork = this.#turnWork;
    this.#lastWatcherId = watcher.watcherId;
    this.#charge(EVENT_WORK);
    const isHeavy = this.#turnWork - this.#watcherSinceWork > LIGHT_READ_BYTES;
    if (isHeavy && this.#turnWork > FATAL_WORK && watcher.destroy !== true) watcher.onFlooded?.();
    if (watcher.destroy === true) this.#backlog.leave(watcher.watcherId);
  }

  #loadAcl(): void {
    const ref = this.#database.tree.nodes.find(this.#aclPath);
    this.#acl = ref === 0 ? null : this.#database.aclOf(ref);
    this.#aclPath = '';
  }
}
