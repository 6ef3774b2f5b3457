/**
 * `zabra member`: defines the commands that list and change the members of a running ensemble of
 * Zabra or Apache servers. `remote/membership` plans and makes the changes.
 */

import { isIpv6 } from '@zabra/protocol';
import type { Command } from 'commander';
import type { NewServer } from '../../remote/membership/new-member.ts';
import { newCommand, withExamples } from '../terminal/examples.ts';
import { parseCount, parseSeconds, refuse } from '../terminal/quantities.ts';
import { withSession } from '../terminal/session-options.ts';
import { type MemberFlags, runMember } from './member-run.ts';

type VoteFlags = MemberFlags & { readonly group?: number; readonly weight?: number };
type AddFlags = VoteFlags & Omit<NewServer, 'sid' | 'host'> & { readonly observer?: boolean };

const SERVERS = 'One or more current members, as host:port,host:port';
const HOST = 'Host name or address of the new server';
const ID_MAX = 2 ** 31 - 1;
const PORT_MAX = 65_535;
const TIMEOUT_DEFAULT_S = 600;

const NOTES =
  'A change needs reconfigEnabled=true on every member, and the login of the super\n' +
  'user. It is refused if the resulting voters would have no quorum. To finish an\n' +
  'interrupted command, run it again.';

export function memberCommand(): Command {
  const program = newCommand(
    'zabra member',
    'List, add, promote, remove and replace the members of a running ensemble',
  ).helpCommand('help [command]', 'Show help for a command');
  subcommand(program, 'list')
    .description('List the members with their roles and states')
    .argument('[servers]', SERVERS, '127.0.0.1:2181')
    .action((servers: string, flags: MemberFlags) => runMember(servers, null, flags));
  addJoining(program);
  addLeaving(program);
  const examples = [
    'zabra member list zk1:2181',
    'zabra member add --auth @super.auth zk1:2181 4 zk4',
    'zabra member replace --auth @super.auth --dry-run zk1:2181 3 5 zk5',
  ];
  return withExamples(program, examples, NOTES);
}

function addJoining(program: Command): void {
  withPorts(withVote(subcommand(program, 'add')), 'that of the other members')
    .summary('Add a server as an observer, and promote it when it has caught up')
    .description(
      'Add a server as an observer, print the zoo.cfg lines to start it with, wait until it has ' +
        'caught up, and make it a voter.',
    )
    .argument('<servers>', SERVERS)
    .argument('<id>', 'ID of the new server, as in its myid file', parseId)
    .argument('<host>', HOST, parseHost)
    .option('--observer', 'Only add the server as an observer, and do not wait for it')
    .action((servers: string, sid: number, host: string, flags: AddFlags, command: Command) => {
      const isVoter = flags.observer !== true;
      if (!isVoter && (flags.group ?? flags.weight) !== undefined) {
        command.error('error: an observer has no vote; pass --group and --weight to "promote"');
      }
      return runMember(servers, { ...flags, kind: 'add', sid, host, isVoter }, flags);
    });
  withVote(subcommand(program, 'promote'))
    .description('Make an observer a voter when it has caught up')
    .argument('<servers>', SERVERS)
    .argument('<id>', 'ID of the observer', parseId)
    .action((servers: string, sid: number, flags: VoteFlags) => {
      return runMember(servers, { ...flags, kind: 'promote', sid }, flags);
    });
}

function addLeaving(program: Command): void {
  subcommand(program, 'remove')
    .description('Remove a member, which may be the leader or dead')
    .argument('<servers>', SERVERS)
    .argument('<id>', 'ID of the member', parseId)
    .action((servers: string, sid: number, flags: MemberFlags) => {
      return runMember(servers, { kind: 'remove', sid }, flags);
    });
  withPorts(withVote(subcommand(program, 'replace')), 'that of the old member')
    .summary('Replace a voter with a new server')
    .description(
      'Add a server as an observer, wait until it has caught up, and then give it the vote of ' +
        'the old member in one step. If the old member is stopped, the new server may have its ' +
        'ID or address.',
    )
    .argument('<servers>', SERVERS)
    .argument('<old-id>', 'ID of the voter to replace', parseId)
    .argument('<new-id>', 'ID of the new server, as in its myid file', parseId)
    .argument('<host>', HOST, parseHost)
    .action((servers: string, oldSid: number, sid: number, host: string, flags: AddFlags) => {
      return runMember(servers, { ...flags, kind: 'replace', oldSid, sid, host }, flags);
    });
}

function subcommand(program: Command, name: string): Command {
  return withSession(program.command(name))
    .option('--dry-run', 'Check and show what would be changed, without changing it')
    .option('--json', 'Print the result as JSON, and all other text to standard error')
    .option(
      '--timeout <duration>',
      'Time limit, such as 120 (seconds) or 30m',
      parseSeconds,
      TIMEOUT_DEFAULT_S,
    );
}

function withVote(command: Command): Command {
  return command
    .option('--group <id>', 'Group of the new voter, if the ensemble has groups', parseId)
    .option('--weight <weight>', 'Weight of the new voter in its group', parseId);
}

function withPorts(command: Command, fallback: string): Command {
  const rest = `of the new server (default: ${fallback})`;
  const port = (text: string) => parseBetween(text, 1, PORT_MAX);
  const portOrNone = (text: string) => parseBetween(text, 0, PORT_MAX);
  return command
    .option('--quorum-port <port>', `Quorum port ${rest}`, port)
    .option('--election-port <port>', `Election port ${rest}`, port)
    .option('--client-port <port>', `Client port in the server line ${rest}`, portOrNone)
    .option('--secure-port <port>', `TLS client port in the server line ${rest}`, portOrNone);
}

function parseId(text: string): number {
  return parseBetween(text, 0, ID_MAX);
}

function parseBetween(text: string, min: number, max: number): number {
  const value = parseCount(text);
  return value >= min && value <= max ? value : refuse(text, `a number from ${min} to ${max}`);
}

function parseHost(text: string): string {
  const bare = text.replace(/^\[(.*)\]$/, '$1');
  if (/^\w[\w.-]*$/.test(text) || isIpv6(bare)) return bare;
  return refuse(text, 'a host without ports; set those with options such as --client-port');
}
