/**
 * Following an ensemble for its backups: until it is caught up, or for good, by a schedule: then
 * the directory has the log up to now and a snapshot each so often.
 */

import { randomInt, randomUUID } from 'node:crypto';
import path from 'node:path';
import process from 'node:process';
import { setTimeout as pause } from 'node:timers/promises';
import { nodeHashes } from '../../io/hashes.ts';
import { freePorts } from '../../io/listening.ts';
import { digestIdentity } from '../../ops/digest-provider.ts';
import { purge } from '../cleanup-main.ts';
import { Deadline } from '../deadline.ts';
import { EnsembleView } from '../k8s/ensemble-view.ts';
import { identities, type SessionFlags } from '../session-flags.ts';
import { clientTls } from '../shell/client-configuration.ts';
import { wordTls } from '../word-main.ts';
import { Recorder, type RecorderOptions } from './recorder.ts';

export interface FollowFlags extends SessionFlags {
  readonly config: string;
  /** Of the server that follows; by itself it takes one that no member has. */
  readonly id?: number;
  readonly timeout: number;
}

export interface ScheduleFlags extends FollowFlags {
  /** Seconds between two snapshots. */
  readonly schedule: number;
  readonly keep: number;
}

/** After a snapshot that could not be had. */
const AGAIN_MS = 30_000;

/** Recorders know nothing of each other, and a leader refuses the second with the same id. */
const ID_MIN = 2 ** 20;
const ID_MAX = 2 ** 31;

type Say = (line: string) => void;

/**
 * What a recorder follows: the members, and the zxid up to which all was committed before it began.
 */
export async function follow(
  servers: string,
  directory: string,
  flags: FollowFlags,
  deadline: Deadline,
  more: RecorderOptions['more'] = {},
): Promise<{ readonly recorder: Recorder; readonly wantedZxid: number }> {
  const { config, secure = false } = flags;
  const tls = secure ? { client: clientTls(process.env), word: wordTls(true) ?? {} } : null;
  const options = { servers, auth: identities(flags), clientPort: 0, tls };
  const view = await EnsembleView.open(options, deadline);
  try {
    const members = await view.config();
    const id = flags.id ?? randomInt(ID_MIN, ID_MAX);
    const [quorumPort = 0, electionPort = 0] = await freePorts(2);
    const dataDir = path.resolve(directory);
    const places = { home: path.join(dataDir, 'conf'), dataDir, dataLogDir: dataDir };
    const ports = { quorumPort, electionPort };
    const recorder = new Recorder(members, { ...places, ...ports, config, id, more });
    return { recorder, wantedZxid: view.seenZxid };
  } finally {
    await view.close();
  }
}

/** Follows until it is told to end: the directory has the log up to now, and snapshots. */
export async function record(
  servers: string,
  directory: string,
  flags: ScheduleFlags,
  say: Say,
): Promise<void> {
  const { schedule, keep, timeout } = flags;
  const login = `super:${randomUUID()}`;
  const deadline = new Deadline(timeout * 1000, say);
  const over = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM'] as const) {
    process.once(name, () => {
      deadline.giveUp(`Ended by ${name}`);
      over.abort();
    });
  }
  try {
    const settings = settingsFor(login);
    const { recorder, wantedZxid } = await follow(servers, directory, flags, deadline, settings);
    try {
      await recorder.caughtUp(wantedZxid, deadline);
      deadline.end();
      say(`Follows into "${directory}": a snapshot each ${schedule} s, ${keep} of them are kept`);
      while (!over.signal.aborted) {
        const isTaken = await takeSnapshot(recorder, login, say);
        if (isTaken) purge(directory, directory, keep);
        const next = pause(isTaken ? schedule * 1000 : AGAIN_MS, 'due', { signal: over.signal });
        // Whoever watches over this command starts it again.
        if ((await Promise.race([next.catch(() => 'due'), recorder.ended])) !== 'due') {
          throw new Error('The server that follows has ended by itself');
        }
      }
    } finally {
      await recorder.stop().catch((error: Error) => say(error.message));
    }
  } finally {
    deadline.end();
  }
}

function settingsFor(login: string): RecorderOptions['more'] {
  return {
    'admin.enableServer': true,
    'admin.serverAddress': '127.0.0.1',
    'admin.serverPort': 0,
    'admin.snapshot.intervalInMS': 0,
    'DigestAuthenticationProvider.superDigest': digestIdentity(login, 'SHA1', nodeHashes),
    // None but those of the schedule.
    snapCount: 2 ** 31 - 1,
    'autopurge.purgeInterval': 0,
  };
}

/** False while the ensemble has no leader; the log goes on when it has one. */
async function takeSnapshot(recorder: Recorder, login: string, say: Say): Promise<boolean> {
  const now = new Date().toISOString();
  try {
    say(`${now} snapshot of ${await recorder.takeSnapshot(login)}`);
    return true;
  } catch (error) {
    say(`${now} ${(error as Error).message}`);
    return false;
  }
}
