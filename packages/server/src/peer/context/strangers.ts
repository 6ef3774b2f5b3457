/**
 * Strangers: who speaks to a port by a protocol that it is not for, and what the operator hears of
 * it. Whoever is wrong here comes back, a health checker every few seconds, so each host is told of
 * once in a while.
 */

import type { ForeignProtocol } from '@zabra/protocol';
import type { ListenKind, LogLevel } from '../api/ready.ts';

/** What was spoken: `plain` is anything but TLS where only that is understood. */
export type Spoken = ForeignProtocol | 'plain';

const TELL_INTERVAL_MS = 600_000;
/** Hosts that are remembered as told. */
const TOLD_MAX = 256;

export interface StrangersHost {
  nowMs(): number;
  log(level: LogLevel, source: string, message: string): void;
}

export class Strangers {
  readonly #host: StrangersHost;
  /** When a host was told of last, by host, port and protocol. */
  readonly #told = new Map<string, number>();

  constructor(host: StrangersHost) {
    this.#host = host;
  }

  /** Its connection is closed by whoever heard it. */
  onHeard(kind: ListenKind, host: string, spoken: Spoken): void {
    const nowMs = this.#host.nowMs();
    const what = `${kind} ${spoken} ${host}`;
    const toldMs = this.#told.get(what);
    if (toldMs !== undefined && nowMs - toldMs < TELL_INTERVAL_MS) return;
    if (this.#told.size >= TOLD_MAX) this.#told.clear();
    this.#told.set(what, nowMs);
    const said = spoken === 'plain' ? 'does not speak TLS' : `speaks ${spoken}`;
    const port = kind === 'client' || kind === 'secureClient' ? `${kind}Port` : `${kind} port`;
    const where = `${host}: it ${said} at the ${port}`;
    this.#host.log('warn', 'Peer', `Closing connections of ${where}. ${remedyOf(kind, spoken)}`);
  }
}

function remedyOf(kind: ListenKind, spoken: Spoken): string {
  if (spoken === 'HTTP') return 'Probes and metrics have a port of their own, zabra.healthPort';
  if (kind === 'secureClient') return 'Clients without TLS have clientPort';
  if (kind !== 'client')
    return 'Set sslQuorum alike on all servers, or portUnification for a change';
  return 'Clients with TLS have secureClientPort, or this one with client.portUnification=true';
}
