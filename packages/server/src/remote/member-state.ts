/**
 * Adds to the answers of `member-poll.ts` what the four-letter words `mntr` and `hash` report. If a
 * word is not enabled, the same data is requested from the AdminServer, which is on by default in
 * Apache ZooKeeper 3.9.
 */

import { setTimeout as pause } from 'node:timers/promises';
import type { ConnectionOptions } from 'node:tls';
import { counterOf, formatHostPort, isSameHost } from '@zabra/protocol';
import type { ActivityReport } from '../peer/view/activity-report.ts';
import type { Standby } from '../peer/view/standby.ts';
import { askWord } from './four-letter-word.ts';
import { isEnsembleMode } from './member-evidence.ts';
import { askMarks, type Marks } from './member-marks.ts';
import { ASK_MS_MAX, type MemberAnswer, NO_LEADER, pollMembers } from './member-poll.ts';
import { askStandby, standbyText } from './member-standby.ts';
import { accountsOf, type MemberTiming, type MemoryAccount, timingOf } from './member-timing.ts';
import type { MemberEndpoint } from './members.ts';

interface Integrity {
  readonly isDamaged: boolean;
  readonly isDiverged: boolean;
  readonly scrubState: number;
  readonly scrubPassCount: number;
}

/** The highest usage of each kind of limit, as a fraction of the limit. */
export interface LimitRatios {
  readonly quota: number;
  readonly sequence: number;
  readonly childList: number;
  /** 0 if the server does not report it. */
  readonly znode: number;
}

/** States are 0 for ample, 1 for low and 2 for full. */
interface Room {
  readonly memory: number;
  readonly disk: number;
  readonly isRefusing: boolean;
  readonly isSnapshotFailing: boolean;
}

/** Values that only the console shows; null where they are not reported. */
interface Figures {
  readonly receivedCount: number;
  readonly znodeCount: number;
  readonly ephemeralCount: number | null;
  /** The used fraction of the memory for data and watches. */
  readonly memoryRatio: number | null;
  readonly diskHeadroomBytes: number | null;
  readonly accounts: readonly MemoryAccount[];
  readonly evictedCount: number | null;
}

export interface MemberState extends MemberAnswer {
  /** Absent unless the member does not serve, and reports why. */
  readonly standby?: Standby;
  readonly watchCount: number | null;
  /** The clients that a planned stop would move instead of disconnecting; null if not reported. */
  readonly movableCount?: number | null;
  /** Above 0 while it opens no sessions because of a restore; null if not reported. */
  readonly restoreWaitMs?: number | null;
  /** The files of histories that the leader's has replaced; null if not reported. */
  readonly keptFileCount?: number | null;
  /** One of `SettingsState`; null if not reported. */
  readonly settingsState?: number | null;
  readonly dataBytes: number | null;
  readonly diskFreeBytes: number | null;
  /** The leader's followers that are not in the member list, excluding recorders and observers. */
  readonly nonVotingCount?: number;
  /** The number of voters in the member's configuration; null if not reported. */
  readonly voterCount?: number | null;
  /** The voters that are in sync with this leader, without itself; null if not reported. */
  readonly syncedCount?: number | null;
  /** Only for a server that serves an ensemble whose member list cannot be read. */
  readonly marks?: Marks;
  /** Why `mntr` has failed; absent if it has succeeded or is not enabled. */
  readonly failure?: string | undefined;
  /** Why the member reports no digests; absent if it does, or will after more writes. */
  readonly whyNoDigests?: string | undefined;
  /** The tree's digests by hexadecimal zxid; empty if the member reports none. */
  readonly digests: ReadonlyMap<string, string>;
  /** The gauges `zabra_damaged`, `zabra_diverged` and `zabra_scrub_state`; null if not reported. */
  readonly integrity: Integrity | null;
  /** Null if the member does not report its limits. */
  readonly limits: LimitRatios | null;
  /** Null if the member does not report its memory and disk state. */
  readonly room: Room | null;
  /** Absent while the member is not serving. */
  readonly figures?: Figures;
  readonly timing?: MemberTiming;
  /** Set by `followUp`: the member is behind the leader, and has not caught up in time. */
  readonly isLagging?: boolean;
  /** Set by `followUp`; null unless the member is busy and reports its clients. */
  readonly activity?: ActivityReport | null;
}

