/** Runs one `zabra member` command: connects, lists or changes the members, and reports. */

import process from 'node:process';
import { isZooKeeperError } from '@zabra/client';
import { Deadline } from '../../remote/deadline.ts';
import { EnsembleView } from '../../remote/ensemble-view.ts';
import { isSeen } from '../../remote/member-poll.ts';
import { endpointsOf } from '../../remote/members.ts';
import type { ChangeRequest } from '../../remote/membership/change-goal.ts';
import { changeMembers } from '../../remote/membership/member-change.ts';
import { inspection } from '../../remote/membership/member-survey.ts';
import { Refusal, refusalOf } from '../../remote/membership/refusal.ts';
import { type SessionFlags, transportOf } from '../../remote/session.ts';
import { EXIT_FAILED, EXIT_INVALID, printToStderr } from '../terminal/exit.ts';
import { MemberReport, type ReportFlags } from './member-report.ts';

export interface MemberFlags extends SessionFlags, ReportFlags {
  /** In seconds. */
  readonly timeout: number;
}

const CONNECT_MS_MAX = 10_000;

/** Without a request, lists the members. */
export async function runMember(
  servers: string,
  request: ChangeRequest | null,
  flags: MemberFlags,
): Promise<void> {
  const listener = new MemberReport(flags);
  const deadline = new Deadline(flags.timeout * 1000, printToStderr);
  deadline.giveUpOnSignals();
  // A reader that closes the pipe must not stop a change halfway.
  process.stdout.on('error', ({ code }: NodeJS.ErrnoException) => {
    if (code !== 'EPIPE') process.exitCode = EXIT_FAILED;
  });
  let view: EnsembleView | null = null;
  try {
    view = await connect(servers, flags, deadline);
    const settings = { deadline, listener, dryRun: flags.dryRun === true };
    const found = await (request === null
      ? inspection(view)
      : changeMembers(view, request, settings));
    listener.finish(found, request);
    const isUnseen = [...found.states.values()].some(
      ({ presence = 'unknown' }) => !isSeen(presence),
    );
    // The exit code of a change is that of the change: the member that it removes may be dead.
    if (request === null && isUnseen) process.exitCode = EXIT_FAILED;
  } catch (error) {
    const { aborted, reason } = deadline.signal;
    const refusal = aborted
      ? new Refusal('UNFINISHED', `${reason.message}. Run the same command again to continue`)
      : refusalOf(error);
    listener.fail(refusal);
    process.exitCode = refusal.code === 'INVALID' ? EXIT_INVALID : EXIT_FAILED;
  } finally {
    deadline.end();
    await view?.close();
  }
}

async function connect(servers: string, flags: MemberFlags, deadline: Deadline) {
  let clientPort: number;
  try {
    clientPort = endpointsOf(servers)[0]?.port ?? 0;
    transportOf(flags);
  } catch (error) {
    throw new Refusal('INVALID', (error as Error).message);
  }
  deadline.awaits(`a connection to ${servers}`);
  try {
    return await EnsembleView.open({ ...flags, servers, clientPort }, deadline, CONNECT_MS_MAX);
  } catch (error) {
    if (!isZooKeeperError(error) || error.code !== 'CONNECTIONLOSS') throw error;
    const remedy = 'An ensemble without a quorum accepts no sessions: check "zabra status"';
    throw new Refusal('UNREACHABLE', `${error.message}. ${remedy}`);
  }
}
