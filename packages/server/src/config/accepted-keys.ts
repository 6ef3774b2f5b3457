/**
 * ZooKeeper's keys that this server reads and checks as ZooKeeper does, but does not act upon: a
 * zoo.cfg of an existing ensemble must start. Where a value asks for something that would be
 * missed, it is told of (`warn`); where leaving it out would take away protection that the operator
 * relies on, the server refuses (`refuse`).
 *
 *   key | property | rule | effect and value | about
 *
 * Property: `=` is `zookeeper.` before the key, `-` none, `.` the key itself, which zoo.cfg cannot
 * set. Value: `*` is any.
 */

import {
  anyText,
  lenientBool,
  lenientInt,
  type Rule,
  type RuleCode,
  strictBool,
  strictInt,
} from './parse-rules.ts';
import { type ConfigKey, KEYS } from './server-keys.ts';

export interface AcceptedKey extends ConfigKey<unknown> {
  readonly effect: 'none' | 'warn' | 'refuse';
  /** The value at which `effect` applies, whatever its case; `*` is any. */
  readonly trigger: string;
  /** Why it has no effect. */
  readonly meaning: string;
}

const TABLE = `
ssl.sslProvider | = | - | none | there is one implementation of TLS
ssl.server.trustStore.location | = | - | warn * | it stops the start if TLS is in use
ssl.server.trustStore.password | = | - | none | there is one trust store
ssl.server.trustStore.passwordPath | = | - | none | there is one trust store
ssl.server.trustStore.type | = | - | none | there is one trust store
ssl.allowReverseDnsLookup | = | b | warn true | names are never taken from a reverse lookup
ssl.handshakeDetectionTimeoutMillis | = | i | none | a silent connection is closed after 10 s
ssl.context.supplier.class | = | - | refuse * | there are no classes to load
ssl.quorum.server.trustStore.location | = | - | warn * | it stops the start if TLS is in use
ssl.quorum.server.trustStore.password | = | - | none | one trust store is for both directions
ssl.quorum.server.trustStore.passwordPath | = | - | none | one trust store is for both directions
ssl.quorum.server.trustStore.type | = | - | none | one trust store is for both directions
ssl.quorum.client.keyStore.location | = | - | warn * | it stops the start if TLS is in use
ssl.quorum.client.keyStore.password | = | - | none | one key store is for both directions
ssl.quorum.client.keyStore.passwordPath | = | - | none | one key store is for both directions
ssl.quorum.client.keyStore.type | = | - | none | one key store is for both directions
ssl.quorum.allowReverseDnsLookup | = | b | none | names are never taken from a reverse lookup
ssl.quorum.context.supplier.class | = | - | refuse * | there are no classes to load
quorum.cnxn.threads.size | - | N | none | there are no threads to size
requireKerberosConfig | = | b | none | the library of the system finds its configuration
kerberos.canonicalizeHostNames | = | b | none | clients choose the name
kerberos.minReLoginTimeMs | = | i | none | a server needs its keytab alone
jaasLoginRenew | = | - | none | a server needs its keytab alone
kinit | = | - | none | a server needs its keytab alone
kerberos.shutdownTimeoutMs | = | i | none | a server needs its keytab alone
server.realm | = | - | none | the principal has its realm
requireClientAuthScheme | = | - | warn * | no server reads it, see sessionRequireClientSASLAuth
IPAuthenticationProvider.usexforwardedfor | = | b | warn true | an address is that of the connection
audit.impl.class | = | - | none | there is one audit log
observer.syncEnabled | = | b | none | an observer always keeps its history on disk
syncEnabled | - | B | none | an observer always keeps its history on disk
oraclePath | - | - | warn * | two servers need each other
multiAddress.enabled | - | B | none | the property of that name decides
multiAddress.reachabilityCheckEnabled | = | B | none | addresses are tried in order
multiAddress.reachabilityCheckTimeoutMs | = | N | none | addresses are tried in order
connectToLearnerMasterLimit | - | N | none | initLimit bounds the connection
admin.httpVersion | = | i | none | it is always HTTP/1.1
metricsProvider.httpsPort | - | - | warn * | metrics are served over plain HTTP alone
metricsProvider.numWorkerThreads | - | - | none | there are no threads to size
metricsProvider.maxQueueSize | - | - | none | there are no threads to size
metricsProvider.workerShutdownTimeoutMs | - | - | none | there are no threads to wait for
metricsProvider.prometheusMetricsSummaryRotateIntervalSeconds | - | - | none | they are of minutes
metricsProvider.ssl.keyStore.location | - | - | none | metrics are served over plain HTTP alone
metricsProvider.ssl.keyStore.password | - | - | none | metrics are served over plain HTTP alone
metricsProvider.ssl.keyStore.type | - | - | none | metrics are served over plain HTTP alone
metricsProvider.ssl.trustStore.location | - | - | none | metrics are served over plain HTTP alone
metricsProvider.ssl.trustStore.password | - | - | none | metrics are served over plain HTTP alone
metricsProvider.ssl.trustStore.type | - | - | none | metrics are served over plain HTTP alone
metricsProvider.ssl.enabledProtocols | - | - | none | metrics are served over plain HTTP alone
metricsProvider.ssl.ciphersuites | - | - | none | metrics are served over plain HTTP alone
metricsProvider.ssl.need.client.auth | - | - | none | metrics are served over plain HTTP alone
metricsProvider.ssl.want.client.auth | - | - | none | metrics are served over plain HTTP alone
metricsProvider.exportJvmInfo | - | - | none | there is no JVM
jvm.pause.monitor | - | B | none | there is no JVM
jvm.pause.warn-threshold.ms | - | N | none | there is no JVM
jvm.pause.info-threshold.ms | - | N | none | there is no JVM
jvm.pause.sleep.time.ms | - | N | none | there is no JVM
jmx.log4j.disable | = | b | none | there is no JVM
jmx.log4j.mbean | = | - | none | there is no JVM
flushDelay | = | i | none | a write is flushed when the disk is free
maxWriteQueuePollTime | = | i | none | a write is flushed when the disk is free
maxBatchSize | = | i | none | whatever waits for the disk goes together
forceSnapshotSync | = | b | none | a learner gets a snapshot when it needs one
emulate353TTLNodes | = | b | warn true | the owner encoding of 3.5.3 is not supported
enableEagerACLCheck | = | b | none | ACLs are checked by the leader
multiRead.maxOps | = | i | none | zabra.clientOutputBytesMax bounds every answer
multiRead.maxResponseBytes | = | i | none | zabra.clientOutputBytesMax bounds every answer
maxResponseCacheSize | = | i | none | there is no cache of responses
maxGetChildrenResponseCacheSize | = | i | none | there is no cache of responses
intBufferStartingSizeBytes | = | i | none | buffers grow as needed
request_throttle_stall_time | = | i | none | requests that wait go on as soon as they may
request_throttler.shutdownTimeout | = | i | none | requests that wait are dropped at the end
nio.numSelectorThreads | = | i | none | there are no threads to size
nio.numWorkerThreads | = | i | none | there are no threads to size
nio.directBufferBytes | = | i | none | there are no buffers of threads
nio.sessionlessCnxnTimeout | = | i | none | it is always 10 s
nio.shutdownTimeout | = | i | none | there are no threads to wait for
serverCnxnFactory | = | - | none | there is one implementation of the client port
netty.advancedFlowControl.enabled | = | b | none | slow clients are always held up
netty.server.earlyDropSecureConnectionHandshakes | = | b | none | their number is bounded
follower.nodelay | . | b | none | packets between servers are never delayed
leader.nodelay | . | b | none | packets between servers are never delayed
commitProcessor.numWorkerThreads | = | i | none | there are no threads to size
commitProcessor.maxReadBatchSize | = | i | none | there are no threads to size
commitProcessor.maxCommitBatchSize | = | i | none | there are no threads to size
commitProcessor.shutdownTimeout | = | i | none | there are no threads to wait for
fastleader.minNotificationInterval | = | i | none | it is always 200 ms
fastleader.maxNotificationInterval | = | i | none | it is always 2 s
quorumCnxnTimeoutMs | = | i | none | a dead connection is found by what is missing from it
electionPortBindRetry | = | i | none | it is always 3
leader.maxTimeToWaitForEpoch | = | i | none | initLimit bounds the wait
leader.maxConcurrentSnapSyncs | = | i | none | memory bounds the learners that sync at once
leader.maxConcurrentDiffSyncs | = | i | none | memory bounds the learners that sync at once
leader.ackLoggingFrequency | = | i | none | acknowledgements are not logged
leader.closeSocketAsync | = | b | none | sockets never block
learner.closeSocketAsync | = | b | none | sockets never block
learner.asyncSending | = | b | none | sockets never block
leaderConnectDelayDuringRetryMs | = | i | none | it is always 100 ms
observer.reconnectDelayMs | = | i | none | an observer connects at once
observer.election.DelayMs | = | i | none | an observer connects at once
follower.skipLearnerRequestToNextProcessor | = | b | none | there are no processors
forward_learner_requests_to_commit_processor_disabled | = | b | none | there are no processors
watchManagerName | = | - | none | there is one implementation of watches
watcherCleanThreadsNum | = | i | none | dead watches are removed at once
watcherCleanThreshold | = | i | none | dead watches are removed at once
watcherCleanIntervalInSeconds | = | i | none | dead watches are removed at once
maxInProcessingDeadWatchers | = | i | none | dead watches are removed at once
bitHashCacheSize | = | i | none | there is one implementation of watches
messageTracker.Enabled | = | b | none | packets are not kept
messageTracker.BufferSize | = | i | none | packets are not kept
pathStats.enabled | = | b | none | paths are not sampled
test.allowDiscontinuousProposals | = | b | none | it is a hook for tests
`;

