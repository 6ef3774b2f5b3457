/**
 * Provides the advice that is shown to the operator when a server rejects the history on its disk.
 * An ensemble member can get a new copy from the leader; a standalone server has only its own disk
 * and its backups.
 */

import { DIVERGED_MARK, WATERMARK_FILE } from './file-names.ts';

const FROM_LEADER =
  'If the other members are serving, move "version-2" away: the leader sends a new copy';
const COPY = 'Restore a copy of the data';
const MERGE = 'run "zabra recover --merge zoo.cfg" to see what is intact';
const ACCEPT = 'to continue with the remaining data';

/** The kind of loss, which determines what a standalone server can do. */
export type Loss = 'end' | 'snapshots' | 'diverged' | 'damage';

const STANDALONE: Readonly<Record<Loss, string>> = {
  end: `${COPY}, ${MERGE}, or remove "${WATERMARK_FILE}" ${ACCEPT}`,
  snapshots: `${COPY}, or set snapshot.trust.empty=true if the first log file exists`,
  diverged: `${COPY}, or remove "${DIVERGED_MARK}" ${ACCEPT}`,
  damage: `${COPY}, or ${MERGE}`,
};

export function withRemedy(reason: string, loss: Loss, isEnsemble: boolean): string {
  return `${reason}. ${isEnsemble ? FROM_LEADER : STANDALONE[loss]}`;
}
