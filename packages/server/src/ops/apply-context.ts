/**
 * ApplyContext: the context in which a committed transaction is applied. One object is reused for
 * all transactions. It holds the transaction's header and a cursor over its body, but nothing about
 * the requester or the reply (storage-and-config.md 3.4 and 9).
 */

import { JUTE_BYTES_MAX_DEFAULT, JuteReader } from '@zabra/protocol';
import { AclMemo } from './acl-memo.ts';
import type { ApplyResult } from './apply-result.ts';
import type { PendingChanges } from './pending-changes.ts';
import type { Database } from './database.ts';

export class ApplyContext {
  readonly database: Database;
  /** Stands on the body; each operation reads its own and leaves the cursor after it. */
  readonly reader: JuteReader;
  readonly aclMemo = new AclMemo();
  readonly result: ApplyResult;
  /** What this server has prepared and not applied yet; nothing on one that follows. */
  readonly pending: PendingChanges;
  sessionHi = 0;
  sessionLo = 0;
  zxid = 0;
  timeMs = 0;
  /** False in recovery, where nobody watches and nobody waits. */
  firesEvents = true;
  /** Set by the operation: what it created, changed or deleted. */
  path = '';

  constructor(database: Database, result: ApplyResult, pending: PendingChanges) {
    this.database = database;
    this.reader = new JuteReader(database.options.txnBytesMax ?? JUTE_BYTES_MAX_DEFAULT);
    this.result = result;
    this.pending = pending;
  }
}
