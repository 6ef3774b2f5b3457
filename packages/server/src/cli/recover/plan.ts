/**
 * The plan of a recovery from the permanent loss of a quorum: what this survivor has, who goes on,
 * and in which epoch. It is made of a rehearsal and changes nothing.
 *
 * Why what is lost cannot come back unseen:
 *   - the history begins anew at a zxid of an epoch above all that the lost members can have seen:
 *     no zxid of theirs is ever used again for another transaction, and clients that were ahead of
 *     this server are taken;
 *   - that zxid is a snapshot, and the log before it is gone: whoever comes with the old history
 *     gets it replaced as a whole, since nothing of it can be served as a difference;
 *   - currentEpoch is above that of every lost member, so that none wins an election against us;
 *   - a lost member with the old list has no quorum of it, as long as most of them stay away.
 */

import { EPOCH_MAX, epochOf, int64Hex, makeZxid, zxidToHex } from '@zabra/protocol';
import { dynamicPath, dynamicText } from '../../config/dynamic-files.ts';
import { EPOCH_LEAP } from '../../log/epoch-files.ts';
import type { Member } from '../../zab/ensemble-config.ts';
import {
  type ConfigEntry,
  formatEnsembleText,
  parseEnsembleEntries,
} from '../../zab/ensemble-text.ts';
import type { Survivor } from './survivor.ts';

export interface Places {
  /** zoo.cfg, absolute. */
  readonly configFile: string;
  /** Directory of the copy, which must not exist. */
  readonly backup: string;
  /** File of the record, which must not exist. */
  readonly record: string;
}

export interface Wish {
  /** Ids of present members that go on; null: this server alone. */
  readonly keep: readonly number[] | null;
  /** Server lines, `server.4=...`, of members that join. */
  readonly add: readonly string[];
  /** Null: as many above the highest known as lost members can have had without this one. */
  readonly epoch: number | null;
}

export type RecoveryPlan = Exclude<ReturnType<typeof makePlan>, string>;

/** A string says what is wrong with the wish. */
export function makePlan(survivor: Survivor, wish: Wish) {
  const { ensemble, lastZxid, acceptedEpoch, currentEpoch } = survivor;
  const known = Math.max(acceptedEpoch, currentEpoch, epochOf(lastZxid));
  const epoch = wish.epoch ?? known + EPOCH_LEAP;
  if (epoch <= known) return `--epoch is ${epoch}, wanted more than ${known}`;
  if (epoch > EPOCH_MAX) return `There is no epoch ${epoch}: the highest is ${EPOCH_MAX}`;
  const zxid = makeZxid(epoch, 0);
  const members = newMembers(survivor, wish);
  if (typeof members === 'string') return members;
  const kept = new Set(members.map((member) => member.sid));
  const lost = ensemble.members.map((member) => member.sid).filter((id) => !kept.has(id));
  return {
    survivor,
    epoch,
    /** At which the history begins anew. */
    zxid,
    ensemble: { members, groups: new Map(), weights: new Map(), version: zxid },
    /** Ids of members that are given up. */
    lost,
    /** What must be typed to go on: the new ensemble and the zxid that it goes on from. */
    confirmation: `${[...kept].join(',')}@0x${zxidToHex(lastZxid)}`,
  };
}

function newMembers(survivor: Survivor, { keep, add }: Wish): readonly Member[] | string {
  const { sid, ensemble } = survivor;
  const staying = keep ?? [sid];
  if (!staying.includes(sid)) return `--keep must name this server, ${sid}`;
  const members = ensemble.members.filter((member) => staying.includes(member.sid));
  const unknown = staying.find((id) => !members.some((member) => member.sid === id));
  if (unknown !== undefined) return `--keep names ${unknown}, which is not in the server list`;
  // An observer may be all that is left, and somebody must vote.
  const kept = members.map((member): Member => {
    return member.sid === sid ? { ...member, role: 'participant' } : member;
  });
  const text = formatEnsembleText({ ...ensemble, members: kept, groups: new Map() });
  const lines = [...text.split('\n').filter((line) => line.startsWith('server.')), ...add];
  const entries: ConfigEntry[] = [];
  for (const line of lines) {
    const [, key = '', value = ''] = /^\s*(server\.[^=\s]+)\s*=(.*)$/.exec(line) ?? [];
    if (key === '') return `Cannot add "${line}": wanted server.<id>=...`;
    entries.push([key, value.trim()]);
  }
  const { config, error } = parseEnsembleEntries(entries, 0);
  return config?.members ?? `${error}`;
}

export function planText(plan: RecoveryPlan, places: Places): string {
  const { survivor, epoch, zxid, ensemble, lost } = plan;
  const { hi, lo } = survivor.digest;
  const all = survivor.ensemble.members.map(({ sid }) => sid).join(', ');
  const counts = `${survivor.znodes} znodes, ${survivor.sessions} sessions`;
  const history = `zxid ${hex(survivor.lastZxid)}, ${counts}`;
  const { syncedZxid } = survivor;
  const synced =
    syncedZxid === null ? 'not known: Apache wrote the log' : `at least up to ${hex(syncedZxid)}`;
  const lines = [
    ['this server', `${survivor.sid}, of ${all}`],
    ['history', `${history}, digest 0x${int64Hex(hi | 0, lo | 0)}`],
    ['acknowledged', synced],
    ['epochs', `accepted ${survivor.acceptedEpoch}, current ${survivor.currentEpoch}`],
    ['new epoch', `${epoch}; the history goes on from zxid ${hex(zxid)}`],
    ['new ensemble', dynamicText(ensemble, false).replaceAll('\n', `\n${' '.repeat(15)}`)],
    ['written to', dynamicPath(places.configFile, zxid)],
    ['copy', places.backup],
    ['record', places.record],
    [
      'given up',
      lost.length === 0 ? 'nobody, but what others have beyond this history' : ids(lost),
    ],
  ];
  const facts = lines.map(([name = '', text = '']) => `${name.padEnd(13)}  ${text}\n`);
  return `${facts.join('')}\n${WARNING}`;
}

const WARNING = `What other members have acknowledged beyond this zxid is lost by this. Look at
every survivor first, and recover the one with the highest current epoch and, among those,
the highest zxid. The members that are given up must never start again with the disks that
they have: most of them together would be the old ensemble. All sessions end, with their
ephemerals, because their clients may hold locks that are lost.
`;

export function afterText({ survivor, ensemble }: RecoveryPlan, configFile: string): string {
  const others = ensemble.members.map(({ sid }) => sid).filter((sid) => sid !== survivor.sid);
  const start = `Start this server: bin/zkServer.sh start ${configFile}\n`;
  if (others.length === 0) return `Done. ${start}`;
  return (
    `Done. ${start}Then start ${ids(others)}, each with the new server list, its myid and an ` +
    'empty version-2.\nServers of ours wait for this one when zabra.emptyNeedsAllVoters=true ' +
    'stands in their zoo.cfg;\nothers must not be started before this one runs.\n'
  );
}

function ids(list: readonly number[]): string {
  return list.map(String).join(', ');
}

function hex(zxid: number): string {
  return `0x${zxidToHex(zxid)}`;
}
