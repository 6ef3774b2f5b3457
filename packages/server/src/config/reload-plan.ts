/**
 * Decides what a reload does (ADR 69): which of the settings in the files replace the running ones,
 * and which wait for a restart. It changes nothing itself.
 */

import type { SaslUsers } from '../ops/identity/sasl-users.ts';
import type { PeerConfig } from '../peer/api/peer-config.ts';
import { auditFiles, whyAuditIsHidden } from './audit-level.ts';
import { ConfigError } from './config-error.ts';
import { Level, type LogPlan } from './log-plan.ts';
import { hasSameFiles, withRunningFiles } from './log-reload.ts';
import type { KeyName } from './server-keys.ts';
import type { ServerSettings } from './settings.ts';

export interface ReloadPlan {
  /** The running settings after the reload. */
  readonly settings: ServerSettings;
  readonly changes: readonly string[];
  readonly deferred: readonly string[];
}

type Describe = (before: ServerSettings, after: ServerSettings) => readonly string[];

const SUPER_DIGEST = 'DigestAuthenticationProvider.superDigest';
const DIGEST_ALGORITHM = 'DigestAuthenticationProvider.digestAlg';

/** The keys that a reload applies, and how it reports their changes. All others need a restart. */
export const RELOADABLE = {
  'zabra.logLevel': shown(({ edge }) => levelText(edge.logPlan.forcedLevel)),
  'logback.configurationFile': hidden(
    ({ edge }) => routesOf(edge.logPlan),
    'logging configuration',
  ),
  'log4j.configuration': () => () => [],
  'audit.enable': shown(({ peer }) => peer.auditEnabled),
  '4lw.commands.whitelist': shown(({ peer }) => [...peer.fourLetterWords].toSorted()),
  maxClientCnxns: shown(({ peer }) => peer.maxClientCnxns),
  maxCnxns: shown(({ peer }) => peer.maxCnxns),
  [SUPER_DIGEST]: hidden(({ peer }) => peer.superDigest),
  superUser: shown(({ peer }) => [...peer.authentication.schemes.saslSuperUsers].toSorted()),
  'X509AuthenticationProvider.superUser': shown(
    ({ peer }) => peer.authentication.schemes.x509SuperUser,
  ),
  'java.security.auth.login.config': () => (before, after) =>
    userChanges(before.peer.authentication.saslUsers, after.peer.authentication.saslUsers),
  'SASLAuthenticationProvider.superPassword': () => () => [],
} satisfies Partial<Record<KeyName, (key: string) => Describe>>;

/** Throws a ConfigError if the result would lose audit lines or the logging configuration. */
export function planReload(running: ServerSettings, read: ServerSettings): ReloadPlan {
  const deferred = [...read.keyDigests]
    .filter(([key, digest]) => digest !== (running.keyDigests.get(key) ?? digest))
    .map(([key]) => key)
    .filter((key) => !Object.hasOwn(RELOADABLE, key));
  // The running algorithm would not produce the new digest.
  const keepsDigest = deferred.includes(DIGEST_ALGORITHM);
  if (keepsDigest && running.peer.superDigest !== read.peer.superDigest) {
    deferred.push(SUPER_DIGEST);
  }
  if (!hasSameLogins(running, read)) deferred.push('the JAAS sections');
  if (!hasSameFiles(running.edge.logPlan, read.edge.logPlan)) deferred.push('the log files');
  const peer = livePeer(running.peer, read.peer, keepsDigest);
  const logPlan = liveLogPlan(running.edge.logPlan, read.edge.logPlan, peer.auditEnabled);
  const settings = { ...running, peer, edge: { ...running.edge, logPlan } };
  const changes = Object.entries(RELOADABLE).flatMap(([key, row]) => row(key)(running, settings));
  return { settings, changes, deferred };
}

function livePeer(running: PeerConfig, read: PeerConfig, keepsDigest: boolean): PeerConfig {
  const { auditEnabled, fourLetterWords, maxClientCnxns, maxCnxns } = read;
  const { saslSuperUsers, x509SuperUser } = read.authentication.schemes;
  const [before, after] = [running.authentication.saslUsers, read.authentication.saslUsers];
  const authentication = {
    ...running.authentication,
    schemes: { ...running.authentication.schemes, saslSuperUsers, x509SuperUser },
    saslUsers: before === null || after === null ? before : after.withNames(before.names),
  };
  const { superDigest } = keepsDigest ? running : read;
  const limits = { maxClientCnxns, maxCnxns };
  return { ...running, ...limits, auditEnabled, fourLetterWords, authentication, superDigest };
}

function liveLogPlan(running: LogPlan, read: LogPlan, isAudited: boolean): LogPlan {
  // A start goes on with the default configuration, but here that would replace a working one.
  const fault = read.faults?.find((one) => running.faults?.includes(one) !== true);
  if (fault !== undefined) throw new ConfigError(fault);
  const plan = withRunningFiles(read, running);
  const objection = isAudited ? whyAuditIsHidden(plan) : null;
  if (objection !== null) throw new ConfigError(objection);
  return { ...plan, requiredFiles: isAudited ? auditFiles(plan) : [] };
}

/** Compares what the JAAS file sets, other than the users of DIGEST-MD5 clients. */
function hasSameLogins(running: ServerSettings, read: ServerSettings): boolean {
  const mechanismsOf = ({ peer, edge }: ServerSettings): string =>
    JSON.stringify([peer.authentication.saslUsers === null, edge.kerberos]);
  const isSame = (part: 'users' | 'ownPassword'): boolean =>
    userChanges(running.peer.quorumAuth?.[part] ?? null, read.peer.quorumAuth?.[part] ?? null)
      .length === 0;
  return mechanismsOf(running) === mechanismsOf(read) && isSame('users') && isSame('ownPassword');
}

function userChanges(before: SaslUsers | null, after: SaslUsers | null): string[] {
  if (before === null || after === null) return [];
  return [...new Set([...before.userNames, ...after.userNames])].flatMap((name) => {
    const [old, now] = [before.passwordOf(name), after.passwordOf(name)];
    if (old === now) return [];
    const change = old === null ? 'added' : now === null ? 'removed' : 'new password';
    return `SASL user "${name}": ${change}`;
  });
}

function shown(valueOf: (settings: ServerSettings) => unknown): (key: string) => Describe {
  return (key) => (before, after) => {
    const [old, now] = [String(valueOf(before)), String(valueOf(after))];
    return old === now ? [] : [`${key}: "${old}" -> "${now}"`];
  };
}

/** For a value that is secret, or too long to print. */
function hidden(
  valueOf: (settings: ServerSettings) => string,
  name?: string,
): (key: string) => Describe {
  return (key) => (before, after) =>
    valueOf(before) === valueOf(after) ? [] : [`${name ?? key}: changed`];
}

function routesOf({ loggers, threshold }: LogPlan): string {
  return JSON.stringify([[...loggers], threshold]);
}

function levelText(level: number | null): string {
  return (Object.entries(Level).find(([, value]) => value === level)?.[0] ?? '').toLowerCase();
}
