/**
 * Builds a server's immutable settings from validated values: converts units, interprets keywords,
 * and fills in defaults that depend on other keys. `zoo-cfg.ts` validates the values first.
 */

import fs from 'node:fs';
import path from 'node:path';
import { COUNTER_MAX, JUTE_MAXBUFFER_EXTRA_MIN } from '@zabra/protocol';
import type { AuthenticationConfig } from '../peer/api/authentication-config.ts';
import type { PeerConfig } from '../peer/api/peer-config.ts';
import type { QuorumAuthConfig } from '../peer/api/quorum-auth-config.ts';
import type { ReaperConfig } from '../peer/api/reaper-config.ts';
import type { ThrottleConfig } from '../peer/api/throttle-config.ts';
import type { ClientAddress, EnsembleConfig } from '../zab/ensemble-config.ts';
import {
  adminAsksCertificates,
  adminSettings,
  type HttpAddress,
  metricsAddress,
} from './admin-settings.ts';
import {
  authenticationSettings,
  type KerberosLogins,
  kerberosLogins,
  quorumAuthConfig,
} from './authentication-settings.ts';
import type { ConfigValues } from './config-values.ts';
import { note } from './configuration.ts';
import { dataDirectories, initializeMarkerPath } from './data-directories.ts';
import { versionOf } from './ensemble-section.ts';
import { flagFilesIn } from './flag-files.ts';
import { keyDigests } from './key-digests.ts';
import { logConfigFiles, logSettings } from './log-settings.ts';
import { processSurroundings, userName } from './process-environment.ts';
import type { EdgeSettings, ServerSettings } from './settings.ts';
import {
  type QuorumTlsSettings,
  quorumTlsSettings,
  type TlsSettings,
  tlsSettings,
} from './tls-settings.ts';

/** Transport and authentication settings for clients and other servers. */
export interface SecuritySettings {
  readonly tls: TlsSettings | null;
  readonly authentication: AuthenticationConfig;
  readonly quorumTls: QuorumTlsSettings | null;
  readonly quorumAuth: QuorumAuthConfig | null;
  /** Null if Kerberos is not used. */
  readonly kerberos: KerberosLogins | null;
}

/** This server's identity, as determined during validation. */
export interface Identity {
  readonly myid: number | null;
  /** Null for a standalone server. */
  readonly ensemble: EnsembleConfig | null;
  /** A configuration that was proposed but not committed before this start. */
  readonly proposed: EnsembleConfig | null;
  /** Absolute path of zoo.cfg if reconfigurations are written to it, else null. */
  readonly configFile: string | null;
  readonly client: ClientAddress | null;
  readonly secureClient: ClientAddress | null;
  readonly security: SecuritySettings;
  readonly minSessionTimeoutMs: number;
  readonly maxSessionTimeoutMs: number;
}

/** A standalone server's ID, regardless of `myid`. It is the high byte of its session IDs. */
const STANDALONE_SID = 1;
/** Minimum number of snapshots that purging keeps. */
export const SNAP_RETAIN_MIN = 3;
/** Bounds the time that a restart spends replaying the log. */
const REPLAYED_ENTRIES_MAX = 3_000_000;
const SNAP_COUNT_MIN = 2;
const READ_ONLY_AFTER_MS_MIN = 2000;
const KIB = 1024;
const OFF = -1;

export function securitySettings(
  values: ConfigValues,
  hasSecurePort: boolean,
  isMember: boolean,
): SecuritySettings {
  const tls = tlsSettings(values, hasSecurePort);
  return {
    tls,
    // The `x509` scheme is available only with TLS.
    authentication: authenticationSettings(values, tls !== null || adminAsksCertificates(values)),
    quorumTls: isMember ? quorumTlsSettings(values) : null,
    quorumAuth: isMember ? quorumAuthConfig(values) : null,
    kerberos: kerberosLogins(values, isMember),
  };
}

