/**
 * WrongProtocolLog: logs a warning when a host connects to one of this server's ports with the
 * wrong protocol. Such hosts tend to retry (a health checker does so every few seconds), so
 * warnings are rate-limited per host.
 */

import type { ForeignProtocol } from '@zabra/protocol';
import type { ListenKind, LogLevel } from '../api/ready.ts';

/** The protocol received; `plain` is anything other than TLS on a TLS-only port. */
export type ReceivedProtocol = ForeignProtocol | 'plain';

const LOG_INTERVAL_MS = 600_000;
/** Maximum number of hosts remembered for rate limiting. */
const LOGGED_MAX = 256;

export interface WrongProtocolHost {
  nowMs(): number;
  log(level: LogLevel, source: string, message: string): void;
}

export class WrongProtocolLog {
  readonly #host: WrongProtocolHost;
  /** The time of the last warning, by host, port and protocol. */
  readonly #loggedAt = new Map<string, number>();

  constructor(host: WrongProtocolHost) {
    this.#host = host;
  }

  /** The caller closes the connection. */
  onHeard(kind: ListenKind, host: string, spoken: ReceivedProtocol): void {
    const nowMs = this.#host.nowMs();
    const what = `${kind} ${spoken} ${host}`;
    const loggedMs = this.#loggedAt.get(what);
    if (loggedMs !== undefined && nowMs - loggedMs < LOG_INTERVAL_MS) return;
    if (this.#loggedAt.size >= LOGGED_MAX) this.#loggedAt.clear();
    this.#loggedAt.set(what, nowMs);
    const said = spoken === 'plain' ? 'does not speak TLS' : `speaks ${spoken}`;
    const port = kind === 'client' || kind === 'secureClient' ? `${kind}Port` : `${kind} port`;
    const where = `${host}: it ${said} at the ${port}`;
    this.#host.log('warn', 'Peer', `Closing connections from ${where}. ${remedyOf(kind, spoken)}`);
  }
}

function remedyOf(kind: ListenKind, spoken: ReceivedProtocol): string {
  if (spoken === 'HTTP') return 'Probes and metrics scrapers must use zabra.healthPort';
  if (kind === 'secureClient') return 'Clients without TLS must use clientPort';
  if (kind !== 'client')
    return 'Use the same sslQuorum value on all servers, or enable portUnification to allow a mix';
  return 'TLS clients must use secureClientPort, unless client.portUnification=true';
}
