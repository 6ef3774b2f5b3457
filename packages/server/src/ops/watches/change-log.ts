/**
 * Records the changes of the tree while a connection is moving to this server (ADR 58). Its watches
 * arrive later, and are then fired for the changes that their previous server did not cover.
 */

import { type Acl, RingQueue } from '@zabra/protocol';
import { EVENT_ACL_ENTRY_BYTES, OBJECT_BYTES } from '../base/tuning.ts';

export interface Change {
  readonly type: number;
  readonly path: string;
  readonly zxid: number;
  /** The ACL for the READ check; null denies everyone. */
  readonly acl: readonly Acl[] | null;
}

function bytesOf({ path, acl }: Change): number {
  return OBJECT_BYTES + path.length + (acl?.length ?? 0) * EVENT_ACL_ENTRY_BYTES;
}

export class ChangeLog {
  readonly changes = new RingQueue<Change>();
  /** Every change after this zxid is recorded. */
  sinceZxid: number;
  bytes = 0;

  constructor(sinceZxid: number) {
    this.sinceZxid = sinceZxid;
  }

  /** Forgets the oldest changes if the log would exceed `bytesMax`. */
  add(change: Change, bytesMax: number): void {
    this.changes.push(change);
    this.bytes += bytesOf(change);
    while (this.bytes > bytesMax) this.#dropOldest();
  }

  forgetUpTo(zxid: number): void {
    while ((this.changes.peek()?.zxid ?? Number.POSITIVE_INFINITY) <= zxid) this.#dropOldest();
  }

  #dropOldest(): void {
    const change = this.changes.shift() as Change;
    this.bytes -= bytesOf(change);
    this.sinceZxid = change.zxid;
  }
}
