/**
 * What an operator can do about a history that a server refuses. A member of an ensemble gets
 * another one from the leader; a standalone server has only its own disk and its backups.
 */

import { DIVERGED_MARK, WATERMARK_FILE } from './file-names.ts';

const FROM_LEADER = 'If the other members serve, move "version-2" away: the leader sends it anew';
const COPY = 'Restore a copy of the data';
const MERGE = 'run "zabra recover --merge zoo.cfg" to see what is intact';
const ACCEPT = 'to go on with what is there';

/** The kind of loss, as far as it decides what a standalone server can do. */
export type Loss = 'end' | 'snapshots' | 'diverged' | 'damage';

const STANDALONE: Readonly<Record<Loss, string>> = {
  end: `${COPY}, ${MERGE}, or remove "${WATERMARK_FILE}" ${ACCEPT}`,
  snapshots: `${COPY}, or set snapshot.trust.empty=true if the first log file is there`,
  diverged: `${COPY}, or remove "${DIVERGED_MARK}" ${ACCEPT}`,
  damage: `${COPY}, or ${MERGE}`,
};

export function withRemedy(reason: string, loss: Loss, isEnsemble: boolean): string {
  return `${reason}. ${isEnsemble ? FROM_LEADER : STANDALONE[loss]}`;
}