/** A report pauses a member for a few ms. Writes go on if the members do not pause together. */
export const STAGGER_MS = 40;
/** A server records a digest at every 128th zxid. A leader has applied its whole epoch itself. */
const COMMITS_WITH_DIGEST = 256;
const NOTHING = {
  watchCount: null,
  dataBytes: null,
  diskFreeBytes: null,
  digests: new Map<string, string>(),
  integrity: null,
  limits: null,
  room: null,
};

/**
 * `adminPort` is null if no AdminServer is to be asked. While all members have the roles that they
 * have in `recent`, only `srvr` is sent, and the other values are reused.
 */
export async function askMembers(
  endpoints: readonly MemberEndpoint[],
  tls: ConnectionOptions | null,
  adminPort: number | null,
  recent: readonly MemberState[] = [],
): Promise<MemberState[]> {
  const answers = await pollMembers(endpoints, tls);
  const isUnchanged = answers.every(({ role }, index) => recent[index]?.role === role);
  const states = await Promise.all(
    answers.map(async (answer, index): Promise<MemberState> => {
      const { endpoint, counts } = answer;
      const last = recent[index];
      if (isUnchanged && counts !== undefined && last?.figures !== undefined) {
        return { ...last, ...answer, figures: { ...last.figures, ...counts } };
      }
      // On a shared host, another member's AdminServer might answer.
      const isAlone = endpoints.filter(({ host }) => isSameHost(host, endpoint.host)).length === 1;
      const ask: Ask = (word) => askWord(endpoint.host, endpoint.port, word, ASK_MS_MAX, tls);
      const askAdmin: AskAdmin = (command) =>
        adminAnswer(endpoint, isAlone ? adminPort : null, command);
      if (counts !== undefined) {
        await pause(index * STAGGER_MS);
        const state = { ...answer, ...(await detailsOf(answer, counts, ask, askAdmin)) };
        if (endpoint.sid !== null || !isEnsembleMode(answer.role)) return state;
        return { ...state, marks: await askMarks(endpoint, ask, askAdmin) };
      }
      const standby = answer.presence === 'not serving' ? await askStandby(ask) : null;
      const known = { ...answer, ...NOTHING, ...(standby !== null && { standby }) };
      if (answer.reason !== NO_LEADER) return known;
      // Only the AdminServer answers while a member does not serve.
      const integrity = integrityOf((await factsOf(ask, askAdmin)).facts);
      const reason = standby === null ? whyNotServing(integrity) : standbyText(standby);
      return { ...known, integrity, reason };
    }),
  );
  if (hiddenFollowerCount(states) === 0) return states;
  return states.map((one) => (one.presence === 'down' ? { ...one, presence: 'unreachable' } : one));
}

/** The number of voters that are in sync with the leader, but were not seen serving from here. */
export function hiddenFollowerCount(states: readonly MemberState[]): number {
  const syncedCount = states.find(({ role }) => role === 'leader')?.syncedCount ?? 0;
  return Math.max(0, syncedCount - states.filter(({ role }) => role === 'follower').length);
}

async function detailsOf(
  { role, zxid }: MemberAnswer,
  counts: NonNullable<MemberAnswer['counts']>,
  ask: Ask,
  askAdmin: AskAdmin,
) {
  const [{ facts, failure }, digests] = await Promise.all([
    factsOf(ask, askAdmin),
    digestsOf(ask, askAdmin),
  ]);
  const number = (name: string): number | null => {
    const text = facts.get(name);
    return text === undefined || text === '-1' ? null : Number(text);
  };
  const isDigestDue = role === 'leader' && counterOf(zxid) >= COMMITS_WITH_DIGEST;
  const reported =
    typeof digests === 'string'
      ? { digests: NOTHING.digests, whyNoDigests: digests }
      : {
          digests,
          whyNoDigests: digests.size === 0 && isDigestDue ? 'digests are off' : undefined,
        };
  return {
    watchCount: number('watch_count'),
    movableCount: number('zabra_movable_connections'),
    restoreWaitMs: number('zabra_restore_wait_ms'),
    keptFileCount: number('zabra_kept_files'),
    settingsState: number('zabra_settings_state'),
    dataBytes: number('approximate_data_size'),
    diskFreeBytes: number('zabra_disk_free_bytes'),
    nonVotingCount: number('zabra_unjoined_followers') ?? 0,
    voterCount: number('quorum_size'),
    syncedCount: number('synced_followers'),
    failure,
    ...reported,
    integrity: integrityOf(facts),
    limits: limitsOf(facts),
    room: roomOf(facts),
    figures: { ...counts, ...figuresOf(number), accounts: accountsOf(facts) },
    timing: timingOf(facts),
  };
}

