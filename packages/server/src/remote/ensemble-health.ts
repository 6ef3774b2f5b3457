/**
 * Finds problems for `zabra status` in the states that an ensemble's members report, such as a
 * missing leader or a full disk. The functions do no I/O.
 */

import { counterOf, epochOf } from '@zabra/protocol';
import { counted } from '../host/amount-text.ts';
import { SettingsState } from '../peer/api/commands.ts';
import { WARNING_RATIO } from '../peer/view/znode-limits.ts';
import { type Finding, findCauses, findingText, isBusy } from './findings.ts';
import { isEnsembleMode } from './member-evidence.ts';
import { distinctCount } from './member-marks.ts';
import { isSeen, PRESENCE_TEXTS } from './member-poll.ts';
import { hiddenFollowerCount, type LimitRatios, type MemberState } from './member-state.ts';
import { addressOf } from './members.ts';
import { outageOf } from './outage.ts';

const SHOWS_MORE =
  'To see more, such as the causes of slow writes, set ' +
  '4lw.commands.whitelist=ruok,srvr,stat,mntr,conf,isro,hash,topc';

const LOG_IN = 'Log in, for example with a JAAS file in CLIENT_JVMFLAGS';
const WHITELIST = '4lw.commands.whitelist';

const SETTINGS_TEXTS: Readonly<Record<number, string>> = {
  [SettingsState.NEEDS_RELOAD]: 'runs with other settings than its files have. Run "zabra reload"',
  [SettingsState.NEEDS_RESTART]:
    'has changed settings that need a restart. "zabra reload --dry-run" names them',
  [SettingsState.INVALID]:
    'has invalid settings in its files, and may not start again. "zabra reload --dry-run" says why',
};

/** The alert rules use the same thresholds. */
const QUOTA_WARNING_RATIO = 0.9;
const SEQUENCE_FAULT_RATIO = 0.95;

export interface Evaluation {
  readonly digest: ReadonlyMap<MemberState, string>;
  /** Why no member serves writes, or null. It is also the first fault. */
  readonly outage: string | null;
  /** Empty if the ensemble is healthy. */
  readonly faults: readonly string[];
  /** Limits that are near, and data that was set aside; they do not change the exit code. */
  readonly warnings: readonly string[];
  /** What could not be checked, and why. */
  readonly unchecked: readonly string[];
  /**
   * The same for people: a line for each reason, one for all that a setting would show, and none
   * for what waiting cures.
   */
  readonly notes: readonly string[];
  /** The text of each is also among the faults or the warnings. */
  readonly findings: readonly Finding[];
}

interface Omission {
  /** Continues with the member's address. */
  readonly subject: string;
  readonly address: string;
  readonly why: string;
  /** What ends the omission: enabling `mntr`, time, or what `why` suggests. */
  readonly cure: 'setting' | 'waiting' | 'other';
}

/** The faults that each member shows by itself. */
function memberFaults(states: readonly MemberState[]): string[] {
  const faults: string[] = [];
  for (const state of states) {
    const address = addressOf(state.endpoint);
    const { role, presence, reason } = state;
    if (role === null) faults.push(`${address} ${PRESENCE_TEXTS[presence]}: ${reason}`);
    if (state.fullDisk !== undefined) faults.push(`${address} cannot write: ${state.fullDisk}`);
    faults.push(...integrityFaults(state));
    const { nonVotingCount = 0 } = state;
    if (nonVotingCount > 0) {
      const followers = `${counted(nonVotingCount, 'follower')} without a vote`;
      faults.push(`${address} has ${followers}. Add them to the ensemble, or stop them`);
    }
  }
  const waitMs = Math.max(0, ...states.map(({ restoreWaitMs }) => restoreWaitMs ?? 0));
  if (waitMs > 0) {
    faults.push(
      `New sessions wait ${waitMs} ms after a restore, until old locks have timed out. If no ` +
        'client from before is running, run "zabra recover --proceed zoo.cfg" on the leader',
    );
  }
  return faults;
}

