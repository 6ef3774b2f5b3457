/**
 * Adds or removes ensemble members for `zabra k8s`, one at a time and after a safety check. Each
 * change is printed before it is made. Every step starts from the ensemble's committed
 * configuration, so an interrupted command can be run again.
 */

import { zxidToHex } from '@zabra/protocol';
import type { Deadline } from '../../../remote/deadline.ts';
import type { ChangingMembers, MemberStates } from '../../../remote/ensemble-view.ts';
import { hostOf } from '../../../remote/members.ts';
import { without } from '../../../remote/membership/config-edits.ts';
import { checkLeaving, hasQuorumAt, highestZxid } from '../../../remote/membership/quorum-check.ts';
import { attemptChange } from '../../../remote/membership/reconfiguring.ts';
import type { EnsembleConfig } from '../../../zab/ensemble-config.ts';
import { describeMembers, leavingMembers, type SetSize } from './leave-plan.ts';

export interface ChangeOptions {
  /** The time limit of the whole change. */
  readonly deadline: Deadline;
  readonly dryRun: boolean;
  readonly print: (line: string) => void;
}

export interface LeaveOptions extends ChangeOptions, SetSize {
  /** The name of the StatefulSet; by default it is derived from the members' host names. */
  readonly set?: string;
}

/** SET-ORDINAL.SERVICE.NAMESPACE.svc */
const POD_HOST = /^([^.]+)-\d+(?:\.[^.]+\.([^.]+)\.svc)?(?:\.|$)/;

/** As `removeSurplus`, and prints the command that removes the pods. */
export async function leave(view: ChangingMembers, options: LeaveOptions): Promise<void> {
  const { print, replicas } = options;
  const { members } = await removeSurplus(view, options);
  const left = members.map(({ sid }) => sid).join(', ');
  print(`${options.dryRun ? 'Would remain' : 'Remaining'}: servers ${left}. Now remove the pods:`);
  const own = members.find(({ sid }) => sid >= options.firstId);
  const [, set = 'zk', namespace = 'default'] = POD_HOST.exec(own ? hostOf(own) : '') ?? [];
  const where = namespace === 'default' ? '' : ` --namespace=${namespace}`;
  print(`kubectl scale statefulset/${options.set ?? set} --replicas=${replicas}${where}`);
}

/** Removes the members beyond the new size, highest ID first. Rejects if a removal is unsafe. */
export async function removeSurplus(
  view: ChangingMembers,
  options: ChangeOptions & SetSize,
): Promise<EnsembleConfig> {
  const { print } = options;
  let config = await view.config();
  print(`Members, as committed in version 0x${zxidToHex(config.version)}:`);
  print(describeMembers(config, await view.states(config)).trimEnd());
  for (;;) {
    const [member] = leavingMembers(config, options);
    if (member === undefined) break;
    const states = await view.states(config);
    const { refusal, serving, voters } = checkLeaving(config, member.sid, states);
    if (refusal !== null) throw new Error(refusal);
    const mode = states.get(member.sid)?.mode ?? 'not serving';
    const counts = `${serving.length} of the ${voters.length} remaining voters are serving`;
    print(`Removing server ${member.sid} at ${hostOf(member)} (${mode}): ${counts}`);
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
  { deadline, print }: ChangeOptions,
): Promise<EnsembleConfig> {
  const zxid = highestZxid(before);
  let states = before;
  while (!hasQuorumAt(without(config, sid), states, zxid)) {
    await deadline.pause(`a quorum of the remaining voters to reach 0x${zxidToHex(zxid)}`);
    states = await view.states(config);
  }
  const next = await attemptChange(
    view,
    { leaving: [String(sid)], version: config.version },
    deadline,
  );
  if (next.members.every((member) => member.sid !== sid)) {
    print(`Removed server ${sid}; version 0x${zxidToHex(next.version)} is committed`);
  }
  return next;
}

/** Adds a server that is already following as a member, given its `server.N=…` line. */
export async function join(
  view: ChangingMembers,
  { print, line, deadline, dryRun }: ChangeOptions & { readonly line: string },
): Promise<void> {
  const id = Number(/^server\.(\d+)=/.exec(line)?.[1]);
  const find = ({ members }: EnsembleConfig) => members.find(({ sid }) => sid === id);
  let config = await view.config();
  const present = find(config);
  if (present !== undefined) {
    print(`Server ${id} is already a member, with the role ${present.role}`);
    return;
  }
  print(`Adding ${line}`);
  if (dryRun) return;
  while (find(config) === undefined) {
    config = await attemptChange(view, { joining: [line], version: config.version }, deadline);
  }
  print(`Added server ${id}; version 0x${zxidToHex(config.version)} is committed`);
}
