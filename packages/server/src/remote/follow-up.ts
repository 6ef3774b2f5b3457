/**
 * Takes the measurements for findings that need a second question: whether a member that is behind
 * catches up, and which client keeps a busy member busy. A quiet ensemble is asked nothing.
 */

import { setTimeout as pause } from 'node:timers/promises';
import type { ConnectionOptions } from 'node:tls';
import { counterOf } from '@zabra/protocol';
import { CATCH_UP_MS, isBusy } from './findings.ts';
import { askWord, parseSrvr, parseZxid } from './four-letter-word.ts';
import { askActivity } from './member-activity.ts';
import type { MemberState } from './member-state.ts';
import type { MemberEndpoint } from './members.ts';

const ASK_MS_MAX = 3000;
const AGAIN_MS = 250;

export function followUp(
  states: readonly MemberState[],
  tls: ConnectionOptions | null,
): Promise<MemberState[]> {
  const leaderZxid = states.find(({ role }) => role === 'leader')?.zxid ?? 0;
  return Promise.all(
    states.map(async (state) => {
      const { endpoint, role, zxid } = state;
      const isLearner = role === 'follower' || role === 'observer';
      // The start of an epoch is not a transaction, so learners need not reach it.
      const isBehind = isLearner && zxid < leaderZxid && counterOf(leaderZxid) > 0;
      const [isLagging, activity] = await Promise.all([
        isBehind && staysBehind(endpoint, leaderZxid, tls),
        isBusy(state) ? askActivity(endpoint, tls) : null,
      ]);
      return { ...state, isLagging, activity: activity?.report ?? null };
    }),
  );
}

/** True only if the member still serves without that transaction after `CATCH_UP_MS`. */
async function staysBehind(
  { host, port }: MemberEndpoint,
  zxid: number,
  tls: ConnectionOptions | null,
): Promise<boolean> {
  const dueMs = performance.now() + CATCH_UP_MS;
  for (;;) {
    const isDue = performance.now() >= dueMs;
    const answer = parseSrvr(await askWord(host, port, 'srvr', ASK_MS_MAX, tls).catch(() => ''));
    if (answer.mode === null || parseZxid(answer.zxid) >= zxid) return false;
    if (isDue) return true;
    await pause(AGAIN_MS);
  }
}