export function buildSettings(
  values: ConfigValues,
  identity: Identity,
  notes: ServerSettings['notes'],
  versionText: string,
): ServerSettings {
  const edge = edgeSettings(values, identity);
  const peer = peerConfig(values, identity, edge, versionText);
  const all = [...notes, ...values.warnings.map((message) => note('warn', message))];
  return Object.freeze({
    peer: Object.freeze(peer),
    edge: Object.freeze(edge),
    keyDigests: keyDigests(values),
    sourceFiles: sourceFiles(values),
    notes: all,
  });
}

function sourceFiles(values: ConfigValues): string[] {
  const { configFile } = values;
  const own = configFile === null ? [] : [configFile, ...flagFilesIn(path.dirname(configFile))];
  const jaas = values.get('java.security.auth.login.config');
  return [...own, ...(jaas === '' ? [] : [jaas]), ...logConfigFiles(values)];
}

function edgeSettings(values: ConfigValues, identity: Identity): EdgeSettings {
  const [host, port] = [values.get('zabra.healthAddress'), values.get('zabra.healthPort')];
  const needed = neededAddresses(values, identity);
  return {
    directories: dataDirectories(values.get('dataDir'), values.get('dataLogDir')),
    datadirAutocreate: values.get('datadir.autocreate'),
    myid: identity.ensemble === null ? '' : String(identity.myid),
    configFile: identity.configFile,
    backsUpConfig: identity.configFile !== null && values.dynamicEntries.length > 0,
    clientBacklog: Math.max(0, values.get('clientPortListenBacklog')),
    clientKeepAlive: values.get('clientTcpKeepAlive'),
    linkKeepAlive: values.get('tcpKeepAlive'),
    sharedReads: values.get('zabra.sharedReadBuffer'),
    ioThreadCount: values.get('zabra.ioThreads'),
    writesDirectly: values.get('zabra.directLog'),
    tls: identity.security.tls,
    quorumTls: identity.security.quorumTls,
    admitsListedOnly: values.get('zabra.listedMembersOnly') && hasOpenMemberPorts(identity),
    kerberos: identity.security.kerberos,
    slowLogWriteMs: values.get('fsync.warningthresholdms'),
    health: port < 0 ? null : { host, port },
    admin: adminSettings(values, needed),
    metrics: metricsAddress(values, needed),
    metricNames: values.get('zabra.metricNames'),
    properties: values.shownProperties,
    configText: values.shownLines,
    logFormat: values.get('zabra.log'),
    logPlan: logSettings(values),
    memoryBytes: values.get('zabra.memory'),
    memoryLimitBytes: values.get('zabra.memoryLimit'),
  };
}

/** With TLS or SASL between members, a certificate or a login decides who is admitted. */
function hasOpenMemberPorts({ ensemble, security }: Identity): boolean {
  return ensemble !== null && security.quorumTls === null && security.quorumAuth === null;
}

/** Where this server listens for clients and for other members. */
function neededAddresses(values: ConfigValues, identity: Identity): HttpAddress[] {
  const { client, secureClient, ensemble, myid } = identity;
  const own = ensemble?.members.find(({ sid }) => sid === myid)?.addresses ?? [];
  const between = own.flatMap(({ host, quorumPort, electionPort }) => {
    const ports = [quorumPort, electionPort, values.get('observerMasterPort')];
    return ports.map((port) => ({ host: values.get('quorumListenOnAllIPs') ? '::' : host, port }));
  });
  return [client, secureClient, ...between].filter((place) => place !== null);
}

