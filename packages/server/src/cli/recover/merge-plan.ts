/**
 * Plans `zabra recover --merge`, which rebuilds the data from the directories of several members.
 * Like a leader election, it chooses the transaction history of the most up-to-date member.
 *
 * A committed transaction is only guaranteed to be on a quorum of members. The plan therefore warns
 * of possible data loss unless it can determine the last zxid of enough members to form a quorum.
 */

import { EPOCH_MAX, makeZxid } from '@zabra/protocol';
import { EPOCH_LEAP } from '../../log/epoch-files.ts';
import { hex } from '../../offline/archive/manifest.ts';
import type { StoreOptions } from '../../offline/offline-store.ts';
import { endSessions } from '../../ops/end-sessions.ts';
import { shownConfig } from '../../peer/member/shown-config.ts';
import type { EnsembleConfig } from '../../zab/ensemble-config.ts';
import { recoveryTimeMs } from '../../zab/history-id.ts';
import { makeVerifier } from '../../zab/quorum-verifier.ts';
import type { MergeSource } from './merge-source.ts';
import { type MergedHistory, mergeHistory } from './merged-history.ts';

export type MergePlan = ReturnType<typeof planMerge>;

export interface MergeInput {
  /** The merged data is written to the first source. */
  readonly sources: readonly [MergeSource, ...MergeSource[]];
  /** Null for a standalone server. */
  readonly ensemble: EnsembleConfig | null;
  readonly options: StoreOptions;
  /** Null selects an epoch far above all known ones. */
  readonly epoch: number | null;
}

/** Changes nothing; throws if the directories cannot be merged at all. */
export function planMerge(input: MergeInput) {
  const { sources, ensemble, options } = input;
  assertOneHistory(sources);
  const head = sources.reduce((best, one) => (isAfter(one.epoch, one.zxid, best) ? one : best));
  if (head.zxid === 0) throw new Error('Cannot merge: no directory has any transactions');
  const epoch = ensemble === null ? null : newEpoch(input);
  const merged = mergeHistory(sources, head.zxid, options);
  const { losses, replay } = merged;
  if (ensemble !== null) assertCurrentList(ensemble, merged);
  if (losses.length > 0 && replay.zxid < head.zxid) {
    losses.push(`The transactions after ${hex(replay.zxid)}, up to ${hex(head.zxid)}, are lost`);
  }
  const doubt = whyEndUnknown(input, head);
  if (doubt !== null) losses.push(doubt);
  for (const { place } of sources.filter(({ hasWatermark }) => !hasWatermark)) {
    merged.notes.push(
      `"${place}" has no zabra.watermark file, so a truncated log cannot be detected`,
    );
  }
  return {
    ...merged,
    sources,
    voters: ensemble === null ? null : makeVerifier(ensemble).voters,
    head,
    epoch,
    /** The zxid of the new snapshot; never lower than one that clients are known to have seen. */
    zxid: epoch === null ? head.zxid : makeZxid(epoch, 0),
    historyId: sources.find(({ historyId }) => historyId !== 0)?.historyId ?? 0,
    confirmation: `${losses.length === 0 ? 'merge' : 'lose-after'}@${hex(replay.zxid)}`,
  };
}

/** Sessions end if history is lost, because their locks and watches may be lost with it. */
export function moveToNewZxid({ replay: { state }, zxid, losses }: MergePlan): void {
  if (losses.length > 0) endSessions(state, zxid);
  state.lastProcessedZxid = zxid;
}

function isAfter(epoch: number, zxid: number, other: MergeSource): boolean {
  return epoch === other.epoch ? zxid > other.zxid : epoch > other.epoch;
}

function assertOneHistory(sources: readonly MergeSource[]): void {
  for (const [index, one] of sources.entries()) {
    for (const other of sources.slice(0, index)) {
      const why = whyUnrelated(one, other);
      if (why === null) continue;
      throw new Error(
        `Cannot merge: "${other.place}" and "${one.place}" hold different histories (${why}). ` +
          'Omit directories that are from another ensemble, or predate a recovery or restore',
      );
    }
  }
}

