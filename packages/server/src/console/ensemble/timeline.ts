/**
 * Collects ensemble events, such as elections, for the web console's timeline. Members that run
 * Zabra report their own events and the cause of each. The console also records an event when any
 * member's role changes between two polls.
 */

import { epochOf } from '@zabra/protocol';
import type { NotableEvent } from '../../peer/context/notable-events.ts';
import { isSeen, type MemberAnswer, type Presence } from '../../remote/member-poll.ts';
import { addressOf } from '../../remote/members.ts';
import type { TimelineEvent } from '../api/shapes.ts';

const EVENTS_MAX = 500;

export class Timeline {
  #events: TimelineEvent[] = [];
  readonly #roles = new Map<string, string>();
  /** The members that have stopped answering, and of which it is not known whether they serve. */
  readonly #silent = new Set<string>();
  /** The events in each member's last report. */
  readonly #known = new Map<string, ReadonlySet<string>>();

  /** Newest first. */
  get events(): readonly TimelineEvent[] {
    return this.#events;
  }

  /** Returns whether it has recorded an event. */
  onState({ endpoint, role, presence, zxid, reason }: MemberAnswer, timeMs: number): boolean {
    const member = addressOf(endpoint);
    const term = role === 'leader' ? `the leader of epoch ${epochOf(zxid)}` : `a ${role}`;
    const now = role === null ? '' : term.replace('a observer', 'an observer');
    const before = this.#roles.get(member);
    this.#roles.set(member, now);
    const endsSilence = isSeen(presence) && this.#silent.delete(member);
    if (before === undefined || (before === now && !endsSilence)) return false;
    if (!isSeen(presence)) this.#silent.add(member);
    const loss = lossText(before, presence);
    const text = role === null ? `${loss}: ${reason.replace(member, 'it')}` : `Serves as ${now}`;
    const level = role === null ? 'error' : 'info';
    this.#add([{ timeMs, member, level, text, isReported: false, isElection: role === 'leader' }]);
    return true;
  }

  onReport(member: string, events: readonly NotableEvent[]): void {
    const keyOf = ({ number, timeMs }: NotableEvent): string => `${number} ${timeMs}`;
    const known = this.#known.get(member);
    this.#known.set(member, new Set(events.map(keyOf)));
    const added = events.filter((event) => known?.has(keyOf(event)) !== true);
    this.#add(
      added.map(({ timeMs, level, text }) => {
        const isElection = text.startsWith('Elected as leader');
        return { timeMs, member, level, text, isReported: true, isElection };
      }),
    );
  }

  #add(oldestFirst: readonly TimelineEvent[]): void {
    const all = [...oldestFirst.toReversed(), ...this.#events];
    this.#events = all.sort((a, b) => b.timeMs - a.timeMs).slice(0, EVENTS_MAX);
  }
}

function lossText(roleBefore: string, presence: Presence): string {
  // It may have stopped at any time while it did not answer.
  if (roleBefore === '') return 'Does not serve';
  const subject = roleBefore.startsWith('the leader') ? 'The leader stopped' : 'Stopped';
  return isSeen(presence) ? `${subject} serving` : `${subject} answering the console`;
}
