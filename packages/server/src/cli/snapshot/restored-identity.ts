/** Writes the epoch and the history ID with which a restored member enters elections (ADR 68). */

import { hash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { makeZxid } from '@zabra/protocol';
import { replaceFiles } from '../../host/server-files.ts';
import { ACCEPTED_EPOCH_FILE, CURRENT_EPOCH_FILE, RESTORE_MARK } from '../../log/file-names.ts';
import { encodeRestoreMark } from '../../log/restore-mark.ts';
import { restoredHistoryId } from '../../zab/history-id.ts';

/** All that determines the restored data. */
export interface RestoreInputs {
  /** The backup's digest, and its last zxid. */
  readonly digest: { readonly hi: number; readonly lo: number; readonly zxid: number };
  readonly epoch: number;
  readonly keepsSessions: boolean;
}

export function writeIdentity(directory: string, inputs: RestoreInputs): void {
  const { digest, epoch, keepsSessions } = inputs;
  const text = [digest.hi >>> 0, digest.lo >>> 0, digest.zxid, epoch, keepsSessions].join();
  const historyId = restoredHistoryId(hash('sha256', text, 'buffer').readUIntBE(0, 6));
  const at = (name: string): string => path.join(directory, name);
  const mark = encodeRestoreMark(makeZxid(epoch, 0), historyId);
  fs.writeFileSync(at(RESTORE_MARK), mark, { flush: true });
  const epochs = { [at(ACCEPTED_EPOCH_FILE)]: `${epoch}`, [at(CURRENT_EPOCH_FILE)]: `${epoch}` };
  replaceFiles(epochs, { flush: true });
}
