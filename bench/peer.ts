/** The option `--peer`: the server that a benchmark compares Zabra with. */

import { isRelease, RELEASES } from '../test/integration/process/releases.ts';
import type { ServerKind } from '../test/integration/process/server-process.ts';
import { javaVersion } from './figures.ts';

export const APACHE = 'apache-3.9.5';

export interface BenchPeer {
  readonly kind: ServerKind;
  /** For the heading of a report. The peer must be installed by then. */
  title(): string;
}

export function peerOf(kind: string): BenchPeer {
  if (kind === APACHE) return { kind, title: () => `Apache ZooKeeper 3.9.5 on ${javaVersion()}` };
  if (isRelease(kind)) return { kind, title: () => kind };
  if (kind === 'zabra') return { kind, title: () => 'the same build, as a control' };
  const kinds = [APACHE, ...RELEASES, 'zabra'].join(', ');
  throw new Error(`Cannot measure: --peer is "${kind}", expected one of ${kinds}`);
}