export function evaluate(states: readonly MemberState[]): Evaluation {
  const outage = outageOf(states);
  const faults = [...(outage === null ? [] : [outage]), ...memberFaults(states)];
  const isAlone = states.every(({ role }) => role === 'standalone' || role === null);
  const leaders = states.filter(({ role }) => role === 'leader');
  // Only a session can read the list, so no setting would show it during an outage.
  const whyUnlisted = outage === null ? whyListIsMissing(states) : null;
  const unlisted = whyUnlisted === null ? [] : unlistedFaults(states, whyUnlisted);
  faults.push(...unlisted);
  // The leader may be among the members that were not seen.
  const isComplete = unlisted.length === 0 && states.every(({ presence }) => isSeen(presence));
  if (leaders.length > 1 || (!isAlone && isComplete && leaders.length === 0))
    faults.push(`There are ${leaders.length} leaders, expected 1`);
  const digest = compareDigests(states);
  const wrong = [...digest].filter(([, text]) => text.startsWith('differs'));
  if (wrong.length > 0) {
    const who = wrong.map(([{ endpoint }]) => addressOf(endpoint)).join(', ');
    faults.push(`The data of ${who} differs from that of the others`);
  }
  const omissions = states.flatMap((state) => omissionsOf(state, digest.has(state)));
  const unseen = whyUnlisted === null ? [] : [`observers that are not named: ${whyUnlisted}`];
  const unmatched = (states[0]?.endpoint.unmatched ?? []).map(
    (address) => `the named address ${address}: no server serves there, and it matches no member`,
  );
  const hiddenCount = states.every(({ role }) => role !== null) ? 0 : hiddenFollowerCount(states);
  const hidden = `The leader is in sync with ${counted(hiddenCount, 'follower')} not seen here`;
  const limits = checkLimits(states);
  const findings = findCauses(states);
  const textsOf = (isFault: boolean): string[] =>
    findings.filter((one) => one.isFault === isFault).map(findingText);
  const isSilent = (one: MemberState): boolean =>
    one.role !== null && (lacksMntr(one) || (isBusy(one) && one.activity === null));
  return {
    digest,
    outage,
    faults: [...faults, ...textsOf(true), ...roomFaults(states), ...limits.faults],
    warnings: [
      ...textsOf(false),
      ...limits.warnings,
      ...states.flatMap(keptWarnings),
      ...states.flatMap((one) => settingsWarning(addressOf(one.endpoint), one.settingsState) ?? []),
    ],
    unchecked: [...omissions.map((one) => omissionText([one])), ...unseen, ...unmatched],
    notes: [
      ...(hiddenCount > 0 ? [hidden] : []),
      ...[...summaryOf(omissions), ...(unlisted.length === 0 ? unseen : []), ...unmatched].map(
        (what) => `Not checked: ${what}`,
      ),
      ...(states.some(isSilent) ? [SHOWS_MORE] : []),
    ],
    findings,
  };
}

/** Null unless the servers belong to an ensemble whose member list could not be read. */
function whyListIsMissing(states: readonly MemberState[]): string | null {
  const member = states.find(({ endpoint, role }) => endpoint.sid === null && isEnsembleMode(role));
  if (member === undefined) return null;
  const { whyUnlisted } = member.endpoint;
  return `the member list cannot be read${whyUnlisted === undefined ? '' : ` (${whyUnlisted})`}`;
}

