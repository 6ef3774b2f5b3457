/** Sends a super user's commands to a running server (ADR 69), and explains its refusals. */

import { setTimeout as pause } from 'node:timers/promises';
import { isZooKeeperError, type ZooKeeperClient } from '@zabra/client';
import { type MemberReport, SuperCommand } from '../peer/api/commands.ts';

const ANSWER_MS_MAX = 10_000;
const END_MS_MAX = 30_000;
/** The request to end a session is lost if the leader changes, so it is repeated. */
const END_AGAIN_MS = 5000;
const POLL_MS = 50;
const REFUSALS: Readonly<Record<string, string>> = {
  NOAUTH: 'only a super user may do this. Log in as one, for example with --auth',
  UNIMPLEMENTED: 'the server lacks this command: it is Apache ZooKeeper, or an older Zabra',
};

export async function reloadBy(client: ZooKeeperClient, isPreview: boolean): Promise<MemberReport> {
  const name = isPreview ? SuperCommand.PREVIEW_RELOAD : SuperCommand.RELOAD;
  return (await send(client, name)) as MemberReport;
}

/**
 * Resolves once the client's server has applied the end of the session, or to false if that server
 * does not know the session. `id` is hexadecimal, with `0x`.
 */
export async function endSession(client: ZooKeeperClient, id: string): Promise<boolean> {
  const ask = async (name: string) => (await send(client, `${name} ${id.slice(2)}`)) === true;
  // A session that another member has just opened may be unknown here.
  await client.sync('/', { signal: AbortSignal.timeout(ANSWER_MS_MAX) });
  if (!(await ask(SuperCommand.END_SESSION))) return false;
  const startMs = performance.now();
  let askedMs = startMs;
  while (performance.now() - startMs < END_MS_MAX) {
    const isDue = performance.now() - askedMs >= END_AGAIN_MS;
    if (isDue) askedMs = performance.now();
    const isOpen = await ask(isDue ? SuperCommand.END_SESSION : SuperCommand.FIND_SESSION).catch(
      (error) => (codeOf(error) === 'CONNECTIONLOSS' ? true : Promise.reject(error)),
    );
    if (!isOpen) return true;
    await pause(POLL_MS);
  }
  throw new Error(`it is still open after ${END_MS_MAX / 1000} s. Check "zabra status"`);
}

async function send(client: ZooKeeperClient, command: string): Promise<unknown> {
  try {
    const signal = AbortSignal.timeout(ANSWER_MS_MAX);
    return JSON.parse(await client.sendCommand(command, { signal }));
  } catch (error) {
    const why = REFUSALS[codeOf(error)];
    throw why === undefined ? error : new Error(why, { cause: error });
  }
}

function codeOf(error: unknown): string {
  return isZooKeeperError(error) ? error.code : '';
}
