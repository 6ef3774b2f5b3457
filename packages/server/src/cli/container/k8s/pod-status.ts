/**
 * `zabra k8s status`: runs `zabra status`, and also checks that every pod named in the argument is
 * a member of the ensemble. `helm test` runs this command.
 */

import process from 'node:process';
import { findMembers } from '../../../remote/members.ts';
import { statusCommand } from '../../status/status-main.ts';
import { useLogins } from './pod-logins.ts';

const podOf = (address: string): string => address.trim().replace(/[.:].*/s, '');

export async function runPodStatus(servers: string): Promise<void> {
  useLogins(process.env);
  await statusCommand().parseAsync([servers], { from: 'user' });
  const members = (await findMembers(servers, { auth: [] })).map(({ host }) => podOf(host));
  for (const pod of servers.split(',').map(podOf)) {
    if (members.includes(pod)) continue;
    process.stdout.write(`The pod ${pod} is not a member. Upgrade with scaling.always=true\n`);
    process.exitCode = 1;
  }
}
