/**
 * Uses four-letter words to collect the connections, ephemeral znodes, watches and activity of all
 * ensemble members. The results contain all session IDs and paths, so the caller must filter them
 * before showing them to a web console user.
 */

import { setTimeout as pause } from 'node:timers/promises';
import { PATHS_HIDDEN } from '../../peer/api/hidden-paths.ts';
import { askWord } from '../../remote/four-letter-word.ts';
import { askActivity } from '../../remote/member-activity.ts';
import { type MemberState, STAGGER_MS } from '../../remote/member-state.ts';
import { addressOf } from '../../remote/members.ts';
import type { Monitor } from '../ensemble/monitor.ts';
import { Cached } from './cached.ts';
import {
  type OpenConnection,
  parseCons,
  parseDump,
  parsePathsBySession,
} from '../../remote/word-lists.ts';

export type MemberConnection = OpenConnection & { readonly member: string };

/** Null if no member provided the paths. */
type PathsBySession = ReadonlyMap<string, readonly string[]> | null;

export interface Listing<Items> {
  readonly items: Items;
  /** Why items may be missing. */
  readonly notes: readonly string[];
}

const ASK_MS_MAX = 5000;
const LIST_MS = 4000;
/** Apache's server blocks other work while it lists ephemerals or watches. */
const LISTED_COUNT_MAX = 100_000;

export class ClientDirectory {
  readonly connections = new Cached(LIST_MS, () => this.#connections());
  readonly ephemerals = new Cached(LIST_MS, () => this.#ephemerals());
  readonly watches = new Cached(LIST_MS, () => this.#watches());
  readonly activity = new Cached(LIST_MS, () => this.#activity());
  readonly #monitor: Monitor;

  constructor(monitor: Monitor) {
    this.#monitor = monitor;
  }

  async #connections(): Promise<Listing<ReadonlyMap<string, MemberConnection>>> {
    const notes: string[] = [];
    const items = new Map<string, MemberConnection>();
    for (const state of await this.#serving()) {
      const member = addressOf(state.endpoint);
      const text = await this.#ask(state, 'cons', 'connections', notes);
      for (const one of parseCons(text ?? '')) items.set(one.id, { ...one, member });
    }
    return { items, notes };
  }

  /** Lists the ephemerals. Any member can provide them all, so the leader is asked last. */
  async #ephemerals(): Promise<Listing<PathsBySession>> {
    const notes: string[] = [];
    const isLeader = ({ role }: MemberState): number => Number(role === 'leader');
    for (const state of (await this.#serving()).sort((a, b) => isLeader(a) - isLeader(b))) {
      const count = state.figures?.ephemeralCount ?? 0;
      const text = await this.#ask(state, 'dump', 'ephemerals', notes, count);
      if (text !== null) return { items: parseDump(text), notes: hiddenNotes(text, 'ephemerals') };
    }
    return { items: null, notes: notes.slice(0, 1) };
  }

  async #watches(): Promise<Listing<PathsBySession>> {
    const notes: string[] = [];
    const texts: string[] = [];
    for (const state of await this.#serving()) {
      const text = await this.#ask(state, 'wchc', 'watches', notes, state.watchCount ?? 0);
      if (text !== null) texts.push(text);
    }
    const text = texts.join('\n');
    notes.push(...hiddenNotes(text, 'watches'));
    return { items: texts.length === 0 ? null : parsePathsBySession(text), notes };
  }

  async #activity() {
    const states = await this.#monitor.states();
    return await Promise.all(
      states.map(async ({ endpoint }, index) => {
        await pause(index * STAGGER_MS);
        return await askActivity(endpoint, this.#monitor.tls);
      }),
    );
  }

  async #serving(): Promise<MemberState[]> {
    return (await this.#monitor.states()).filter(({ role }) => role !== null);
  }

  /** Returns null, and adds a note, if the member does not provide the list. */
  async #ask({ endpoint }: MemberState, word: string, what: string, notes: string[], count = 0) {
    try {
      if (count > LISTED_COUNT_MAX) {
        throw new Error(`it has more than ${LISTED_COUNT_MAX.toLocaleString('en')}`);
      }
      const text = await askWord(endpoint.host, endpoint.port, word, ASK_MS_MAX, this.#monitor.tls);
      if (text.startsWith(`${word} is not executed`)) {
        throw new Error(`add ${word} to its 4lw.commands.whitelist`);
      }
      if (text.startsWith('This ZooKeeper instance')) throw new Error('it is not serving clients');
      return text;
    } catch (error) {
      notes.push(`Cannot list the ${what} of ${addressOf(endpoint)}: ${(error as Error).message}`);
      return null;
    }
  }
}

/** Four-letter words have no login, so this holds for a super user too. */
function hiddenNotes(text: string, what: string): string[] {
  if (!text.split('\n').includes(PATHS_HIDDEN)) return [];
  const remedy = 'Find them in the Tree view, or set zabra.publicZnodeNames=true';
  return [`There may be more ${what}: the servers hide those that an ACL protects. ${remedy}`];
}