// oxlint-disable-next-line max-lines-per-function -- one table
function peerConfig(
  values: ConfigValues,
  identity: Identity,
  edge: EdgeSettings,
  versionText: string,
): PeerConfig {
  const { directories } = edge;
  const { ensemble } = identity;
  // Allow time for a normal election first, as Apache's server does.
  const readOnlyAfterMs = Math.max(READ_ONLY_AFTER_MS_MIN, values.get('tickTime'));
  return {
    sid: ensemble === null ? STANDALONE_SID : (identity.myid ?? STANDALONE_SID),
    ensemble,
    proposedEnsemble: identity.proposed,
    // Port -1 has no listener; `conf` prints it as it is.
    clientAddress: identity.client ?? { host: '0.0.0.0', port: -1 },
    secureClientAddress: identity.secureClient,
    tickTimeMs: values.get('tickTime'),
    initLimitTicks: values.get('initLimit'),
    syncLimitTicks: values.get('syncLimit'),
    minSessionTimeoutMs: identity.minSessionTimeoutMs,
    maxSessionTimeoutMs: identity.maxSessionTimeoutMs,
    localSessionsEnabled: values.get('localSessionsEnabled'),
    localSessionsUpgradingEnabled: values.get('localSessionsUpgradingEnabled'),
    readOnlyAfterMs: values.get('readonlymode.enabled') ? readOnlyAfterMs : OFF,
    maxClientCnxns: values.get('maxClientCnxns'),
    maxCnxns: values.get('maxCnxns'),
    globalOutstandingLimit: outstandingLimit(values.get('globalOutstandingLimit'), ensemble),
    juteMaxBufferBytes: values.get('jute.maxbuffer'),
    juteExtraBytes: juteExtraBytes(values),
    throttle: throttleConfig(values),
    reaper: reaperConfig(values),
    clientOutputBytesMax: values.get('zabra.clientOutputBytesMax'),
    fourLetterWords: fourLetterWords(values),
    connectionLog: values.get('zabra.connectionLog'),
    auditEnabled: values.get('audit.enable'),
    userName: userName(),
    digestEnabled: values.get('digest.enabled'),
    extendedTypesEnabled: values.get('extendedTypesEnabled'),
    closeSessionTxnEnabled: values.get('closeSessionTxn.enabled'),
    reconfigEnabled: values.get('reconfigEnabled'),
    standaloneEnabled: values.get('standaloneEnabled'),
    multiAddressEnabled: values.get('zookeeper.multiAddress.enabled'),
    enforceQuota: values.get('enforceQuota'),
    skipAcl: values.get('skipACL'),
    superDigest: values.get('DigestAuthenticationProvider.superDigest'),
    keeper: keeperOptions(values),
    authentication: identity.security.authentication,
    quorumAuth: identity.security.quorumAuth,
    snapCount: Math.max(SNAP_COUNT_MIN, values.get('snapCount')),
    ...(values.has('snapCount') ? {} : { snapCountMax: REPLAYED_ENTRIES_MAX }),
    snapSizeLimitBytes: values.get('snapSizeLimitInKb') * KIB,
    txnLogSizeLimitBytes: values.get('txnLogSizeLimitInKb') * KIB,
    preAllocBytes: values.get('preAllocSize') * KIB,
    commitLogCount: values.get('commitLogCount'),
    snapshotSizeFactor: values.get('snapshotSizeFactor'),
    forceSync: values.get('forceSync'),
    autopurgeRetainCount: Math.max(SNAP_RETAIN_MIN, values.get('autopurge.snapRetainCount')),
    autopurgeIntervalMs: Math.max(0, values.get('autopurge.purgeInterval')),
    snapshotTrustEmpty: values.get('snapshot.trust.empty'),
    serializeLastProcessedZxid: values.get('serializeLastProcessedZxid.enabled'),
    dbAutocreate: values.get('db.autocreate'),
    leaderServes: values.get('leaderServes'),
    electionConnectTimeoutMs: values.get('cnxTimeout'),
    leaderDialTicks: values.get('connectToLearnerMasterLimit'),
    failureDetectionMs: values.get('zabra.failureDetectionMs'),
    keepClientsMs: values.get('zabra.keepClientsMs') ?? Number.POSITIVE_INFINITY,
    followersCommit: values.get('zabra.followerCommit'),
    sessionPasswords: values.get('zabra.sessionPasswords'),
    zxidsPerEpoch: values.get('zabra.zxidsPerEpoch') || COUNTER_MAX - 1,
    electionBindRetries: values.get('electionPortBindRetry') || Infinity,
    quorumListenOnAllIps: values.get('quorumListenOnAllIPs'),
    observerMasterPort: values.get('observerMasterPort'),
    observerMasterBytesMax: values.get('observerMaster.sizeLimit'),
    autoRepair: values.get('zabra.autoRepair'),
    scrubIntervalMs: values.get('zabra.scrubIntervalMs'),
    scrubBytesPerSecond: values.get('zabra.scrubBytesPerSecond'),
    // A server without an ID is not a member; it is inspecting a copy of the data.
    mayGoOnAlone: identity.myid === null || values.get('zabra.alone'),
    emptyNeedsAllVoters: values.get('zabra.emptyNeedsAllVoters'),
    isSecureOnly: values.get('zabra.secureOnly'),
    publicZnodeNames: values.get('zabra.publicZnodeNames'),
    configVersionMin: versionOf(values.get('zabra.formerConfigFile')),
    initializeMarker: fs.existsSync(initializeMarkerPath(directories)),
    dataDir: directories.snap,
    dataLogDir: directories.log,
    versionText,
    memoryBudgetBytes: edge.memoryBytes,
    ...processSurroundings(edge.memoryBytes),
  };
}

