/** `zabra k8s start`: writes the files that the server in a pod needs, and then runs the server. */

import os from 'node:os';
import process from 'node:process';
import { ConfigError } from '../../../config/config-error.ts';
import { type Companion, runServer } from '../../../daemon/server-main.ts';
import { memoryLimitBytes } from '../../../host/memory-limit.ts';
import { SIGNAL_EXIT_BASE } from '../../../io/logging/log-console.ts';
import { readMemberCount } from './member-count.ts';
import type { OpenMemberFlags } from './open-members.ts';
import { type PodFlags, type PodPlan, planOf } from './pod-config.ts';
import { useLogins } from './pod-logins.ts';
import { podSource, prepareOwnRevision } from './pod-source.ts';
import { type PodStart, preparePod } from './pod-start.ts';
import { ignoredVariables } from './pod-variables.ts';

export interface StartFlags
  extends PodFlags,
    OpenMemberFlags,
    Pick<PodStart, 'config' | 'home' | 'adminPasswordFile' | 'omitted' | 'fixed'> {
  readonly membersFile: string;
  readonly replicasFile: string;
  /** In seconds. */
  readonly stopWait: number;
}

export async function runStart(flags: StartFlags): Promise<void> {
  const machine = { environment: process.env, memoryLimitBytes: memoryLimitBytes() };
  let args: string[];
  let start: PodStart;
  try {
    useLogins(process.env);
    const members = flags.membersFile === '' ? flags.members : readMemberCount(flags.membersFile);
    start = { ...flags, ...machine, plan: planOf({ ...flags, members }) };
    if ((flags.omitted ?? []).length > 0) await askRunningPods(start);
    args = prepareOwnRevision(start) ?? preparePod(start);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    process.stderr.write(`${error.message}\n`);
    process.exit(error.exitCode);
  }
  const ignored = ignoredVariables(process.env).join(', ');
  if (ignored !== '') process.stderr.write(`Ignoring ${ignored}: set these in zoo.cfg instead\n`);
  await runServer(args, await companionOf(flags, start.plan), podSource(start));
}

async function companionOf(flags: StartFlags, plan: PodPlan): Promise<Companion> {
  const isScaling = flags.replicasFile !== '' || flags.stopWait > 0;
  const scaling = isScaling
    ? (await import('./pod-companion.ts')).podCompanion({ ...flags, plan })
    : null;
  const members = flags.joinOpenMembers === true ? await import('./open-members.ts') : null;
  return (server) => {
    void members?.watchOpenMembers(server, flags.apacheClientPort);
    return scaling?.(server) ?? { beforeStop: () => Promise.resolve() };
  };
}

async function askRunningPods(start: PodStart): Promise<void> {
  // The check may wait, and process 1 of a container ignores a signal that it does not handle.
  const exit = () => process.exit(SIGNAL_EXIT_BASE + os.constants.signals.SIGTERM);
  process.on('SIGTERM', exit);
  const { checkRunningPods } = await import('./running-protections.ts');
  await checkRunningPods(start, (message) => process.stderr.write(`${message}\n`));
  process.off('SIGTERM', exit);
}