function figuresOf(number: (name: string) => number | null) {
  const capacity = number('zabra_memory_capacity_bytes') ?? 0;
  return {
    ephemeralCount: number('ephemerals_count'),
    memoryRatio: capacity > 0 ? (number('zabra_memory_used_bytes') ?? 0) / capacity : null,
    diskHeadroomBytes: number('zabra_disk_headroom_bytes'),
    evictedCount: number('zabra_evicted_clients'),
  };
}

function integrityOf(facts: ReadonlyMap<string, string>): Integrity | null {
  if (!facts.has('zabra_damaged')) return null;
  return {
    isDamaged: Number(facts.get('zabra_damaged')) > 0,
    isDiverged: Number(facts.get('zabra_diverged')) > 0,
    scrubState: Number(facts.get('zabra_scrub_state')),
    scrubPassCount: Number(facts.get('zabra_scrub_passes')),
  };
}

function limitsOf(facts: ReadonlyMap<string, string>): LimitRatios | null {
  if (!facts.has('zabra_sequence_used_ratio')) return null;
  return {
    quota: Number(facts.get('zabra_quota_used_ratio')),
    sequence: Number(facts.get('zabra_sequence_used_ratio')),
    childList: Number(facts.get('zabra_child_list_used_ratio')),
    znode: Number(facts.get('zabra_znode_used_ratio') ?? 0),
  };
}

function roomOf(facts: ReadonlyMap<string, string>): Room | null {
  if (!facts.has('zabra_memory_state')) return null;
  return {
    memory: Number(facts.get('zabra_memory_state')),
    disk: Number(facts.get('zabra_disk_state')),
    isRefusing: Number(facts.get('zabra_refusing_writes')) > 0,
    isSnapshotFailing: Number(facts.get('zabra_snapshot_failing')) > 0,
  };
}

function whyNotServing(integrity: Integrity | null): string {
  if (integrity === null) return 'it has no leader, or is waiting for a repair; see its log';
  if (integrity.isDamaged) return 'its data is damaged, and it waits for a leader to repair it';
  return integrity.isDiverged ? "its data may differ from other members' data" : NO_LEADER;
}

type Ask = (word: string) => Promise<string>;
type AskAdmin = (command: string) => ReturnType<typeof adminAnswer>;

/** The values from `mntr`, without the `zk_` prefix. */
async function factsOf(ask: Ask, askAdmin: AskAdmin) {
  const text = await ask('mntr').catch((error: Error) => error);
  const lines =
    text instanceof Error ? [] : text.split('\n').filter((one) => one.startsWith('zk_'));
  if (lines.length > 0) {
    const pairs = lines.map((line) => line.slice('zk_'.length).split('\t') as [string, string]);
    return { facts: new Map(pairs) };
  }
  const json = await askAdmin('monitor');
  const facts = new Map(Object.entries(json).map(([name, value]) => [name, String(value)]));
  return { facts, failure: facts.size === 0 && text instanceof Error ? text.message : undefined };
}

/** Returns the reason if the member cannot be asked. */
async function digestsOf(ask: Ask, askAdmin: AskAdmin): Promise<Map<string, string> | string> {
  const text = await ask('hash').catch((error: Error) => error);
  const found = text instanceof Error ? [] : [...text.matchAll(/^([0-9a-f]+): (-?\d+)$/gm)];
  if (found.length > 0) return new Map(found.map(([, zxid = '', digest = '']) => [zxid, digest]));
  const { digests } = await askAdmin('hash');
  if (!Array.isArray(digests)) {
    if (text instanceof Error) return text.message;
    const isDenied = text.includes('is not executed');
    return isDenied ? 'the word "hash" is not in 4lw.commands.whitelist' : new Map();
  }
  return new Map(
    digests.map(({ zxid, digest }: { zxid: number; digest: number }) => {
      return [zxid.toString(16), String(digest)];
    }),
  );
}

/** Returns the AdminServer's response, or an empty object if none is available. */
async function adminAnswer(
  { host }: MemberEndpoint,
  port: number | null,
  command: string,
): Promise<Readonly<Record<string, unknown>>> {
  if (port === null) return {};
  try {
    const url = `http://${formatHostPort({ host, port })}/commands/${command}`;
    const answer = await fetch(url, { signal: AbortSignal.timeout(ASK_MS_MAX) });
    return answer.ok ? ((await answer.json()) as Readonly<Record<string, unknown>>) : {};
  } catch {
    return {};
  }
}
