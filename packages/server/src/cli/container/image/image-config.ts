/**
 * Translates the environment variables of a container image into the configuration files and server
 * flags that the image's entry point needs. This code does no I/O, except that it reads the secret
 * files that the variables name.
 */

import { refusal } from '../../../config/config-error.ts';
import { splitFlags } from '../../../config/jvm-flags.ts';
import { checkHeapVariables, fitHeap } from '../../../host/memory-limit.ts';
import { serverLine } from '../../../host/server-files.ts';
import {
  FIRST_ORDINAL_VARIABLE,
  firstOrdinal,
  type HostName,
  podIdentity,
} from '../pod/pod-identity.ts';
import type { Variables } from '../pod/pod-options.ts';
import { logins } from './image-logins.ts';
import { ImageVariables, MAIN_LINES, MORE_LINES } from './image-variables.ts';

export type ImageConfig = ReturnType<typeof imageConfig>;

/** The default heap size of Apache's scripts. */
const HEAP_DEFAULT = '1000M';
const METRICS_PORT = '7000';
/** Prefixes of variables that only configure the JVM. */
const IGNORED_PREFIXES = ['JMX', 'KAFKA_JMX', 'KAFKA_GC', 'KAFKA_JVM', 'KAFKA_LOG4J'] as const;

export function imageConfig(environment: Variables, hostName: HostName, memoryLimitBytes: number) {
  checkHeapVariables(environment, memoryLimitBytes);
  const variables = new ImageVariables(environment);
  const confDir = variables.text('ZOO_CONF_DIR') || '/conf';
  const { jaas, lines: loginLines } = logins(variables);
  const { lines: servers, id } = imageServers(variables, hostName);
  const main = new Map(MAIN_LINES.map((line) => [line[0], variables.setting(line)]));
  const more = MORE_LINES.map((line) => [line[0], variables.setting(line)] as const);
  // Values are not escaped, because users already write them in zoo.cfg syntax.
  const asLine = ([key, value]: readonly [string, string]) => `${key}=${value}`;
  const lines = [
    ...[...main].map(asLine),
    ...servers,
    ...more.filter(([, value]) => value !== '').map(asLine),
    ...metricsLines(variables),
    ...tlsLines(variables),
    ...loginLines,
    ...keyedLines(variables),
  ];
  return {
    confDir,
    dataDir: main.get('dataDir') ?? '',
    zooCfg: `${lines.join('\n')}\n`,
    /** The text of the JAAS file; empty if there is none. */
    jaas,
    id,
    /** For SERVER_JVMFLAGS. */
    flags: serverFlags(variables, jaas === '' ? '' : `${confDir}/zoo_jaas.conf`, memoryLimitBytes),
    /** Variables that are set but have no effect. */
    ignored: IGNORED_PREFIXES.flatMap((prefix) => variables.namesOf(prefix)),
  };
}

/** Bitnami's `ZOO_CFG_a_b=c` is the line `a.b=c`; `ZOO_CFG_EXTRA` holds whole lines. */
export function keyedLines(variables: ImageVariables): readonly string[] {
  const prefix = 'ZOO_CFG_';
  const names = variables.namesOf(prefix).filter((name) => name !== 'ZOO_CFG_EXTRA');
  const lines = names.map(
    (name) => `${name.slice(prefix.length).replaceAll('_', '.')}=${variables.text(name)}`,
  );
  return [...lines, ...splitFlags(variables.text('ZOO_CFG_EXTRA'))];
}

/** Metrics are served on the health port, not on a separate one. */
function metricsLines(variables: ImageVariables): readonly string[] {
  if (!variables.isOn('ZOO_ENABLE_PROMETHEUS_METRICS')) return [];
  const port = variables.text('ZOO_PROMETHEUS_METRICS_PORT_NUMBER') || METRICS_PORT;
  return [`zabra.healthPort=${port}`];
}

function serverFlags(
  variables: ImageVariables,
  jaasFile: string,
  memoryLimitBytes: number,
): readonly string[] {
  const flags = [heapFlag(variables, memoryLimitBytes)];
  const level = variables.text('ZOO_LOG_LEVEL').toLowerCase();
  if (level !== '') flags.push(`-Dzabra.logLevel=${level}`);
  const logger = variables.text('ZOO_LOG4J_PROP').replace(/\s/g, '');
  if (logger !== '') flags.push(`-Dzookeeper.root.logger=${logger}`);
  if (jaasFile !== '') flags.push(`-Djava.security.auth.login.config=${jaasFile}`);
  return flags;
}

/**
 * Bitnami's value is in MiB. Its chart's default exceeds the chart's memory limit, so the value is
 * capped. Confluent's variable holds JVM flags, from which the server picks those it supports.
 */
function heapFlag(variables: ImageVariables, limitBytes: number): string {
  const mib = variables.text('ZOO_HEAP_SIZE');
  if (mib !== '') {
    const text = /^\d{1,7}$/.test(mib) ? `${mib}M` : mib;
    return `-Xmx${fitHeap(text, false, limitBytes, 'ZOO_HEAP_SIZE').text}`;
  }
  const options = variables.text('KAFKA_HEAP_OPTS');
  return options || `-Xmx${fitHeap(HEAP_DEFAULT, false, limitBytes, '').text}`;
}

const SERVER_LINE = /^server\.(\d+)=\S+$/;
const BARE = /^(\[[^\]\s]+\]|[^:\s]+):(\d+):(\d+)(?::(participant|observer))?(?:::(\d+))?$/;
const CLIENT_PORT = '2181';
const ID_MAX = 255;
const REPLICAS_MAX = 255;

