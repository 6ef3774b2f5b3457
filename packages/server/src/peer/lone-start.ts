/**
 * A server that is configured to stand alone, over the history of an ensemble. Either it has left
 * the ensemble for good, or its configuration has lost the list: then the others work on, and two
 * servers write where there should be one history. Where it is known that members wrote it, the
 * start is refused unless it is wanted; histories from before that was written down, and those of
 * Apache's servers, may have been a server's alone for long, so they cost a warning.
 */

import { zxidToHex } from '@zabra/protocol';
import type { SuspectedGap } from '../ops/digest-agreement.ts';
import type { NodeStore } from '../tree/node-store.ts';
import { shownConfig } from './member/shown-config.ts';

export interface LoneStart {
  readonly isRefused: boolean;
  readonly sentence: string;
}

/**
 * `voters`: who wrote the history, null when that is not known; `mayGoOn`: the operator says that
 * this server goes on alone, or it has no id of a member. Null when there is nothing to say.
 */
export function judgeLoneStart(
  voters: readonly number[] | null,
  nodes: NodeStore,
  mayGoOn: boolean,
): LoneStart | null {
  const members = voters ?? shownConfig(nodes)?.members.map(({ sid }) => sid) ?? [];
  if (members.length < 2) return null;
  const whose = `the history of servers ${members.slice(0, -1).join(', ')} and ${members.at(-1)}`;
  if (mayGoOn || voters === null) {
    const sentence =
      `Standing alone with ${whose}: none of the others may start with its data again. If this ` +
      'is a mistake, stop this server and give zoo.cfg its server lines';
    return { isRefused: false, sentence };
  }
  const sentence =
    `Cannot stand alone with ${whose}: beside them it would make a second one. Give zoo.cfg its ` +
    'server lines back. Only if this server is to go on without the others, set zabra.alone=true';
  return { isRefused: true, sentence };
}

/** A standalone server has nobody to compare with. */
export function standaloneGapText({ afterZxid, beforeZxid }: SuspectedGap): string {
  const [after, before] = [zxidToHex(afterZxid), zxidToHex(beforeZxid)];
  return (
    `Transactions between 0x${after} and 0x${before} seem to be missing: no digest matches after ` +
    'them. Restore the log file or a copy of the data, or set digest.enabled=false to go on with ' +
    'what is there'
  );
}