/** ZooKeeper shares the limit among the followers of an ensemble of more than two voters. */
function outstandingLimit(limit: number, ensemble: EnsembleConfig | null): number {
  const voters = ensemble?.members.filter(({ role }) => role === 'participant').length ?? 1;
  return voters > 2 ? Math.max(1, Math.floor(limit / (voters - 1))) : limit;
}

function fourLetterWords(values: ConfigValues): ReadonlySet<string> {
  const readOnly = values.get('readonlymode.enabled') ? ['isro'] : [];
  return new Set(['srvr', ...readOnly, ...values.get('4lw.commands.whitelist')]);
}

function keeperOptions(values: ConfigValues): PeerConfig['keeper'] {
  if (!values.get('zabra.keeperExtensions')) return null;
  return { availabilityZone: values.get('zabra.keeperAvailabilityZone') };
}

function reaperConfig(values: ConfigValues): ReaperConfig {
  return {
    checkIntervalMs: Math.max(1, values.get('znode.container.checkIntervalMs')),
    deletionsPerMinuteMax: Math.max(1, values.get('znode.container.maxPerMinute')),
    neverUsedMsMax: Math.max(0, values.get('znode.container.maxNeverUsedIntervalMs')),
  };
}

/** How many bytes a transaction may exceed the request size limit by. */
function juteExtraBytes(values: ConfigValues): number {
  const bytes = values.get('jute.maxbuffer.extrasize') ?? values.get('jute.maxbuffer');
  return Math.max(bytes, JUTE_MAXBUFFER_EXTRA_MIN);
}

function throttleConfig(values: ConfigValues): ThrottleConfig {
  const threshold = values.get('largeRequestThreshold');
  const localWeight = values.get('connection_throttle_local_session_weight');
  return {
    largeRequestBytes: threshold > 0 ? threshold : OFF,
    largeRequestBytesMax: values.get('largeRequestMaxBytes'),
    requestsMax: Math.max(0, values.get('request_throttle_max_requests')),
    dropsStale: values.get('request_throttle_drop_stale'),
    isStaleWhenClosed: values.get('request_stale_connection_check'),
    isStaleWhenLate: values.get('request_stale_latency_check'),
    waitMsMax: Math.max(0, values.get('throttled_op_wait_time')),
    connections: {
      tokensMax: Math.max(0, values.get('connection_throttle_tokens')),
      fillMs: Math.max(1, values.get('connection_throttle_fill_time')),
      fillTokens: Math.max(0, values.get('connection_throttle_fill_count')),
      freezeMs: Math.max(OFF, values.get('connection_throttle_freeze_time')),
      dropIncrease: values.get('connection_throttle_drop_increase'),
      dropDecrease: values.get('connection_throttle_drop_decrease'),
      decreaseRatio: values.get('connection_throttle_decrease_ratio'),
      isWeighted: values.get('connection_throttle_weight_enabled'),
      newWeight: Math.max(localWeight, values.get('connection_throttle_global_session_weight')),
      localWeight,
      renewWeight: Math.max(localWeight, values.get('connection_throttle_renew_session_weight')),
    },
  };
}
