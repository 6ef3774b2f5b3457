/** Records the value of each key as a hash, so that a later reading can name what has changed. */

import { hash } from 'node:crypto';
import type { ConfigValues } from './config-values.ts';
import { KEYS, type KeyName } from './server-keys.ts';

/** A reconfiguration changes these. */
const REWRITTEN: readonly KeyName[] = ['dynamicConfigFile', 'peerType', 'zabra.formerConfigFile'];
/** A reconfiguration may remove these. */
const MOVED: readonly KeyName[] = [
  'clientPort',
  'clientPortAddress',
  'secureClientPort',
  'secureClientPortAddress',
];

/** By the name of the key. Omits what the server itself may have written to its zoo.cfg. */
export function keyDigests(values: ConfigValues): ReadonlyMap<string, string> {
  const isRewritten = values.get('reconfigEnabled');
  const isOwn = (name: KeyName): boolean =>
    REWRITTEN.includes(name) || (MOVED.includes(name) && !values.has(name));
  const names = (Object.keys(KEYS) as KeyName[]).filter((name) => !(isRewritten && isOwn(name)));
  const entries: [string, unknown][] = names.map((name) => [name, values.get(name)]);
  entries.push(['authProvider.N', values.family('authProvider').toSorted()]);
  if (!isRewritten) entries.push(['server.N', values.dynamicEntries.toSorted()]);
  return new Map(entries.map(([name, value]) => [name, hash('sha256', JSON.stringify([value]))]));
}
