/**
 * TlsFront keeps the keys and certificates of a TLS port current: it loads and reloads them, and
 * warns before they expire. `TlsAcceptor` performs the handshakes with them.
 */

import type { SecureContextOptions } from 'node:tls';
import type { TlsIdentity, TlsSettings } from '../../config/tls-settings.ts';
import type { TlsStats } from '../../peer/context/server-stats.ts';
import type { LogSink } from '../logging/log-lines.ts';
import type { NetworkOptions, Preface } from '../net/net.ts';
import { ExpiryWatch, firstExpiry } from './certificate-expiry.ts';
import { currentAnchors, nextChangeMs } from './current-anchors.ts';
import type { PeerTrust } from './peer-trust.ts';
import { PemFiles } from './pem-files.ts';
import {
  type AcceptorSettings,
  HANDSHAKE_MS_MAX,
  type HandshakeThreads,
  type Log,
  TlsAcceptor,
} from './tls-acceptor.ts';

const TIMER_MS_MAX = 2 ** 31 - 1;

/** The prefaces for TLS ports. Throws a ConfigError if keys or certificates are unusable. */
export function tlsPrefaces(
  tls: TlsSettings | null,
  log: LogSink,
  stats?: TlsStats,
  threads: HandshakeThreads | null = null,
): NetworkOptions['prefaces'] {
  if (tls === null) return {};
  const settings = { ...tls, silenceMs: HANDSHAKE_MS_MAX, closesOldest: false };
  const say: Log = (level, message) =>
    log([{ level, thread: 'main', source: 'X509Util', message }]);
  const { secure, unified } = new TlsFront(settings, say, stats, threads);
  return { secureClient: secure, ...(tls.isClientPortUnified ? { client: unified } : {}) };
}

export interface TlsFrontSettings extends TlsIdentity, AcceptorSettings {
  readonly reloadsFiles: boolean;
}

export class TlsFront {
  /** For a TLS-only port. */
  readonly secure: Preface;
  /** For a port that accepts TLS and plaintext. */
  readonly unified: Preface;
  readonly trust: PeerTrust;
  readonly #files: PemFiles;
  readonly #acceptor: TlsAcceptor;
  readonly #log: Log;
  readonly #expiries: TlsStats['expiries'] | undefined;
  readonly #expiryWatch: ExpiryWatch;
  #context: SecureContextOptions;
  #anchorTimer: NodeJS.Timeout | undefined;

  /** Throws ConfigError when the files cannot be used. */
  constructor(
    settings: TlsFrontSettings,
    log: Log,
    stats: Partial<TlsStats> = {},
    threads: HandshakeThreads | null = null,
  ) {
    const counts = stats.handshakes ?? { outstanding: 0, failed: 0, refused: 0 };
    this.#expiries = stats.expiries;
    this.#log = log;
    this.#files = new PemFiles(settings);
    const context = this.#files.read();
    this.#context = withCurrentAnchors(context);
    this.#acceptor = new TlsAcceptor(settings, this.#context, { log, counts, threads });
    ({ secure: this.secure, unified: this.unified, trust: this.trust } = this.#acceptor);
    log('info', `Serving TLS with the ${this.#files.describe(context)}`);
    const staleness = this.#files.staleness(context);
    if (staleness !== null)
      log('warn', `Peers that verify certificates will refuse this server: ${staleness}`);
    this.#expiryWatch = new ExpiryWatch((message, hasExpired) => {
      const remedy = `Renew it${settings.reloadsFiles ? '' : ' and restart the server'}`;
      log(hasExpired ? 'error' : 'warn', `${message} (${settings.prefix}*Store). ${remedy}`);
    });
    this.#onLoaded(context);
    this.#followAnchors(context);
    if (settings.reloadsFiles) this.#watch(context);
  }

  /** The current keys and certificates. */
  get context(): SecureContextOptions {
    return this.#context;
  }

  close(): void {
    this.#files.close();
    this.#expiryWatch.close();
    clearTimeout(this.#anchorTimer);
  }

  /** Applies the context to new connections. Reruns when an anchor expires or becomes valid. */
  #use(loaded: SecureContextOptions): void {
    this.#context = withCurrentAnchors(loaded);
    this.#acceptor.use(this.#context);
    this.#followAnchors(loaded);
  }

  #followAnchors(loaded: SecureContextOptions): void {
    const [all, current] = [String(loaded.ca ?? ''), String(this.#context.ca ?? '')];
    clearTimeout(this.#anchorTimer);
    const nextMs = Math.min(nextChangeMs(all), TIMER_MS_MAX);
    // An anchor may have expired or become valid while the context was being built.
    const delayMs = currentAnchors(all) === current ? nextMs : 0;
    this.#anchorTimer = setTimeout(() => this.#use(loaded), delayMs).unref();
  }

  #onLoaded(context: SecureContextOptions): void {
    for (const warning of this.#files.warnings(context)) this.#log('warn', warning);
    const expiry = firstExpiry(context);
    this.#expiries?.set(this, expiry.atMs);
    this.#expiryWatch.watch(expiry);
  }

  #watch(loaded: SecureContextOptions): void {
    this.#files.watch(loaded, {
      onChanged: (context: SecureContextOptions) => {
        this.#log('info', `New connections use the ${this.#files.describe(context)}`);
        this.#use(context);
        this.#onLoaded(context);
      },
      onUnusable: (reason) =>
        this.#log('error', `Cannot reload certificates, keeping the current ones: ${reason}`),
    });
  }
}

function withCurrentAnchors(loaded: SecureContextOptions): SecureContextOptions {
  const all = String(loaded.ca ?? '');
  return all === '' ? loaded : { ...loaded, ca: currentAnchors(all) };
}
