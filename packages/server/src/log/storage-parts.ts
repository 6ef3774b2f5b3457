/**
 * Defines the set of objects that all components of `Storage` share, such as the disk interface,
 * the transaction log and the options.
 */

import type { DiskPort } from './disk-port.ts';
import type { SnapshotTrigger } from './snapshot-trigger.ts';
import type { StorageLog, StorageOptions } from './storage-types.ts';
import type { TxnLog } from './txn-log.ts';
import type { Watermark } from './watermark.ts';

export interface StorageParts {
  readonly port: DiskPort;
  readonly watermark: Watermark;
  readonly txnLog: TxnLog;
  readonly trigger: SnapshotTrigger;
  readonly options: StorageOptions;
  readonly log: StorageLog;
}
