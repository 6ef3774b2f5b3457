/**
 * `zabra k8s status`: runs `zabra status`, and also checks that every pod named in the argument is
 * a member of the ensemble. `helm test` runs this command.
 */

import process from 'node:process';
import { findMembers } from '../../../remote/member-search.ts';
import type { MemberEndpoint } from '../../../remote/members.ts';
import { ADMIN_PORT_DEFAULT, reportMembers } from '../../status/status-main.ts';
import { useLogins } from './pod-logins.ts';

const REPAIR = '"helm upgrade --reuse-values --set scaling.always=true"';

const podOf = (address: string): string => address.trim().replace(/[.:].*/s, '');

export async function runPodStatus(servers: string): Promise<void> {
  useLogins(process.env);
  const flags = { auth: [], adminPort: ADMIN_PORT_DEFAULT };
  const members = await findMembers(servers, flags);
  await reportMembers(members, flags);
  for (const fault of membershipFaults(servers, members)) {
    process.stdout.write(`${fault}\n`);
    process.exitCode = 1;
  }
}

export function membershipFaults(servers: string, members: readonly MemberEndpoint[]): string[] {
  const pods = servers.split(',').map(podOf);
  // Without a configuration, `members` only repeats `servers`. A single pod may be standalone.
  if (pods.length > 1 && members.some(({ sid }) => sid === null)) {
    return ['Cannot check that the pods are members: no pod returned the list of members'];
  }
  return pods
    .filter((pod) => !members.some(({ host }) => podOf(host) === pod))
    .map((pod) => `The pod ${pod} is not a member. To add it, run ${REPAIR}`);
}
