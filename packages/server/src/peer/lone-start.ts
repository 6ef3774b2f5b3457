/**
 * Checks a server that is configured as standalone but has the history of an ensemble. Either it
 * has left the ensemble permanently, or its configuration has lost the server list, in which case
 * it would fork the history while the others continue. If the history is known to be an ensemble's,
 * the start is refused unless the operator allows it. Histories without that record (older ones and
 * Apache's) may have been standalone for a long time, so they only cause a warning.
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
 * `voters`: the servers that wrote the history, or null if unknown. `mayGoOn`: the operator allows
 * a standalone start, or the server has no member ID. Returns null if there is nothing to report.
 */
export function checkLoneStart(
  voters: readonly number[] | null,
  nodes: NodeStore,
  mayGoOn: boolean,
): LoneStart | null {
  const members = voters ?? shownConfig(nodes)?.members.map(({ sid }) => sid) ?? [];
  if (members.length < 2) return null;
  const whose = `the history of servers ${members.slice(0, -1).join(', ')} and ${members.at(-1)}`;
  if (mayGoOn || voters === null) {
    const sentence =
      `Running standalone with ${whose}: do not restart the others with their data. If this ` +
      'is a mistake, stop this server and restore the server lines in zoo.cfg';
    return { isRefused: false, sentence };
  }
  const sentence =
    `Cannot run standalone with ${whose}: this would fork the history. Restore the server lines ` +
    'in zoo.cfg. Set zabra.alone=true only if this server must continue without the others';
  return { isRefused: true, sentence };
}

/** A standalone server has nobody to compare with. */
export function standaloneGapText({ afterZxid, beforeZxid }: SuspectedGap): string {
  const [after, before] = [zxidToHex(afterZxid), zxidToHex(beforeZxid)];
  return (
    `Transactions between 0x${after} and 0x${before} seem to be missing: no digest matches after ` +
    'them. Restore the log file or a copy of the data, or set digest.enabled=false to continue ' +
    'with the existing data'
  );
}
