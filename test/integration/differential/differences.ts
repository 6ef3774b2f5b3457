/**
 * The intentional differences between Zabra's replies and those of an Apache version. Each one
 * normalizes exactly one thing in both transcripts of a step before they are compared.
 * `docs/internals/compatibility.md` lists them.
 */

import { ErrorCode, OpCode } from '@zabra/protocol';
import type { ApachePeer } from './apache-peer.ts';
import { DIFFERENCES_BEFORE_3_9 } from './differences-before-3-9.ts';
import { DIFFERENCES_BEFORE_3_10 } from './differences-before-3-10.ts';
import type { HiddenPaths } from './hidden-paths.ts';
import type { Step } from './program.ts';
import { mayOvertake } from './request-parts.ts';
import { type Entry, isExpired, type ReplyEntry } from './transcript.ts';

/** Entries of an ACL as `decodeBody` writes them: perms, scheme, id. */
const EQUAL_PERMS = /(-?\d+ "digest") "[^"]*"(?:, \1 "[^"]*")+/g;

/** What one connection saw in one step on either server. */
export interface Pair {
  readonly step: Step;
  readonly slot: number;
  readonly real: readonly Entry[];
  readonly ours: readonly Entry[];
  readonly hidden: HiddenPaths;
}

export interface Difference {
  readonly name: string;
  readonly reason: string;
  readonly forgive: (pair: Pair) => Pair;
}

/** The differences that apply to every version. */
export const DIFFERENCES: readonly Difference[] = [
  {
    name: 'auth-reply-overtakes',
    reason:
      'Apache answers auth and sasl before earlier requests; Zabra keeps the order, which ' +
      'clients accept',
    forgive: (pair) => ({ ...pair, real: authLast(pair.real), ours: authLast(pair.ours) }),
  },
  {
    name: 'events-of-close-session',
    reason:
      "Apache deletes a closing session's ephemerals in hash set order; Zabra uses another order",
    forgive: (pair) => {
      if (!closesSession(pair.step)) return pair;
      return { ...pair, real: sortEvents(pair.real), ours: sortEvents(pair.ours) };
    },
  },
  {
    name: 'replies-behind-close-session',
    reason:
      'Apache may answer requests after a closeSession, usually with -112 or -12; Zabra drops them',
    forgive: (pair) => {
      if (!closesSession(pair.step)) return pair;
      const end = pair.real.find(endsSession)?.request ?? Number.POSITIVE_INFINITY;
      const isLate = (entry: Entry): boolean =>
        isExpired(entry) || (entry.kind === 'reply' && entry.request > end);
      return { ...pair, real: pair.real.filter((entry) => !isLate(entry)) };
    },
  },
  {
    name: 'ping-behind-a-fatal-request',
    reason:
      'Apache closes the connection shortly after a fatal error and may answer a ping in ' +
      'between; Zabra does not answer it',
    forgive: (pair) => ({ ...pair, real: withoutLatePing(pair.real, pair.ours) }),
  },
  {
    name: 'partial-multi-read',
    reason:
      'Apache appends the partial results of a rejected multiRead to its -5; Zabra sends no body',
    forgive: (pair) => ({ ...pair, real: pair.real.map(withoutPartialReads) }),
  },
  {
    name: 'order-of-expanded-auth',
    reason:
      'Apache expands an ACL with the scheme auth in hash set order; Zabra uses the order of ' +
      'authentication',
    forgive: (pair) => {
      const sort = (entry: Entry): Entry => sortEqualPerms(entry);
      return { ...pair, real: pair.real.map(sort), ours: pair.ours.map(sort) };
    },
  },
  {
    name: 'client-ahead-of-a-server-alone',
    reason:
      'Apache keeps disconnecting a client that has seen a later zxid; a standalone Zabra ' +
      'server expires its session',
    forgive: (pair) => {
      const isAhead = pair.step.kind === 'connect' && pair.step.zxidBack < 0;
      if (!isAhead || pair.real.some(isRefusal)) return pair;
      return { ...pair, ours: pair.ours.filter((entry) => !isRefusal(entry)) };
    },
  },
];

const SINCE_3_10 = DIFFERENCES;
const SINCE_3_9 = [...DIFFERENCES_BEFORE_3_10, ...SINCE_3_10];
const BY_PEER: Readonly<Record<ApachePeer, readonly Difference[]>> = {
  '3.10.0': SINCE_3_10,
  '3.9.5': SINCE_3_9,
  '3.9.5-follower': SINCE_3_9,
  '3.9.5-plain': SINCE_3_9,
  '3.8.0': [...DIFFERENCES_BEFORE_3_9, ...SINCE_3_9],
};

/** Normalizes both transcripts with every difference that applies to this version. */
export function forgive(pair: Pair, peer: ApachePeer): Pair {
  return BY_PEER[peer].reduce((left, difference) => difference.forgive(left), pair);
}

function authLast(entries: readonly Entry[]): readonly Entry[] {
  const isAuth = (entry: Entry): boolean => {
    return entry.kind === 'reply' && mayOvertake(entry.opcode);
  };
  if (!entries.some(isAuth)) return entries;
  return [...entries.filter((entry) => !isAuth(entry)), ...entries.filter(isAuth)];
}

/** Drops Apache's reply to the final ping if both connections closed and Zabra sent none. */
function withoutLatePing(real: readonly Entry[], ours: readonly Entry[]): readonly Entry[] {
  const isPing = (entry: Entry): boolean => entry.kind === 'reply' && entry.request === -1;
  const isClosed = real.at(-1)?.kind === 'closed' && ours.at(-1)?.kind === 'closed';
  return isClosed && !ours.some(isPing) ? real.filter((entry) => !isPing(entry)) : real;
}

/** Whether the entry is a connect response that reports an expired session. */
function isRefusal({ kind, body }: Entry): boolean {
  return kind === 'connected' && body.includes('session 0 ');
}

function closesSession(step: Step): boolean {
  if (step.kind !== 'batch') return false;
  return step.parts.some(({ requests }) =>
    requests.some(({ opcode }) => opcode === OpCode.closeSession),
  );
}

function endsSession(entry: Entry): entry is ReplyEntry {
  return entry.kind === 'reply' && entry.opcode === OpCode.closeSession;
}

/** Sorts adjacent ACL entries with equal scheme and perms, as produced by expanding `auth`. */
function sortEqualPerms(entry: Entry): Entry {
  if (entry.kind !== 'reply' || entry.opcode !== OpCode.getACL) return entry;
  const body = entry.body.replace(EQUAL_PERMS, (run) => run.split(', ').toSorted().join(', '));
  return { ...entry, body };
}

function withoutPartialReads(entry: Entry): Entry {
  if (entry.kind !== 'reply' || entry.opcode !== OpCode.multiRead) return entry;
  return entry.err === ErrorCode.MARSHALLINGERROR ? { ...entry, body: '' } : entry;
}

/** Sorts consecutive events of the same transaction by their text. */
function sortEvents(entries: readonly Entry[]): readonly Entry[] {
  const sorted = [...entries];
  let start = 0;
  while (start < sorted.length) {
    const first = sorted[start] as Entry;
    let end = start + 1;
    if (first.kind === 'event') {
      while (end < sorted.length) {
        const next = sorted[end] as Entry;
        if (next.kind !== 'event' || next.zxid !== first.zxid) break;
        end++;
      }
      const run = sorted.slice(start, end).sort((a, b) => (a.body < b.body ? -1 : 1));
      sorted.splice(start, run.length, ...run);
    }
    start = end;
  }
  return sorted;
}
