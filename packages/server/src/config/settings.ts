/**
 * ServerSettings: everything that a configuration says, checked, as two frozen parts. `peer` is
 * what the machine knows; `edge` is what the world around it needs to carry the machine.
 */

import type { PeerConfig } from '../peer/api/peer-config.ts';
import type { LogEvent } from '../peer/api/ready.ts';
import type { AdminSettings, HttpPlace } from './admin-settings.ts';
import type { KerberosLogins } from './authentication-settings.ts';
import type { DataDirectories } from './data-directories.ts';
import type { LogPlan } from './log-plan.ts';
import type { QuorumTlsSettings, TlsSettings } from './tls-settings.ts';

export interface EdgeSettings {
  readonly directories: DataDirectories;
  readonly datadirAutocreate: boolean;
  /** Decimal, or empty for a server without `myid`. */
  readonly myid: string;
  /** Path of the zoo.cfg that changes of the ensemble are written to; null when there are none. */
  readonly configFile: string | null;
  /** The first change of the ensemble will take the server list out of zoo.cfg. */
  readonly backsUpConfig: boolean;
  /** 0 is the default of the system. */
  readonly clientBacklog: number;
  readonly clientKeepAlive: boolean;
  readonly linkKeepAlive: boolean;
  readonly sharedReads: boolean;
  readonly writesDirectly: boolean;
  /** Null when no port for clients takes TLS. */
  readonly tls: TlsSettings | null;
  /** Null when the ports between servers do not take TLS. */
  readonly quorumTls: QuorumTlsSettings | null;
  /** Null where nobody comes by Kerberos. */
  readonly kerberos: KerberosLogins | null;
  /** A synced log write that takes longer is told of, ms. */
  readonly slowLogWriteMs: number;
  /** Null when there is no health port. */
  readonly health: HttpPlace | null;
  /** Null when there is no AdminServer. */
  readonly admin: AdminSettings | null;
  /** Where Prometheus finds the metrics, beside the health port; null for nowhere. */
  readonly metrics: HttpPlace | null;
  /** Of which ZooKeeper the names of metrics are. */
  readonly metricNames: '3.9' | '3.10';
  /** System properties, those of `zoo.cfg` included. */
  readonly properties: ReadonlyMap<string, string>;
  /** Of `zoo.cfg`, as it was read. */
  readonly configText: string;
  readonly logFormat: 'log4j' | 'json';
  readonly logPlan: LogPlan;
  /** 0 is none. */
  readonly memoryBytes: number;
  /** `zabra.memoryLimit`; 0: that of the container or the machine. */
  readonly memoryLimitBytes: number;
}

export interface ServerSettings {
  readonly peer: PeerConfig;
  readonly edge: EdgeSettings;
  /** What reading the configuration has to say, for the log, in order. */
  readonly notes: readonly LogEvent[];
}
