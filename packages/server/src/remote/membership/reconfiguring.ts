/** Sends one reconfiguration, and tells transient errors from permanent ones. */

import { isZooKeeperError } from '@zabra/client';
import type { EnsembleConfig } from '../../zab/ensemble-config.ts';
import type { Deadline } from '../deadline.ts';
import type { ChangingMembers, MemberChange } from '../ensemble-view.ts';

const TRANSIENT: ReadonlySet<string> = new Set([
  'RECONFIGINPROGRESS',
  'NEWCONFIGNOQUORUM',
  'BADVERSION',
  'CONNECTIONLOSS',
]);

/** Returns the committed configuration: the new one, or the current one after a transient error. */
export async function attemptChange(
  view: ChangingMembers,
  change: MemberChange,
  deadline: Deadline,
): Promise<EnsembleConfig> {
  try {
    return await view.reconfigure(change);
  } catch (error) {
    if (!isZooKeeperError(error) || !TRANSIENT.has(error.code)) throw error;
    await deadline.pause(`the leader to accept the change: ${error.message}`);
    return await view.config();
  }
}
