/**
 * FailoverSide: three servers of one kind whose leader is removed repeatedly while one client
 * writes through the followers. It measures what that client sees, and checks in each round that no
 * acknowledged write is lost.
 */

import { connect } from '@zabra/client';
import { TestEnsemble } from '../test/integration/process/ensemble.ts';
import { askSrvr, askWord } from '../test/integration/process/four-letter-word.ts';
import type { ServerKind, ServerProcess } from '../test/integration/process/server-process.ts';
import { waitFor } from '../test/integration/process/wait-for.ts';
import { type Acknowledgement, SteadyWriter } from './steady-writer.ts';

/** SIGKILL, SIGTERM, or Zabra's `ydld` command, which transfers leadership without exiting. */
export type FailoverEvent = 'kill' | 'stop' | 'yield';

export interface FailoverRound {
  /** Time from the kill, or else the old leader's last write, to the new leader's first write. */
  readonly tookMs: number;
  /** The longest pause between writes apart from the failover, as a measure of machine noise. */
  readonly otherMs: number;
  /** Writes that were never answered. */
  readonly unanswered: number;
  /** The client kept its connection. */
  readonly isKept: boolean;
}

const PATH = '/failover';
const DEADLINE_MS = 60_000;
/** Number of writes before the event, so that no server is idle, and again after it. */
const WRITES = 200;

export class FailoverSide {
  readonly kind: ServerKind;
  readonly #ensemble: TestEnsemble;

  private constructor(kind: ServerKind, ensemble: TestEnsemble) {
    this.kind = kind;
    this.#ensemble = ensemble;
  }

  static async start(kind: ServerKind): Promise<FailoverSide> {
    const ensemble = await TestEnsemble.create({
      kinds: [kind, kind, kind],
      extra: kind === 'zabra' ? ['4lw.commands.whitelist=*, ydld'] : [],
    });
    const side = new FailoverSide(kind, ensemble);
    try {
      await ensemble.start();
      const client = await connect(ensemble.connectString);
      await client.create(PATH);
      await client.close();
      await side.#waitUntilInStep();
    } catch (error) {
      await side.end(true);
      throw error;
    }
    return side;
  }

  async end(failed: boolean): Promise<void> {
    await this.#ensemble.end(failed);
  }

  /** Measures one failover, then waits until all three servers are running and in sync again. */
  async round(event: FailoverEvent): Promise<FailoverRound> {
    const leader = await this.#ensemble.leader(DEADLINE_MS);
    const followers = this.#ensemble.servers.filter((server) => server !== leader);
    const ports = followers.map(({ clientPort }) => clientPort);
    const before = await versionAt(ports[0] as number);
    const writer = new SteadyWriter(ports, PATH);
    writer.start();
    await this.#waitForWrites(writer);
    const sinceMs = performance.now();
    await takeAway(leader, event);
    await waitFor('another leader', DEADLINE_MS, async () => {
      const modes = await Promise.all(followers.map((server) => server.mode()));
      return modes.includes('leader') && modes.includes('follower');
    });
    await this.#waitForWrites(writer);
    await writer.stop();
    if (!leader.running) {
      leader.start();
      await leader.waitUntilServing(DEADLINE_MS);
    }
    await this.#waitUntilInStep();
    const applied = (await versionAt(leader.clientPort)) - before;
    evaluate(writer, applied);
    return {
      ...pauseOf(writer.acknowledged, event === 'kill' ? sinceMs : null),
      unanswered: writer.unanswered,
      isKept: writer.connections === 1,
    };
  }

  async #waitForWrites(writer: SteadyWriter): Promise<void> {
    const wanted = writer.acknowledged.length + WRITES;
    await waitFor(`${WRITES} writes`, DEADLINE_MS, () => {
      return writer.isStopped || writer.acknowledged.length >= wanted;
    });
  }

  async #waitUntilInStep(): Promise<void> {
    await waitFor('three servers in sync', DEADLINE_MS, async () => {
      const ports = this.#ensemble.servers.map(({ clientPort }) => clientPort);
      const zxids = await Promise.all(ports.map((port) => askSrvr(port, 'Zxid')));
      return zxids.every((zxid) => zxid !== null && zxid === zxids[0]);
    });
  }
}

async function takeAway(leader: ServerProcess, event: FailoverEvent): Promise<void> {
  if (event === 'yield') {
    const answer = await askWord(leader.clientPort, 'ydld');
    if (!answer.startsWith('Sent ')) throw new Error(`Cannot transfer leadership: ${answer}`);
    return;
  }
  await leader.end(event === 'kill' ? 'SIGKILL' : 'SIGTERM');
}

/**
 * Returns the time from the kill, or else the old leader's last write, to the new leader's first
 * write. Also returns the longest pause between two writes of the same epoch.
 */
function pauseOf(
  acknowledged: readonly Acknowledgement[],
  killedMs: number | null,
): { tookMs: number; otherMs: number } {
  let fromMs = killedMs;
  let toMs = Number.NaN;
  let otherMs = 0;
  for (const [index, { ms, epoch }] of acknowledged.entries()) {
    const before = acknowledged[index - 1];
    if (before === undefined) continue;
    if (epoch === before.epoch) {
      otherMs = Math.max(otherMs, ms - before.ms);
      continue;
    }
    // If the leader changes more than once, the pause spans all the changes.
    fromMs ??= before.ms;
    toMs = ms;
  }
  if (fromMs === null || Number.isNaN(toMs))
    throw new Error('No write was acknowledged by a new leader');
  return { tookMs: toMs - fromMs, otherMs };
}

/** Checks that the number of applied writes is between the numbers acknowledged and sent. */
function evaluate(writer: SteadyWriter, applied: number): void {
  const acknowledged = writer.acknowledged.length;
  if (applied >= acknowledged && applied <= acknowledged + writer.unanswered) return;
  const said = `${acknowledged} writes acknowledged, ${writer.unanswered} unanswered`;
  throw new Error(`Writes were lost or duplicated: ${said}, ${applied} applied`);
}

async function versionAt(port: number): Promise<number> {
  const client = await connect(`127.0.0.1:${port}`);
  try {
    await client.sync(PATH);
    const { stat } = await client.getData(PATH);
    return stat.version;
  } finally {
    await client.close();
  }
}
