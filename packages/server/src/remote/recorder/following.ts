/**
 * Fetches an ensemble's data for a backup, by starting a child process (the "recorder") that
 * connects as an observer. For a one-time backup, it waits until the recorder has caught up, stops
 * it, and loads its files.
 */

import { randomInt } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { counterOf, epochOf } from '@zabra/protocol';
import { readBase } from '../../host/config-parts.ts';
import { freePorts } from '../../io/net/listening.ts';
import { hex } from '../../offline/archive/manifest.ts';
import { loadHistory, type StoredState } from '../../offline/stored-history.ts';
import type { EnsembleConfig } from '../../zab/ensemble-config.ts';
import type { Deadline } from '../deadline.ts';
import { EnsembleView } from '../ensemble-view.ts';
import { RECORDER_ID_MIN } from '../members.ts';
import type { SessionFlags } from '../session.ts';
import { Recorder } from './recorder.ts';

export interface FollowFlags extends SessionFlags {
  readonly config: string;
  /** The recorder's server ID. Like its ports, it defaults to a free one. */
  readonly id?: number | undefined;
  readonly quorumPort?: number | undefined;
  readonly electionPort?: number | undefined;
  readonly timeout: number;
  /** Changes the settings of `config` for an ensemble with these members. */
  readonly amend?: (settings: string, members: EnsembleConfig) => Promise<string>;
}

/**
 * Recorders know nothing of each other, and a leader refuses the second with the same id. The low
 * byte must differ from every member's, because it is a part of session ids.
 */
function randomId({ members }: EnsembleConfig): number {
  const bytes = Array.from({ length: 254 }, (_, index) => 254 - index);
  const low = bytes.find((byte) => members.every(({ sid }) => sid % 256 !== byte)) ?? 0;
  return randomInt(RECORDER_ID_MIN / 256, 2 ** 23) * 256 + low;
}

/** `wantedZxid`: everything that was committed before the call is at or below it. */
export async function readMembers(
  servers: string,
  flags: FollowFlags,
  deadline: Deadline,
): Promise<{ readonly members: EnsembleConfig; readonly wantedZxid: number }> {
  deadline.awaits(`a connection to "${servers}"`);
  const view = await EnsembleView.open({ ...flags, servers, clientPort: 0 }, deadline);
  try {
    const members = await view.reachableConfig();
    return { members, wantedZxid: view.seenZxid };
  } finally {
    await view.close();
  }
}

export async function follow(
  members: EnsembleConfig,
  directory: string,
  flags: FollowFlags,
  takesSnapshots: boolean,
): Promise<Recorder> {
  const [one = 0, other = 0] = await freePorts(2);
  const { config, id = randomId(members), quorumPort = one, electionPort = other } = flags;
  const dataDir = path.resolve(directory);
  const shared = config === '' ? 'initLimit=10\nsyncLimit=5\n' : readBase(config);
  const settings = (await flags.amend?.(shared, members)) ?? shared;
  return new Recorder(members, { dataDir, settings, id, quorumPort, electionPort, takesSnapshots });
}

/** Copies everything committed before the call, using a temporary directory below `parent`. */
export async function takeCopy(
  servers: string,
  flags: FollowFlags,
  deadline: Deadline,
  parent = os.tmpdir(),
): Promise<StoredState> {
  const work = fs.mkdtempSync(path.join(parent, '.unfinished-zabra-'));
  try {
    const { members, wantedZxid } = await readMembers(servers, flags, deadline);
    const recorder = await follow(members, work, flags, false);
    const zxid = await recorder.record(wantedZxid, deadline);
    const { state } = (await loadHistory(work, null)).store;
    const epoch = epochOf(zxid);
    if (state.lastProcessedZxid >= zxid || counterOf(zxid) === 0) {
      return { state, timeMs: null, epoch, notes: [], damage: [] };
    }
    throw new Error(`Cannot back up: the data from the ensemble ends before zxid ${hex(zxid)}`);
  } finally {
    fs.rmSync(work, { recursive: true, force: true });
  }
}
