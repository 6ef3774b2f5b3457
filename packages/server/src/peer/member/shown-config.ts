/**
 * Reads /zookeeper/config. This znode holds the configuration from the last applied
 * reconfiguration, or a configuration that this server learned another way. The znode's mzxid is
 * the configuration's version.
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

/** Null when there is none, or it cannot be read. */
export function shownConfig(nodes: NodeStore): EnsembleConfig | null {
  const ref = nodes.find(CONFIG_PATH);
  if (ref === 0) return null;
  const w = new JuteWriter();
  nodes.writeData(ref, w);
  const text = new JuteReader().reset(w.toBytes(), 0, w.position).string();
  return parseEnsembleText(text ?? '').config;
}
