/** `zabra k8s start`: writes the files that the server in a pod needs, and then runs the server. */

import process from 'node:process';
import { ConfigError } from '../../../config/config-error.ts';
import { runServer } from '../../../daemon/server-main.ts';
import { memoryLimitBytes } from '../../../host/memory-limit.ts';
import { readMemberCount } from './member-count.ts';
import { type PodFlags, planOf } from './pod-config.ts';
import { useLogins } from './pod-logins.ts';
import { type PodStart, preparePod } from './pod-start.ts';
import { ignoredVariables } from './pod-variables.ts';

export interface StartFlags
  extends PodFlags,
    Pick<PodStart, 'config' | 'home' | 'adminPasswordFile'> {
  readonly membersFile: string;
}

export async function runStart(flags: StartFlags): Promise<void> {
  const machine = { environment: process.env, memoryLimitBytes: memoryLimitBytes() };
  let args: string[];
  try {
    useLogins(process.env);
    const members = flags.membersFile === '' ? flags.members : readMemberCount(flags.membersFile);
    args = preparePod({ ...flags, ...machine, plan: planOf({ ...flags, members }) });
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    process.stderr.write(`${error.message}\n`);
    process.exit(error.exitCode);
  }
  const ignored = ignoredVariables(process.env).join(', ');
  if (ignored !== '') process.stderr.write(`Ignoring ${ignored}: set these in zoo.cfg instead\n`);
  await runServer(args);
}