/** Without the list, only the counts in `mntr` can show that every voter was seen. */
function unlistedFaults(states: readonly MemberState[], why: string): string[] {
  const leader = states.find(({ role }) => role === 'leader');
  const voterCount = Math.max(...states.map((one) => one.voterCount ?? 0));
  if (voterCount === 0) {
    return [`The number of members is unknown: ${why}. ${LOG_IN}, or add mntr to ${WHITELIST}`];
  }
  const faults: string[] = [];
  const rows = states.filter(({ role }) => role !== 'observer');
  const marks = rows.flatMap((one) => one.marks ?? []);
  // A server that does not serve has no marks, and is a fault already.
  const askedCount = rows.length - marks.length + distinctCount(marks);
  if (askedCount < voterCount) {
    const unseen = `${voterCount - askedCount} of ${voterCount} voters`;
    const remedy =
      askedCount < rows.length
        ? 'Some named addresses may lead to the same server. Name each member by its own address'
        : 'Name all members';
    const conf = marks.some(({ serverId }) => serverId === null) && askedCount < rows.length;
    const more = conf ? `, and add conf to ${WHITELIST}` : '';
    faults.push(`The state of ${unseen} is unknown: ${why}. ${remedy}${more}`);
  }
  const syncedCount = leader?.syncedCount ?? Number.POSITIVE_INFINITY;
  if (syncedCount < voterCount - 1) {
    faults.push(
      `The leader is in sync with ${syncedCount} of ${counted(voterCount - 1, 'follower')}`,
    );
  }
  return faults;
}

function lacksMntr({ watchCount, failure }: MemberState): boolean {
  return watchCount === null && failure === undefined;
}

function roomFaults(states: readonly MemberState[]): string[] {
  const faults = states
    .filter(({ room }) => room?.isSnapshotFailing === true)
    .map(({ endpoint }) => `${addressOf(endpoint)} cannot write a snapshot; see its log`);
  if (states.some(({ room }) => room?.isRefusing === true)) {
    faults.push(
      'Writes that grow the data are refused. Delete znodes or add space; see the server logs',
    );
  }
  return faults;
}

/** All members have the same data, so each limit is named once, for the member closest to it. */
function checkLimits(states: readonly MemberState[]): Pick<Evaluation, 'faults' | 'warnings'> {
  const highest = (kind: keyof LimitRatios) => {
    const ratio = Math.max(0, ...states.map(({ limits }) => limits?.[kind] ?? 0));
    const state = states.find(({ limits }) => limits?.[kind] === ratio);
    const address = state === undefined ? '' : addressOf(state.endpoint);
    return { ratio, percent: `${Math.floor(Math.round(ratio * 10_000) / 100)}%`, address };
  };
  const [quota, sequence, list] = [highest('quota'), highest('sequence'), highest('childList')];
  const znode = highest('znode');
  const faults: string[] = [];
  const warnings: string[] = [];
  if (sequence.ratio >= WARNING_RATIO) {
    (sequence.ratio >= SEQUENCE_FAULT_RATIO ? faults : warnings).push(
      `A sequence counter is at ${sequence.percent} of its limit, 2147483647. Sequential ` +
        `creates fail at the limit. See the log of ${sequence.address} for the znode's path`,
    );
  }
  if (list.ratio >= WARNING_RATIO) {
    warnings.push(
      `A child list takes ${list.percent} of jute.maxbuffer, the size limit for a reply. ` +
        `See the log of ${list.address} for the path of the parent znode`,
    );
  }
  if (znode.ratio >= WARNING_RATIO) {
    warnings.push(
      `A znode's data takes ${znode.percent} of jute.maxbuffer, the size limit for a write. ` +
        `See the log of ${znode.address} for the znode's path`,
    );
  }
  if (quota.ratio >= QUOTA_WARNING_RATIO) {
    warnings.push(`A quota is ${quota.percent} used; mntr shows the usage by namespace`);
  }
  return { faults, warnings };
}

function integrityFaults({ endpoint, role, integrity }: MemberState): string[] {
  // For a member that is not serving, this is already reported as the reason.
  if (role === null || integrity === null) return [];
  const address = addressOf(endpoint);
  return [
    ...(integrity.isDamaged ? [`${address} has damaged files that are not repaired yet`] : []),
    ...(integrity.isDiverged ? [`${address} reports that its data may have diverged`] : []),
  ];
}

