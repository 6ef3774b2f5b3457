/**
 * ServerSettings holds the validated configuration in two immutable parts. `peer` configures the
 * replication and request processing logic. `edge` configures the I/O around that logic:
 * directories, sockets, TLS, HTTP ports and logging.
 */

import type { PeerConfig } from '../peer/api/peer-config.ts';
import type { LogEvent } from '../peer/api/ready.ts';
import type { AdminSettings, HttpAddress } from './admin-settings.ts';
import type { KerberosLogins } from './authentication-settings.ts';
import type { DataDirectories } from './data-directories.ts';
import type { LogPlan } from './log-plan.ts';
import type { QuorumTlsSettings, TlsSettings } from './tls-settings.ts';

export interface EdgeSettings {
  readonly directories: DataDirectories;
  readonly datadirAutocreate: boolean;
  /** Decimal, or empty for a server without `myid`. */
  readonly myid: string;
  /** Path of zoo.cfg if reconfigurations are written to it, else null. */
  readonly configFile: string | null;
  /** The first reconfiguration will remove the server list from zoo.cfg. */
  readonly backsUpConfig: boolean;
  /** 0 uses the system default. */
  readonly clientBacklog: number;
  readonly clientKeepAlive: boolean;
  readonly linkKeepAlive: boolean;
  readonly sharedReads: boolean;
  /** How many threads own the sockets of clients; with 0, the main thread does. */
  readonly ioThreadCount: number;
  readonly writesDirectly: boolean;
  /** Null if no client port accepts TLS. */
  readonly tls: TlsSettings | null;
  /** Null if the quorum and election ports do not accept TLS. */
  readonly quorumTls: QuorumTlsSettings | null;
  /** The member ports admit only the hosts of the member list. */
  readonly admitsListedOnly: boolean;
  /** Null if Kerberos is not used. */
  readonly kerberos: KerberosLogins | null;
  /** A synced log write that takes longer causes a warning. */
  readonly slowLogWriteMs: number;
  /** Null when there is no health port. */
  readonly health: HttpAddress | null;
  /** Null when there is no AdminServer. */
  readonly admin: AdminSettings | null;
  /** The Prometheus port, in addition to the health port; null if there is none. */
  readonly metrics: HttpAddress | null;
  /** The ZooKeeper version whose metric names are used. */
  readonly metricNames: '3.9' | '3.10';
  /** System properties, those of `zoo.cfg` included. */
  readonly properties: ReadonlyMap<string, string>;
  /** The text of `zoo.cfg` as it was read. */
  readonly configText: string;
  readonly logFormat: 'log4j' | 'json';
  readonly logPlan: LogPlan;
  /** The memory budget; 0 for none. */
  readonly memoryBytes: number;
  /** `zabra.memoryLimit`; 0 uses the limit of the container or the machine. */
  readonly memoryLimitBytes: number;
}

export interface ServerSettings {
  readonly peer: PeerConfig;
  readonly edge: EdgeSettings;
  /** A hash of each key's value, to find out which keys a later reading has changed. */
  readonly keyDigests: ReadonlyMap<string, string>;
  /** The files that the settings come from, or would come from if they existed. */
  readonly sourceFiles: readonly string[];
  /** Log events from reading the configuration, in order. */
  readonly notes: readonly LogEvent[];
}
