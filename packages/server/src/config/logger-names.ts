/**
 * Maps the short source name of a log event, such as `Leader`, to the full class name in Apache
 * ZooKeeper. Logging configurations select loggers by these class names or by their packages.
 */

import { Level, type LoggerPlan, ROOT_LOGGER } from './log-plan.ts';

const BASE = 'org.apache.zookeeper';
export const AUDIT_PACKAGE = `${BASE}.audit`;
/** Since ZooKeeper 3.8. Versions 3.6 and 3.7 have `Log4jAuditLogger`. */
const AUDIT_LOGGER = `${AUDIT_PACKAGE}.Slf4jAuditLogger`;

/** Every other source belongs to the package `server`. */
const PACKAGES: readonly (readonly [RegExp, string])[] = [
  [/^(?:Environment|Login)$/, BASE],
  [/X509Util$|^ZKTrustManager$/, `${BASE}.common`],
  [/^(?:JettyAdminServer|AdminServer|Commands|HealthServer)$/, `${BASE}.server.admin`],
  [/^(?:FileTxn|FileSnap$|Storage$|Recovery$)/, `${BASE}.server.persistence`],
  [/^SaslQuorum/, `${BASE}.server.quorum.auth`],
  [/AuthenticationProvider$|^SaslServerCallbackHandler$|^KerberosName$/, `${BASE}.server.auth`],
  [
    /^(?:Quorum|Leader|Learner|Follower|Observer|FastLeader|ReadOnly|Upgradeable|HandOver$)/,
    `${BASE}.server.quorum`,
  ],
];

export function loggerNameOf(source: string): string {
  const [, name = `${BASE}.server`] = PACKAGES.find(([sources]) => sources.test(source)) ?? [];
  return `${name}.${source}`;
}

/** The audit logger of the ZooKeeper version that the configuration was written for. */
export function auditLoggerOf(loggers: ReadonlyMap<string, LoggerPlan>): string {
  const isCurrent = loggers.has(AUDIT_LOGGER) || loggers.has(AUDIT_PACKAGE);
  const named = [AUDIT_LOGGER, ...loggers.keys()].filter((name) => {
    // A logger of an older version that is switched off must not hide the current one.
    const isOff =
      effectiveLevel(loggers, name, Level.ALL) > Level.INFO ||
      (loggers.get(name)?.isAdditive === false && loggers.get(name)?.appenders.length === 0);
    if (isCurrent && isOff && name !== AUDIT_LOGGER) return false;
    return loggers.has(name) && /^org\.apache\.zookeeper\.audit\.\w+AuditLogger$/.test(name);
  });
  const withAppenders = named.find((name) => loggers.get(name)?.appenders.length !== 0);
  return withAppenders ?? named[0] ?? AUDIT_LOGGER;
}

/** The logger's name, followed by its ancestors up to the root. */
export function lineageOf(name: string): string[] {
  const parts = name.split('.');
  return [...parts.map((_, up) => parts.slice(0, parts.length - up).join('.')), ROOT_LOGGER];
}

/** The level of the nearest logger that has one, else `otherwise`. */
export function effectiveLevel(
  loggers: ReadonlyMap<string, LoggerPlan>,
  name: string,
  otherwise: number,
): number {
  return lineageOf(name).flatMap((one) => loggers.get(one)?.level ?? [])[0] ?? otherwise;
}
