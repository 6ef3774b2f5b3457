/**
 * Members that leave or join as pods go and come, one at a time, each behind a check. What is done
 * is said before it is done. Every step begins with what is committed, so that a command that was
 * interrupted is run again.
 */

import { isZooKeeperError } from '@zabra/client';
import { zxidToHex } from '@zabra/protocol';
import type { Deadline } from '../../../remote/deadline.ts';
import type { ChangingMembers, MemberChange } from '../../../remote/ensemble-view.ts';
import { type MemberStates } from '../../../remote/ensemble-view.ts';
import { hostOf } from '../../../remote/members.ts';
import type { EnsembleConfig } from '../../../zab/ensemble-config.ts';
import {
  describeMembers,
  haveCaughtUp,
  highestZxid,
  judgeLeaving,
  leavingMembers,
  type SetSize,
  without,
} from './leave-plan.ts';

export interface ChangeOptions {
  /** Of all of it. */
  readonly deadline: Deadline;
  readonly dryRun: boolean;
  readonly say: (line: string) => void;
}

export interface LeaveOptions extends ChangeOptions, SetSize {
  /** Its name; by default, what the members' host names say. */
  readonly set?: string;
}

/** SET-ORDINAL.SERVICE.NAMESPACE.svc */
const POD_HOST = /^([^.]+)-\d+(?:\.[^.]+\.([^.]+)\.svc)?(?:\.|$)/;

/** Refusals of a reconfiguration that pass by themselves. */
const PASSING: ReadonlySet<string> = new Set([
  'RECONFIGINPROGRESS',
  'NEWCONFIGNOQUORUM',
  'BADVERSION',
  'CONNECTIONLOSS',
]);

/** As `removeSurplus`, and prints the command that removes the pods. */
export async function leave(view: ChangingMembers, options: LeaveOptions): Promise<void> {
  const { say, replicas } = options;
  const { members } = await removeSurplus(view, options);
  const left = members.map(({ sid }) => sid).join(', ');
  say(`${options.dryRun ? 'Would be left' : 'Left'}: servers ${left}. Now take the pods away:`);
  const own = members.find(({ sid }) => sid >= options.firstId);
  const [, set = 'zk', namespace = 'default'] = POD_HOST.exec(own ? hostOf(own) : '') ?? [];
  const where = namespace === 'default' ? '' : ` --namespace=${namespace}`;
  say(`kubectl scale statefulset/${options.set ?? set} --replicas=${replicas}${where}`);
}

/** Removes the members above so many pods, the highest first. Rejects when one may not go. */
export async function removeSurplus(
  view: ChangingMembers,
  options: ChangeOptions & SetSize,
): Promise<EnsembleConfig> {
  const { say } = options;
  let config = await view.config();
  say(`Members, as committed in version 0x${zxidToHex(config.version)}:`);
  say(describeMembers(config, await view.states(config)).trimEnd());
  for (;;) {
    const [member] = leavingMembers(config, options);
    if (member === undefined) break;
    const states = await view.states(config);
    const { refusal, serving, voters } = judgeLeaving(config, member.sid, states);
    if (refusal !== null) throw new Error(refusal);
    const mode = states.get(member.sid)?.mode ?? 'it does not serve';
    const counts = `${serving.length} of the ${voters.length} voters that are left serve`;
    say(`Removing server ${member.sid} at ${hostOf(member)} (${mode}): ${counts}`);
    if (options.dryRun) config = without(config, member.sid);
    else config = await removeOne(view, config, member.sid, states, options);
  }
  return config;
}

async function removeOne(
  view: ChangingMembers,
  config: EnsembleConfig,
  sid: number,
  before: MemberStates,
  { deadline, say }: ChangeOptions,
): Promise<EnsembleConfig> {
  const zxid = highestZxid(before);
  let states = before;
  while (!haveCaughtUp(config, sid, states, zxid)) {
    await deadline.pause(`a quorum of those that stay to reach 0x${zxidToHex(zxid)}`);
    states = await view.states(config);
  }
  const next = await attempt(view, { leaving: [String(sid)], version: config.version }, deadline);
  if (next.members.every((member) => member.sid !== sid)) {
    say(`Removed server ${sid}; version 0x${zxidToHex(next.version)} is committed`);
  }
  return next;
}

/** Makes a server that follows already a member, by its line `server.N=…`. */
export async function join(
  view: ChangingMembers,
  { say, line, deadline, dryRun }: ChangeOptions & { readonly line: string },
): Promise<void> {
  const id = Number(/^server\.(\d+)=/.exec(line)?.[1]);
  const find = ({ members }: EnsembleConfig) => members.find(({ sid }) => sid === id);
  let config = await view.config();
  const present = find(config);
  if (present !== undefined) {
    say(`Server ${id} is a member already, ${present.role}`);
    return;
  }
  say(`Adding ${line}`);
  if (dryRun) return;
  while (find(config) === undefined) {
    config = await attempt(view, { joining: [line], version: config.version }, deadline);
  }
  say(`Added server ${id}; version 0x${zxidToHex(config.version)} is committed`);
}

/** What is committed then: the change, or after a refusal that passes what there is. */
async function attempt(
  view: ChangingMembers,
  change: MemberChange,
  deadline: Deadline,
): Promise<EnsembleConfig> {
  try {
    return await view.reconfigure(change);
  } catch (error) {
    if (!isZooKeeperError(error) || !PASSING.has(error.code)) throw error;
    await deadline.pause(`the leader to take the change: ${error.message}`);
    return await view.config();
  }
}
