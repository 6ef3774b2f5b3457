/**
 * Formats the state of the servers that `zabra ensemble` runs. A terminal gets a table that is
 * redrawn in place. A pipe or a file gets one line per change. All functions are pure.
 */

import { ownCommand } from '../../host/own-command.ts';
import { columns } from '../terminal/table.ts';
import { connectString, HOST, type Plan } from './plan.ts';

const SHELL = ownCommand('zkCli.sh', 'shell');

export interface ServerState {
  readonly sid: number;
  readonly clientPort: number;
  /** Null while the process does not run. */
  readonly pid: number | null;
  /** `leader`, `follower`, ..., `looking` while it does not serve, `starting`, `down`. */
  readonly role: string;
  readonly zxid: string;
  readonly clientCount: number;
}

export function isServing({ role }: ServerState): boolean {
  return /^(?:leader|follower|observer|standalone)$/.test(role);
}

/** The whole screen, without a line feed at the end. */
export function screen(
  plan: Plan,
  states: readonly ServerState[],
  events: readonly string[],
  consoleAddress: string | null = null,
): string {
  const rows = [['server', 'clients at', 'role', 'zxid', 'clients', 'process']];
  for (const { sid, clientPort, role, zxid, clientCount, pid } of states) {
    const count = zxid === '' ? '' : String(clientCount);
    rows.push([String(sid), `${HOST}:${clientPort}`, role, zxid, count, String(pid ?? '')]);
  }
  const table = columns(rows)
    .trimEnd()
    .split('\n')
    .map((line) => `  ${line}`);
  const recent = events.slice(-RECENT_EVENTS).map((event) => `  ${event}`);
  return [
    '',
    `  Zabra, a local ensemble of ${states.length}; data and logs in ${plan.dataDirectory}`,
    '',
    ...table,
    '',
    ...(consoleAddress === null ? [] : [`  ${consoleHint(consoleAddress)}`]),
    ...hints(plan, states).map((line) => `  ${line}`),
    ...(recent.length > 0 ? ['', ...recent] : []),
    '',
  ].join('\n');
}

export function consoleHint(address: string): string {
  return `web console:      ${address}`;
}

/** Suggests commands to try next. */
export function hints(plan: Plan, states: readonly ServerState[]): string[] {
  const [first = 0, second = first] = plan.servers.map(({ clientPort }) => clientPort);
  const leader = states.find(({ role }) => role === 'leader');
  const health = plan.servers[0]?.healthPort ?? 0;
  const lines = [
    `any client:       ${connectString(plan)}`,
    `write something:  ${SHELL} -server ${HOST}:${first} create /hello world`,
    `read it:          ${SHELL} -server ${HOST}:${second} get -s /hello`,
    `look inside:      curl http://${HOST}:${health}/quorum`,
  ];
  if (leader !== undefined && leader.pid !== null) {
    lines.push(`kill the leader:  kill -9 ${leader.pid}`);
  }
  lines.push('stop all servers: Ctrl-C (the data is kept)');
  return lines;
}

/** Describes the changes between two polls, for a log or a pipe. */
export function changes(before: readonly ServerState[], after: readonly ServerState[]): string[] {
  const lines: string[] = [];
  for (const [index, state] of after.entries()) {
    if (before[index]?.role === state.role) continue;
    const zxid = state.zxid === '' ? '' : `, zxid ${state.zxid}`;
    lines.push(`server ${state.sid} (${HOST}:${state.clientPort}): ${state.role}${zxid}`);
  }
  return lines;
}

const RECENT_EVENTS = 4;