/** The omissions must have the same subject and reason. */
function omissionText(same: readonly Omission[]): string {
  return `${same[0]?.subject} ${same.map(({ address }) => address).join(', ')}: ${same[0]?.why}`;
}

function summaryOf(omissions: readonly Omission[]): string[] {
  const listed = omissions.filter(({ cure }) => cure === 'other');
  const reasons = [...new Set(listed.map(({ why }) => why))];
  return reasons.map((why) => omissionText(listed.filter((one) => one.why === why)));
}

function omissionsOf(state: MemberState, isCompared: boolean): Omission[] {
  const { endpoint, role, version, integrity, failure, whyNoDigests } = state;
  if (role === null) return [];
  const address = addressOf(endpoint);
  const parts: Omission[] = [];
  const usualCure = lacksMntr(state) ? 'setting' : 'other';
  const add = (subject: string, why: string, cure: Omission['cure'] = usualCure) =>
    parts.push({ subject, address, why, cure });
  if (state.doubt !== undefined) add('the identity of', state.doubt, 'other');
  if (integrity === null) {
    const isZabra = version?.includes('zabra') === true;
    const silent = lacksMntr(state) ? 'mntr is not allowed' : (failure ?? 'its version is too old');
    add('damage on', isZabra ? silent : "Apache's servers do not report it");
  } else if (integrity.scrubState !== 1) {
    const why = integrity.scrubState === 0 ? '(file check) is off' : 'cannot read some files';
    add('the files of', `the scrub ${why}`);
  } else if (integrity.scrubPassCount === 0) {
    add('the files of', 'the scrub has not completed a pass yet', 'waiting');
  }
  if (isCompared || role === 'standalone') return parts;
  if (whyNoDigests !== undefined) add('the data of', whyNoDigests);
  else if (state.digests.size === 0) add('the data of', 'no digest is recorded yet', 'waiting');
  else add('the data of', 'no other member has a digest at the same zxid', 'waiting');
  return parts;
}

/**
 * Compares each member at the newest zxid that it shares with the most others. If only two are
 * compared and they differ, neither counts as correct.
 */
function compareDigests(states: readonly MemberState[]): ReadonlyMap<MemberState, string> {
  const verdicts = new Map<MemberState, string>();
  const digestsAt = (zxid: string) => states.flatMap(({ digests }) => digests.get(zxid) ?? []);
  for (const state of states) {
    let best: { zxid: string; own: string; all: string[] } | null = null;
    for (const [zxid, own] of state.digests) {
      const all = digestsAt(zxid);
      if (all.length >= (best?.all.length ?? 2)) best = { zxid, own, all };
    }
    if (best === null) continue;
    const { zxid, own, all } = best;
    // The AdminServer's JSON numbers arrive rounded to doubles.
    const isSame = all.filter((one) => Number(one) === Number(own)).length > all.length / 2;
    verdicts.set(state, `${isSame ? 'same' : 'differs'} at 0x${zxid}`);
  }
  return verdicts;
}

/** The number of transactions by which a member lags, or a phrase if the epochs differ. */
export function behind(state: MemberState, states: readonly MemberState[]): string {
  const newest = Math.max(...states.map(({ zxid }) => zxid));
  if (epochOf(state.zxid) !== epochOf(newest)) return 'an epoch';
  return String(counterOf(newest) - counterOf(state.zxid));
}

/** Null if the server's files agree with its running settings, or if that is unknown. */
export function settingsWarning(server: string, state: number | null = null): string | null {
  const text = state === null ? undefined : SETTINGS_TEXTS[state];
  return text === undefined ? null : `${server} ${text}`;
}

function keptWarnings({ endpoint, keptFileCount }: MemberState): string[] {
  if ((keptFileCount ?? 0) === 0) return [];
  return [
    `${addressOf(endpoint)} has set aside data that a restore or the leader's data replaced. ` +
      'On that member, export it with "zabra recover --kept DIRECTORY zoo.cfg", or delete the ' +
      'files zabra.kept.* in its version-2 directories',
  ];
}
