/**
 * Asks members whether they serve, for every command and the console, and states no more than the
 * answers show. It sends `srvr`, which is always enabled and needs no login.
 */

import type { ConnectionOptions } from 'node:tls';
import { printable } from '@zabra/protocol';
import { askWord, isRefused, parseSrvr, parseZxid } from './four-letter-word.ts';
import { checkMode, isEnsembleMode } from './member-evidence.ts';
import { addressOf, hasAddress, type MemberEndpoint } from './members.ts';

/**
 * - `not serving`: the server at its address answers, but does not serve as this member.
 * - `down`: nothing listens at its listed address, although listed addresses work from here.
 * - `unreachable`: it does not answer from here, and may well be serving.
 * - `unknown`: its address is unknown, so there is no answer that is known to be its own.
 */
export type Presence = 'serving' | 'not serving' | 'down' | 'unreachable' | 'unknown';

/** Each continues a sentence that begins with the member's name. */
export const PRESENCE_TEXTS: Readonly<Record<Presence, string>> = {
  serving: 'serves',
  'not serving': 'does not serve',
  down: 'does not serve',
  unreachable: 'is unreachable from here',
  unknown: 'is in an unknown state',
};

export interface MemberAnswer {
  readonly endpoint: MemberEndpoint;
  readonly presence: Presence;
  readonly version: string | null;
  /** Null unless the member is serving. */
  readonly role: string | null;
  /** The mode of the server at the address, if it does not count as this member's role. */
  readonly refutedMode?: string;
  readonly zxid: number;
  readonly clientCount: number | null;
  /** Absent unless the member is serving. */
  readonly counts?: { readonly receivedCount: number; readonly znodeCount: number };
  /** Why the answer may be another server's; absent unless the identification has failed. */
  readonly doubt?: string | undefined;
  /** For a member that serves: the write that waits for disk space, and what to do. */
  readonly fullDisk?: string;
  /** Why the member does not count as serving; empty if it does. */
  readonly reason: string;
}

export const ASK_MS_MAX = 3000;
export const NO_LEADER = 'it has no leader';
const NO_REPLY = 'it closed the connection without a reply. Check maxClientCnxns and TLS';
const NO_TLS_REPLY =
  'it closed the connection without a reply, as for a refused certificate or maxClientCnxns';
const NAME_ALL = 'Name the address of every member, separated by commas';
const CHECK_SERVER = 'Check that the server runs';

/** Whether the state of the member is established, be it good or bad. */
export function isSeen(presence: Presence): boolean {
  return presence !== 'unreachable' && presence !== 'unknown';
}

export async function pollMembers(
  endpoints: readonly MemberEndpoint[],
  tls: ConnectionOptions | null,
  timeoutMs = ASK_MS_MAX,
): Promise<MemberAnswer[]> {
  const answers = await Promise.all(endpoints.map((endpoint) => poll(endpoint, tls, timeoutMs)));
  const isEnsemble =
    answers.length > 1 &&
    answers.some(({ endpoint, role }) => endpoint.sid !== null || isEnsembleMode(role));
  // Behind a proxy or NAT, the listed addresses lead elsewhere, and a refusal shows nothing.
  const isListUsable =
    endpoints.every(({ origin }) => origin !== 'named') &&
    answers.some(({ endpoint, presence }) => {
      return endpoint.origin === 'listed' && (presence === 'serving' || presence === 'not serving');
    });
  return answers.map((answer) => {
    const { endpoint, presence, role, version } = answer;
    if (presence === 'down' && !isListUsable) return { ...answer, presence: 'unreachable' };
    // Without a configuration, only the mode can show that a server is not a member.
    const verdict = isEnsemble && role !== null ? checkMode(role) : null;
    return verdict === null
      ? answer
      : { ...absent(endpoint, 'not serving', verdict.reason), version };
  });
}

function absent(endpoint: MemberEndpoint, presence: Presence, reason: string): MemberAnswer {
  return { endpoint, presence, version: null, role: null, zxid: 0, clientCount: null, reason };
}

function unknown(endpoint: MemberEndpoint, finding: string, advice = NAME_ALL): MemberAnswer {
  const lack = endpoint.origin === 'guessed' ? 'its server line has no client port, and ' : '';
  return absent(endpoint, 'unknown', `${lack}${finding}. ${advice}`);
}

/** Naming addresses is no remedy if the member's own may be a named one that is silent. */
function silentAtGuess(endpoint: MemberEndpoint, message: string): MemberAnswer {
  if (endpoint.isNamed) {
    return unknown(endpoint, `the named address does not answer (${message})`, CHECK_SERVER);
  }
  if (endpoint.unmatched === undefined) return unknown(endpoint, message);
  return unknown(endpoint, message, `${CHECK_SERVER} at ${endpoint.unmatched.join(' and ')}`);
}

async function poll(
  endpoint: MemberEndpoint,
  tls: ConnectionOptions | null,
  timeoutMs: number,
): Promise<MemberAnswer> {
  if (!hasAddress(endpoint)) return unknown(endpoint, 'it was found at no named address');
  const isGuess = endpoint.origin === 'guessed';
  let text: string;
  try {
    text = await askWord(endpoint.host, endpoint.port, 'srvr', timeoutMs, tls);
    if (text === '') throw new Error(tls === null ? NO_REPLY : NO_TLS_REPLY);
  } catch (error) {
    await endpoint.check?.(null);
    const { message } = error as Error;
    if (isGuess) return silentAtGuess(endpoint, message);
    return absent(endpoint, isRefused(error as Error) ? 'down' : 'unreachable', message);
  }
  const {
    mode,
    version: fullVersion,
    zxid,
    clientCount,
    whyWaiting,
    whyFull,
    ...counts
  } = parseSrvr(text);
  const verdict = await endpoint.check?.(mode === null ? null : { mode, ...counts });
  const version = fullVersion?.replace(/-[0-9a-f]{40}.*$|,.*$/, '') ?? null;
  const fullDisk = whyFull === null ? null : fullDiskText(whyFull);
  if (mode === null && fullDisk !== null)
    return { ...absent(endpoint, 'not serving', fullDisk), version };
  if (whyWaiting !== null) {
    return {
      ...absent(endpoint, 'not serving', `${NO_LEADER}: ${printable(whyWaiting)}`),
      version,
    };
  }
  if (mode === null) return { ...absent(endpoint, 'not serving', NO_LEADER), version };
  if (verdict?.kind === 'refuted') {
    const answer =
      verdict.isOther && endpoint.origin !== 'listed'
        ? unknown(endpoint, `another server answers at ${addressOf(endpoint)}`)
        : { ...absent(endpoint, 'not serving', verdict.reason), version };
    return { ...answer, refutedMode: mode };
  }
  const doubt = verdict?.kind === 'unproven' ? verdict.reason : undefined;
  if (isGuess && doubt !== undefined) return { ...unknown(endpoint, doubt), refutedMode: mode };
  const facts = { version, role: mode, zxid: parseZxid(zxid), clientCount, counts, doubt };
  return {
    endpoint,
    presence: 'serving',
    ...facts,
    ...(fullDisk !== null && { fullDisk }),
    reason: '',
  };
}

function fullDiskText(whyFull: string): string {
  return `its disk is full (${printable(whyFull)}). Free space there, and it continues by itself`;
}
