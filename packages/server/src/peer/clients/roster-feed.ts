/**
 * Tells each watching proxy whether this server serves, and where the other members do (ADR 66). A
 * roster is sent when it changes, and is repeated as a heartbeat.
 */

import { bytesEqual, CONFIG_PATH, EMPTY_BYTES } from '@zabra/protocol';
import { Control, ROSTER_EVERY_MS } from '../api/proxy-frames.ts';
import { encodeRoster, type Listing, MemberRole, MemberState } from '../api/roster.ts';
import type { ClientConnection } from './client-connection.ts';
import type { RequestParts } from './request-parts.ts';

/** Changes are looked for this often. */
const CHECK_MS = 100;

/** What the ensemble's side of the server knows. */
export interface RosterSource {
  readonly role: number;
  readonly memberCount: number;
  listings(isSecure: boolean): Listing[];
}

const ALONE: RosterSource = { role: MemberRole.UNLISTED, memberCount: 1, listings: () => [] };

export class RosterFeed {
  source = ALONE;
  readonly #parts: RequestParts;
  /** What each watcher got last. */
  readonly #watchers = new Map<ClientConnection, Uint8Array>();
  /** The addresses of proxied clients that may read the member list, as of the last heartbeat. */
  #readerHosts: ReadonlySet<string> | null = null;
  #isStopping = false;
  #checkAtMs = 0;
  #beatAtMs = 0;

  constructor(parts: RequestParts) {
    this.#parts = parts;
  }

  get count(): number {
    return this.#watchers.size;
  }

  add(connection: ClientConnection): void {
    connection.state = 'watching';
    this.#watchers.set(connection, EMPTY_BYTES);
    this.#checkAtMs = 0;
  }

  forget(connection: ClientConnection): void {
    this.#watchers.delete(connection);
  }

  /**
   * A proxy takes its open connection for proof that the port still accepts others. It first gets
   * the new ports, because the other members may close theirs too.
   */
  onPortMoved(): void {
    this.#send(false);
    for (const watcher of this.#watchers.keys()) watcher.close('maintenance');
  }

  onStopping(): void {
    this.#isStopping = true;
    this.#checkAtMs = 0;
  }

  tick(): void {
    const nowMs = this.#parts.server.nowMs();
    if (this.#watchers.size === 0 || nowMs < this.#checkAtMs) return;
    this.#checkAtMs = nowMs + CHECK_MS;
    const isBeat = nowMs >= this.#beatAtMs;
    if (isBeat) {
      this.#beatAtMs = nowMs + ROSTER_EVERY_MS;
      this.#readerHosts = null;
    }
    this.#send(isBeat);
  }

  #send(isBeat: boolean): void {
    const rosters: (Uint8Array | undefined)[] = [];
    for (const [watcher, last] of this.#watchers) {
      if (watcher.state !== 'watching' || watcher.outputBytes > 0) continue;
      const mayRead = this.#mayRead(watcher) || this.#hasReader(watcher.remoteHost);
      const variant = mayRead ? 1 + Number(watcher.isSecure) : 0;
      const roster = (rosters[variant] ??= this.#roster(mayRead, watcher.isSecure));
      if (!isBeat && bytesEqual(roster, 0, roster.length, last, 0, last.length)) continue;
      this.#watchers.set(watcher, roster);
      watcher.control(Control.ROSTER, 0, roster);
    }
  }

  #roster(mayRead: boolean, isSecure: boolean): Uint8Array {
    const { config, storage, overload } = this.#parts.server;
    const { order } = this.#parts.service;
    const serves = order !== null && !order.isReadOnly && !overload.logSpace.isExhausted;
    const whileRunning = serves ? MemberState.SERVING : MemberState.WAITING;
    return encodeRoster({
      historyId: storage.historyId,
      sid: config.sid,
      state: this.#isStopping ? MemberState.STOPPING : whileRunning,
      role: this.source.role,
      listings: mayRead ? this.source.listings(isSecure) : [],
    });
  }

  /** The listings show what /zookeeper/config does, so a login and an ACL protect them too. */
  #mayRead(connection: ClientConnection): boolean {
    const { server, authentication } = this.#parts;
    if (server.loader.isLoading || !authentication.admits(connection)) return false;
    const { database } = server.state;
    const ref = database.tree.nodes.find(CONFIG_PATH);
    return ref !== 0 && database.permitsRead(database.aclOf(ref) ?? [], connection.identities);
  }

  /** A proxy has no login of its own, but sees all that its clients read. */
  #hasReader(host: string): boolean {
    this.#readerHosts ??= new Set(
      [...this.#parts.connections.values()]
        .filter((one) => one.isProxied && one.state === 'open' && this.#mayRead(one))
        .map(({ remoteHost }) => remoteHost),
    );
    return this.#readerHosts.has(host);
  }
}
