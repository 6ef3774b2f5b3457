/**
 * ApplyContext: the context in which a committed transaction is applied. One object is reused for
 * all transactions. It holds the transaction's header and a cursor over its body, but nothing about
 * the requester or the reply (storage-and-config.md 3.4 and 9).
 */

import { JUTE_BYTES_MAX_DEFAULT, JuteReader } from '@zabra/protocol';
import { AclMemo } from '../acl/acl-memo.ts';
import type { ApplyResult } from '../base/apply-result.ts';
import type { Database } from './database.ts';
import type { PendingChanges } from '../base/pending-changes.ts';

export class ApplyContext {
  readonly database: Database;
  /** Positioned at the body. Each operation reads its own body and leaves the cursor after it. */
  readonly reader: JuteReader;
  readonly aclMemo = new AclMemo();
  readonly result: ApplyResult;
  /** The changes that this server has prepared but not applied; empty on a follower. */
  readonly pending: PendingChanges;
  sessionHi = 0;
  sessionLo = 0;
  zxid = 0;
  timeMs = 0;
  /** False during recovery, when there are no watchers or waiting clients. */
  firesEvents = true;
  /** The path that the operation created, changed or deleted. The operation sets it. */
  path = '';

  constructor(database: Database, result: ApplyResult, pending: PendingChanges) {
    this.database = database;
    this.reader = new JuteReader(database.options.txnBytesMax ?? JUTE_BYTES_MAX_DEFAULT);
    this.result = result;
    this.pending = pending;
  }
}
