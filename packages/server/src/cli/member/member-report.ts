/** Prints the steps and the result of `zabra member`, as text or as one JSON object. */

import process from 'node:process';
import { formatHostPort, zxidToHex } from '@zabra/protocol';
import { isSeen, PRESENCE_TEXTS } from '../../remote/member-poll.ts';
import { hostOf } from '../../remote/members.ts';
import type { ChangeRequest } from '../../remote/membership/change-goal.ts';
import type { Step } from '../../remote/membership/change-plan.ts';
import { lineOf, linesOf, voteOf } from '../../remote/membership/config-edits.ts';
import type { ChangeListener } from '../../remote/membership/member-change.ts';
import type { Survey } from '../../remote/membership/member-survey.ts';
import { neededVoters } from '../../remote/membership/quorum-check.ts';
import { ONE_VOTER, type Refusal } from '../../remote/membership/refusal.ts';
import type { EnsembleConfig } from '../../zab/ensemble-config.ts';
import { print, printToStderr } from '../terminal/exit.ts';
import { columns } from '../terminal/table.ts';

export interface ReportFlags {
  readonly json?: boolean;
  readonly dryRun?: boolean;
}

/** The verb in the past and in the present, and the rest of the sentence. */
const PHRASES: Readonly<Record<Step['action'], readonly [string, string, string]>> = {
  add: ['Added', 'add', ' as an observer'],
  detach: ['Detached', 'detach', ' from the member list, to follow until it gets its vote'],
  promote: ['Promoted', 'promote', ' to a voter'],
  remove: ['Removed', 'remove', ''],
};

export class MemberReport implements ChangeListener {
  readonly #isJson: boolean;
  readonly #dryRun: boolean;
  readonly #steps: Step[] = [];
  #zooCfg: readonly string[] | null = null;
  /** With JSON, the text goes to standard error. */
  readonly print: (line: string) => void;

  constructor({ json = false, dryRun = false }: ReportFlags) {
    this.#isJson = json;
    this.#dryRun = dryRun;
    this.print = json ? printToStderr : print;
  }

  onStep(step: Step): void {
    const { action, sid, replacedSid, next } = step;
    this.#steps.push(step);
    const [past, present, rest] = PHRASES[action];
    const replaced = replacedSid === null ? '' : `, in place of server ${replacedSid}`;
    this.print(`${this.#dryRun ? `Would ${present}` : past} server ${sid}${rest}${replaced}`);
    const leftSid = action === 'remove' ? sid : action === 'promote' ? replacedSid : null;
    if (leftSid === null) return;
    const voters = next.members.filter(({ role }) => role === 'participant');
    if (this.#dryRun && voters.length === 1) this.print(ONE_VOTER);
    if (this.#dryRun) return;
    this.print(
      `Remove server ${leftSid} from the clients' connect strings, and stop it if it runs`,
    );
  }

  onStartNeeded(sid: number, config: EnsembleConfig): void {
    this.#zooCfg = ['reconfigEnabled=true', 'standaloneEnabled=false', ...linesOf(config)];
    const verb = this.#dryRun ? 'You would then start' : 'Start';
    this.print(
      `${verb} server ${sid} with no data and ${sid} in its myid file. Copy the zoo.cfg of a ` +
        `member,\nand replace dynamicConfigFile, the member list and the keys below with:\n`,
    );
    this.print(`${this.#zooCfg.join('\n')}\n`);
  }

  onWarning(text: string): void {
    printToStderr(text);
  }

  /** After a dry run, `found` is the unchanged ensemble. */
  finish(found: Survey, request: ChangeRequest | null): void {
    const isChange = request !== null;
    if (request?.kind === 'remove' && this.#steps.length === 0) {
      this.print(`Server ${request.sid} is not a member`);
    }
    const members = membersOf(found);
    if (this.#isJson) {
      this.#printJson({ version: `0x${zxidToHex(found.config.version)}`, members, error: null });
      return;
    }
    if (isChange && this.#steps.length === 0) print('Nothing to change');
    if (isChange && this.#dryRun) print('Nothing was changed. The members are:');
    process.stdout.write(tableOf(members));
  }

  fail({ code, message }: Refusal): void {
    printToStderr(message);
    if (this.#isJson) this.#printJson({ version: null, members: null, error: { code, message } });
  }

  #printJson(result: object): void {
    const steps = this.#steps.map(({ action, sid, replacedSid }) => {
      return { action, id: sid, replaces: replacedSid };
    });
    print(
      JSON.stringify({ dryRun: this.#dryRun, steps, zooCfg: this.#zooCfg, ...result }, null, 2),
    );
  }
}

function membersOf({ config, states }: Survey) {
  const needed = neededVoters(config, states);
  return config.members.map((member) => {
    const { sid, role } = member;
    const { mode = null, zxid = 0, reason = '', presence = 'unknown' } = states.get(sid) ?? {};
    return {
      id: sid,
      role: role === 'participant' ? 'voter' : 'observer',
      address: formatHostPort({ host: hostOf(member), port: member.addresses[0]?.quorumPort ?? 0 }),
      clientPort: member.client?.port ?? null,
      line: lineOf(member),
      ...(voteOf(config, sid) ?? { group: null, weight: null }),
      state: presence,
      mode,
      zxid: mode === null ? null : `0x${zxidToHex(zxid)}`,
      reason: mode === null ? reason : null,
      needed: needed.includes(sid),
    };
  });
}

function tableOf(members: ReturnType<typeof membersOf>): string {
  const hasGroups = members.some(({ group }) => group !== null);
  const rows = members.map(
    ({ id, address, clientPort, role, group, weight, state, mode, zxid }) => {
      const cells = [id, address, clientPort, role, ...(hasGroups ? [group, weight] : [])];
      return [...cells, mode ?? state, zxid].map((cell) => String(cell ?? '-'));
    },
  );
  const head = ['id', 'address', 'client port', 'role', ...(hasGroups ? ['group', 'weight'] : [])];
  const notes = members.flatMap(({ id, state, reason }) => {
    return reason ? `Server ${id} ${PRESENCE_TEXTS[state]}: ${reason}\n` : [];
  });
  const needed = members.filter((member) => member.needed).map(({ id }) => id);
  if (needed.length > 0 && members.every(({ state }) => isSeen(state))) {
    notes.push(`The quorum is lost if server ${needed.join(' or ')} stops\n`);
  }
  return columns([[...head, 'state', 'zxid'], ...rows]) + notes.join('');
}