function whyUnrelated(one: MergeSource, other: MergeSource): string | null {
  const areNamed = one.historyId !== 0 && other.historyId !== 0;
  if (areNamed && one.historyId !== other.historyId) return 'their history IDs differ';
  if (predatesRecovery(one, other) || predatesRecovery(other, one)) {
    return 'one was recovered after a loss of data, and the other predates that recovery';
  }
  for (const [zxid, timeMs] of one.times) {
    if ((other.times.get(zxid) ?? timeMs) !== timeMs) return `they differ at ${hex(zxid)}`;
  }
  return null;
}

/** Whether a source without a history ID was last written before `other` was recovered. */
function predatesRecovery({ historyId, zxid, times }: MergeSource, other: MergeSource): boolean {
  const recoveredMs = recoveryTimeMs(other.historyId);
  if (historyId !== 0 || zxid === 0 || recoveredMs === null) return false;
  return ![...times.values()].some((timeMs) => timeMs >= recoveredMs);
}

/** The quorum check uses this server's list, so it must not have missed a reconfiguration. */
function assertCurrentList(ensemble: EnsembleConfig, { replay }: MergedHistory): void {
  const shown = shownConfig(replay.state.database.tree.nodes);
  if (shown === null || shown.version <= ensemble.version) return;
  const [own, newer] = [ensemble, shown].map((config) => makeVerifier(config).voters.join(', '));
  if (own === newer) return;
  throw new Error(
    `Cannot merge: the voters changed to ${newer} at zxid ${hex(shown.version)}, but this server ` +
      `still lists ${own}. Run the merge on a member with the newer server list`,
  );
}

function newEpoch({ sources, epoch: asked }: MergeInput): number {
  const known = Math.max(...sources.flatMap(({ acceptedEpoch, epoch }) => [acceptedEpoch, epoch]));
  const epoch = asked ?? known + EPOCH_LEAP;
  if (epoch <= known) throw new Error(`--epoch is ${epoch}, expected more than ${known}`);
  if (epoch > EPOCH_MAX) throw new Error(`Epoch ${epoch} exceeds the maximum of ${EPOCH_MAX}`);
  return epoch;
}

/** Why transactions after the end of `head` may have been committed; null if none was. */
function whyEndUnknown({ sources, ensemble }: MergeInput, head: MergeSource): string | null {
  const doubt = `Transactions after ${hex(head.zxid)} may have been committed`;
  if (ensemble === null)
    return sources[0].isEndKnown ? null : `${doubt}: the end of the log is missing`;
  const isCovered = ({ epochMax, zxid, isEndKnown }: MergeSource): boolean =>
    !isAfter(epochMax, isEndKnown ? zxid : Infinity, head);
  const covered: number[] = [];
  const reasons: string[] = [];
  const verifier = makeVerifier(ensemble);
  for (const sid of verifier.voters) {
    const own = sources.filter((source) => source.sid === sid);
    if (own.length === 0) reasons.push(`no directory has the myid ${sid}`);
    else if (own.every(isCovered)) covered.push(sid);
    else reasons.push(`the last zxid of member ${sid} is unknown`);
  }
  if (verifier.isQuorum((sid) => covered.includes(sid))) return null;
  return `${doubt}. Ruling that out requires the logs of a quorum, but ${reasons.join(', ')}`;
}

export function mergePlanText(plan: MergePlan, backup: string): string {
  const { sources, head, replay, epoch, losses, notes } = plan;
  const { tree, sessions } = replay.state.database;
  const counts = `${tree.nodes.count} znodes, ${sessions.size} sessions`;
  const rows = [
    ...sources.map((source) => ['directory', sourceText(source)]),
    ['follows', head.place],
    ['built from', `${plan.base} and ${replay.count} transactions`],
    ['history', `zxid ${hex(replay.zxid)}, ${counts}`],
    ...(epoch === null ? [] : [['new epoch', `${epoch}`]]),
    ['written to', sources[0].place],
    ['copy', backup],
    ...notes.map((note) => ['not checked', note]),
    ...(losses.length === 0 ? ['nothing'] : losses).map((loss) => ['lost', loss]),
  ];
  return rows.map(([name = '', text = '']) => `${name.padEnd(13)}  ${text}\n`).join('');
}

function sourceText({ place, sid, zxid, isEndKnown, damage }: MergeSource): string {
  const end = `ends at ${hex(zxid)}${isEndKnown ? '' : ' or later'}`;
  const member = sid === null ? 'no myid' : `member ${sid}`;
  return `${place}: ${member}, ${end}${damage === null ? '' : `\n${' '.repeat(17)}${damage}`}`;
}
