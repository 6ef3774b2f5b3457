/** Results: the counts of a replay, and a limited number of its differences in full. */

import type { ManualEntry } from './explanations.ts';

/** What is compared. A recorded write counts as a request, and not as a logged write. */
export const SUBJECTS = {
  writes: 'Logged writes',
  digests: 'Digests',
  requests: 'Recorded requests',
  events: 'Watch events',
} as const;

export type Subject = keyof typeof SUBJECTS;

/** Why something could not be compared. */
export const SKIP_REASONS = {
  inexact: 'the snapshot was written during these transactions, so the state is not exact',
  refused: 'Apache refused the write, and its log does not have the request',
  reconfig: 'a reconfiguration depends on the members that were running',
  noDigest: 'Apache logged no digest, as for a refused write',
  afterMismatch: 'the digest of an earlier transaction already differed',
  before: 'the files have no exact state for that zxid: it is before a snapshot, or in a gap',
  after: 'the logs end before the reply. Copy the files after the recording has ended',
  otherHistory: 'the zxid of the reply is not in the logs',
  late: 'the member that answered was too far behind the others',
  session: 'the files do not have the session',
  login: 'the recording has no passwords or tokens, so logins cannot be repeated',
  identity:
    'the answer depends on an address, a certificate or a login that the recording does not ' +
    'show. Name it with --identity',
  masked: 'the recording has masked a digest ID, which may have held a password',
  timing: "Apache's answer depended on a timeout, on its load or on the member's role",
  config: 'each member writes /zookeeper/config itself, without a transaction',
  unanswered: 'the connection or the recording ended before the reply',
  watches: 'the watch may come from a request that could not be compared',
  lastEvents: 'the connection ended before the state of the event was known',
} as const;

export type SkipReason = keyof typeof SKIP_REASONS;

export interface Tally {
  equal: number;
  explained: number;
  unexplained: number;
  skipped: number;
}

export interface Difference {
  readonly subject: Subject;
  readonly zxid: string;
  readonly session: string;
  /** The number of the recorded request; for an event, that of the next reply. Else null. */
  readonly requestNumber: number | null;
  readonly request: string;
  readonly apache: string;
  readonly zabra: string;
  readonly fields: readonly string[];
  readonly explanation: ManualEntry | null;
}

export type DifferenceText = Omit<Difference, 'subject' | 'explanation'>;

export const UNEXPLAINED_SHOWN_MAX = 100;
export const EXPLAINED_SHOWN_MAX = 10;

export class Results {
  readonly tallies: Readonly<Record<Subject, Tally>> = {
    writes: emptyTally(),
    digests: emptyTally(),
    requests: emptyTally(),
    events: emptyTally(),
  };
  readonly skips: { readonly subject: Subject; readonly reason: SkipReason; count: number }[] = [];
  /** The first differences with each explanation, and without one. */
  readonly differences: Difference[] = [];
  readonly countByExplanation = new Map<ManualEntry | null, number>();

  onEqual(subject: Subject, count = 1): void {
    this.tallies[subject].equal += count;
  }

  onSkipped(subject: Subject, reason: SkipReason, count = 1): void {
    if (count === 0) return;
    this.tallies[subject].skipped += count;
    const found = this.skips.find((skip) => skip.reason === reason && skip.subject === subject);
    if (found === undefined) this.skips.push({ subject, reason, count });
    else found.count += count;
  }

  /** `describe` is called only if the difference is shown. */
  onDifferent(
    subject: Subject,
    explanation: ManualEntry | null,
    describe: () => DifferenceText,
  ): void {
    this.tallies[subject][explanation === null ? 'unexplained' : 'explained']++;
    const count = (this.countByExplanation.get(explanation) ?? 0) + 1;
    this.countByExplanation.set(explanation, count);
    if (count > (explanation === null ? UNEXPLAINED_SHOWN_MAX : EXPLAINED_SHOWN_MAX)) return;
    this.differences.push({ subject, ...describe(), explanation });
  }
}

export function comparedIn({ equal, explained, unexplained }: Tally): number {
  return equal + explained + unexplained;
}

export function totalOf(tally: Tally): number {
  return comparedIn(tally) + tally.skipped;
}

function emptyTally(): Tally {
  return { equal: 0, explained: 0, unexplained: 0, skipped: 0 };
}