const RULES: Readonly<Partial<Record<RuleCode, Rule<unknown>>>> = {
  N: strictInt(0),
  B: strictBool(false),
  i: lenientInt(0),
  b: lenientBool(false),
  '-': anyText(),
};

export const ACCEPTED_KEYS: readonly AcceptedKey[] = TABLE.trim().split('\n').map(readRow);

/** Those that the server acts upon, and these. */
export const ALL_KEYS: readonly ConfigKey<unknown>[] = [...Object.values(KEYS), ...ACCEPTED_KEYS];

/** Families of keys that are accepted as a whole, whatever comes behind the prefix. */
export const ACCEPTED_PREFIXES: readonly string[] = ['authProvider.', 'superUser.', 'pathStats.'];

/** Whether the value asks for something that is not there. */
export function isTriggered({ effect, trigger }: AcceptedKey, value: string): boolean {
  if (effect === 'none' || value === '') return false;
  return trigger === '*' || value.toLowerCase() === trigger;
}

function readRow(line: string): AcceptedKey {
  const [name = '', property = '', code = '', effectAndTrigger = '', meaning = ''] = line
    .split('|')
    .map((cell) => cell.trim());
  const [effect = '', trigger = ''] = effectAndTrigger.split(' ');
  const rule = RULES[code as RuleCode];
  if (rule === undefined) throw new Error(`No rule ${code} for ${name}`);
  const isPropertyOnly = property === '.';
  return {
    key: isPropertyOnly ? null : name,
    property: isPropertyOnly ? name : property === '=' ? `zookeeper.${name}` : null,
    rule,
    effect: effect as AcceptedKey['effect'],
    trigger,
    meaning,
  };
}