/**
 * Returns the server lines of zoo.cfg and this server's ID. Accepts the variables of these images:
 *
 *   docker-library   ZOO_SERVERS="server.1=a:2888:3888;2181 server.2=..."   ZOO_MY_ID
 *   bitnami          ZOO_SERVERS="a:2888:3888::1,b:2888:3888::2"            ZOO_SERVER_ID
 *   Confluent        ZOOKEEPER_SERVERS="a:2888:3888;b:2888:3888"            ZOOKEEPER_SERVER_ID
 *   ours             ZOO_REPLICAS=3, with names and id from the host name of a pod
 */
function imageServers(
  variables: ImageVariables,
  hostName: HostName,
): { readonly lines: readonly string[]; readonly id: number } {
  const port = variables.text('ZOO_PORT_NUMBER', 'ZOOKEEPER_CLIENT_PORT') || CLIENT_PORT;
  const lines = serverLines(variables, hostName, port);
  const ids = lines.map((line) => Number(SERVER_LINE.exec(line)?.[1]));
  const id = ownId(variables, hostName, ids);
  // No other server is listed, so this one is standalone, whatever its name.
  if (lines.length === 0) lines.push(serverLine(id, { host: 'localhost', clientPort: port }));
  return { lines, id };
}

function serverLines(variables: ImageVariables, hostName: HostName, port: string): string[] {
  const replicas = variables.text('ZOO_REPLICAS');
  if (replicas !== '') {
    const first = firstOrdinal(variables.text(FIRST_ORDINAL_VARIABLE));
    return replicaLines(replicas, hostName, port, first);
  }
  const text = variables.text('ZOOKEEPER_SERVERS', 'ZOO_SERVERS');
  if (text === '') return [];
  const words = text.split(/\s+/);
  if (words.every((word) => SERVER_LINE.test(word))) return words;
  return text
    .split(/[\s,;]+/)
    .filter((word) => word !== '')
    .map((word, index) => bareLine(word, index + 1, port));
}

function bareLine(word: string, position: number, port: string): string {
  const [, host, quorumPort, electionPort, role, id = position] = BARE.exec(word) ?? [];
  if (host === undefined || quorumPort === undefined || electionPort === undefined) {
    const wanted = 'server.ID=HOST:PORT:PORT;PORT or HOST:PORT:PORT::ID';
    throw refusal(`Invalid server entry "${word}": expected ${wanted}`);
  }
  return serverLine(id, { host, quorumPort, electionPort, role, clientPort: port });
}

function replicaLines(replicas: string, hostName: HostName, port: string, first: number): string[] {
  const count = /^\d{1,3}$/.test(replicas) ? Number(replicas) : 0;
  if (count < 1 || count > REPLICAS_MAX) {
    throw refusal(`Cannot read "ZOO_REPLICAS=${replicas}": expected 1 to ${REPLICAS_MAX}`);
  }
  const { hosts, firstId } = podIdentity(hostName, count, first);
  return hosts.map((host, index) => serverLine(firstId + index, { host, clientPort: port }));
}

/** The configured ID; otherwise the one from the pod's ordinal, if it is listed; otherwise 1. */
function ownId(variables: ImageVariables, { short }: HostName, ids: readonly number[]): number {
  const text = variables.text('ZOO_SERVER_ID', 'ZOOKEEPER_SERVER_ID', 'ZOO_MY_ID');
  if (text !== '') {
    const id = /^\d{1,3}$/.test(text) ? Number(text) : -1;
    if (id >= 0 && id <= ID_MAX) return id;
    throw refusal(`Cannot use "${text}" as a server ID: expected 0 to ${ID_MAX}`);
  }
  const id = Number(/-(\d{1,3})$/.exec(short)?.[1] ?? Number.NaN) + 1;
  return ids.length > 1 && ids.includes(id) ? id : 1;
}

const TLS_PORT = '3181';

/** Lines of zoo.cfg for TLS, to clients and between servers. */
function tlsLines(variables: ImageVariables): readonly string[] {
  const client = variables.isOn('ZOO_TLS_CLIENT_ENABLE');
  const quorum = variables.isOn('ZOO_TLS_QUORUM_ENABLE');
  const port = variables.text('ZOO_TLS_PORT_NUMBER') || TLS_PORT;
  return [
    ...(client ? [`secureClientPort=${port}`, ...keyLines(variables, 'CLIENT', 'ssl')] : []),
    ...(quorum ? ['sslQuorum=true', ...keyLines(variables, 'QUORUM', 'ssl.quorum')] : []),
  ];
}

function keyLines(variables: ImageVariables, which: string, prefix: string): readonly string[] {
  const of = (name: string) => variables.text(`ZOO_TLS_${which}_${name}`);
  const rows = [
    ['keyStore.location', of('KEYSTORE_FILE')],
    ['keyStore.password', of('KEYSTORE_PASSWORD')],
    ['trustStore.location', of('TRUSTSTORE_FILE')],
    ['trustStore.password', of('TRUSTSTORE_PASSWORD')],
    ['clientAuth', of('AUTH') || of('CLIENT_AUTH')],
  ] as const;
  if (rows[0][1] === '') {
    throw refusal(`Cannot enable TLS: ZOO_TLS_${which}_KEYSTORE_FILE is not set`);
  }
  return rows.flatMap(([key, value]) => (value === '' ? [] : [`${prefix}.${key}=${value}`]));
}
