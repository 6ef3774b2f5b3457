/**
 * Reads the ensemble configuration from the znode /zookeeper/config. The configuration's version is
 * the znode's mzxid. The znode normally changes through a reconfig transaction, but a server also
 * overwrites it directly when it learns of a newer committed configuration.
 */

import { CONFIG_PATH, JuteReader, JuteWriter } from '@zabra/protocol';
import type { NodeStore } from '../../tree/node-store.ts';
import type { EnsembleConfig } from '../../zab/ensemble-config.ts';
import { parseEnsembleText } from '../../zab/ensemble-text.ts';

/** -1 when there is no such znode. */
export function shownVersion(nodes: NodeStore): number {
  const ref = nodes.find(CONFIG_PATH);
  return ref === 0 ? -1 : nodes.mzxid(ref);
}

/** Null if the znode is missing or cannot be parsed. */
export function shownConfig(nodes: NodeStore): EnsembleConfig | null {
  const ref = nodes.find(CONFIG_PATH);
  if (ref === 0) return null;
  const w = new JuteWriter();
  nodes.writeData(ref, w);
  const text = new JuteReader().reset(w.toBytes(), 0, w.position).string();
  return parseEnsembleText(text ?? '').config;
}
