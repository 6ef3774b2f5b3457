/**
 * Where operators ask a server over HTTP: ZooKeeper's AdminServer and its port for Prometheus
 * (operations.md 2.1 and 3.1).
 */

import { canonicalHost } from '@zabra/protocol';
import type { ConfigValues } from './config-values.ts';
import { clientTrust, type TlsIdentity, type TlsTrust, tlsIdentity } from './tls-settings.ts';

export interface HttpPlace {
  readonly host: string;
  readonly port: number;
}

export interface AdminSettings extends HttpPlace {
  /** What the paths of commands begin with. */
  readonly url: string;
  readonly idleMsMax: number;
  /** The keys of the quorum ports; null for plain HTTP alone. */
  readonly tls: TlsIdentity | null;
  /** What the `x509` scheme validates a caller's certificate against. */
  readonly clientTrust: TlsTrust | null;
  /** Beside TLS. */
  readonly takesPlain: boolean;
  /** Whoever may can ask for a snapshot. */
  readonly takesSnapshots: boolean;
  readonly snapshotIntervalMs: number;
  /** Whoever may can replace the data. */
  readonly takesRestores: boolean;
  readonly restoreIntervalMs: number;
}

const ADMIN_PORT = 8080;
const LOOPBACK = /^(?:localhost|127(?:\.\d+){3}|::1)$/;
const PROMETHEUS = /PrometheusMetricsProvider$/;

/** Null unless it is switched on, or has a port: as since ZooKeeper 3.10, where its users are. */
export function adminSettings(values: ConfigValues): AdminSettings | null {
  const port = values.get('admin.serverPort');
  const isWanted = values.get('admin.enableServer') ?? port !== null;
  if (!isWanted) return null;
  const isForced = values.get('admin.forceHttps');
  const speaksTls = isForced || values.get('admin.portUnification');
  const clientAuth = values.get('admin.needClientAuth') ? 'need' : 'none';
  if (clientAuth === 'need' && !isForced) {
    values.warn(
      'The AdminServer accepts plain HTTP without a certificate despite ' +
        'admin.needClientAuth=true. Set admin.forceHttps=true',
    );
  }
  return {
    host: values.get('admin.serverAddress'),
    port: port ?? ADMIN_PORT,
    url: values.get('admin.commandURL').replace(/\/+$/, ''),
    idleMsMax: values.get('admin.idleTimeout'),
    tls: speaksTls ? { ...tlsIdentity(values, 'ssl.quorum.'), clientAuth } : null,
    clientTrust: clientTrust(values),
    takesPlain: !isForced,
    takesSnapshots: values.get('admin.snapshot.enabled'),
    takesRestores: values.get('admin.restore.enabled'),
    restoreIntervalMs: values.get('admin.rateLimiterIntervalInMS'),
    // ZooKeeper takes the number for microseconds here, and its users live with that.
    snapshotIntervalMs: values.get('admin.rateLimiterIntervalInMS') / 1000,
  };
}

/** For a root that is open to all: what anyone on the network can do, or null for nothing. */
export function exposureWarning(admin: AdminSettings): string | null {
  const { host, tls, takesPlain, takesSnapshots, takesRestores } = admin;
  const needsCertificate = tls?.clientAuth === 'need' && !takesPlain;
  if (needsCertificate || LOOPBACK.test(canonicalHost(host))) return null;
  const powers = [
    ...(takesSnapshots ? ['download all data'] : []),
    ...(takesRestores ? ['replace the data of a standalone server'] : []),
    'disconnect clients',
  ];
  return (
    `Anyone who reaches the AdminServer at ${host} can ${powers.join(', ')}, because "/" grants ` +
    'all permissions to world:anyone. Restrict that ACL, or set admin.serverAddress=127.0.0.1'
  );
}

/** Null without the Prometheus provider. */
export function metricsPlace(values: ConfigValues): HttpPlace | null {
  if (!PROMETHEUS.test(values.get('metricsProvider.className'))) return null;
  const port = values.get('metricsProvider.httpPort');
  return port < 0 ? null : { host: values.get('metricsProvider.httpHost'), port };
}
