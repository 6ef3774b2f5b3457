/**
 * `zabra status`: given one server address, discovers all members of the ensemble and shows their
 * state. Given a zoo.cfg, it reports whether the configured server is serving, in the format of
 * `zkServer.sh status`.
 */

import process from 'node:process';
import { setTimeout as pause } from 'node:timers/promises';
import type { Command } from 'commander';
import { followUp } from '../../remote/follow-up.ts';
import { findMembers } from '../../remote/member-search.ts';
import { askMembers } from '../../remote/member-state.ts';
import type { MemberEndpoint } from '../../remote/members.ts';
import { type SessionFlags, wordTlsOf } from '../../remote/session.ts';
import { writeUnescaped } from '../terminal/escaping.ts';
import { newCommand, withExamples } from '../terminal/examples.ts';
import { endWith, printToStderr } from '../terminal/exit.ts';
import { parseCount } from '../terminal/quantities.ts';
import { ADMIN_PORT_OPTION, namesConfigFile, withSession } from '../terminal/session-options.ts';
import { evaluate } from '../../remote/ensemble-health.ts';
import { statusJson, statusTable } from './status-table.ts';

interface StatusFlags extends SessionFlags {
  readonly json?: boolean;
  readonly watch?: boolean;
  readonly adminPort: string;
}

export const ADMIN_PORT_DEFAULT = '8080';
const AGAIN_MS = 2000;
/** A search for the members opens sessions, so `--watch` repeats it rarely. */
const REFRESHES_PER_SEARCH = 30;
/** Applies instead while the member list is unknown. */
const REFRESHES_PER_RETRY = 5;
const EXIT_FAULTS = 1;
/** Moves to the upper left corner and clears what is below. */
const CLEAR = '\x1b[H\x1b[J';

export function statusCommand(): Command {
  const program = newCommand(
    'zabra status',
    'Show the role, lag and health of every member; exit with 1 if a problem is found',
  )
    .argument(
      '[servers]',
      'One or more members, as host:port,host:port. Or pass a zoo.cfg to check only that ' +
        'server, like "zkServer.sh status"',
      '127.0.0.1:2181',
    )
    .option('--json', 'Print JSON')
    .option('--watch', 'Refresh continuously')
    .option(...ADMIN_PORT_OPTION, (text) => String(parseCount(text)), ADMIN_PORT_DEFAULT)
    .action(async (place: string, flags: StatusFlags) => {
      const isFile = namesConfigFile(place);
      if (isFile && (flags.json || flags.watch)) {
        printToStderr('Ignoring --json and --watch: they need a host:port address, not a zoo.cfg');
      }
      if (isFile) await (await import('./server-status.ts')).runStatus(place);
      else await endWith(EXIT_FAULTS, () => showMembers(place, flags));
    });
  return withExamples(withSession(program), ['zabra status zk1:2181', 'zabra status zoo.cfg']);
}

async function showMembers(servers: string, flags: StatusFlags): Promise<void> {
  const isListed = (places: readonly MemberEndpoint[]) => places.some(({ sid }) => sid !== null);
  let members = await findMembers(servers, flags);
  for (let count = 1; ; count++) {
    await reportMembers(members, flags);
    if (flags.watch !== true) return;
    await pause(AGAIN_MS);
    if (count % (isListed(members) ? REFRESHES_PER_SEARCH : REFRESHES_PER_RETRY) !== 0) continue;
    const found = await findMembers(servers, flags);
    if (isListed(found) || !isListed(members)) members = found;
  }
}

/** Queries the members, prints their state and sets the exit code. */
export async function reportMembers(
  members: readonly MemberEndpoint[],
  flags: StatusFlags,
): Promise<void> {
  const tls = wordTlsOf(flags);
  const states = await followUp(await askMembers(members, tls, Number(flags.adminPort)), tls);
  const evaluation = evaluate(states);
  const text = flags.json ? statusJson(states, evaluation) : statusTable(states, evaluation);
  if (flags.watch && process.stdout.isTTY) writeUnescaped(process.stdout, CLEAR);
  process.stdout.write(text);
  process.exitCode = evaluation.faults.length > 0 ? EXIT_FAULTS : 0;
}
