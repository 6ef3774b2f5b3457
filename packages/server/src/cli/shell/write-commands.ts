/**
 * Implements the shell commands that change znodes (create, set, delete and deleteall), and
 * reconfig, which changes the ensemble. A reconfiguration is either incremental (`-add`, `-remove`)
 * or replaces the whole member list (`-members`, `-file`). See operations.md 4.5.
 */

import { readFileSync } from 'node:fs';
import { isZooKeeperError } from '@zabra/client';
import { parseAcl } from './acl-commands.ts';
import type { Arguments } from './argument-parser.ts';
import { type Commands, intOption, longOf } from './command.ts';
import { deleteSubtree } from './delete-subtree.ts';
import { failureLine, keeperLine, ShellFailure } from './shell-failure.ts';
import { checkNewPath, checkPath } from './znode-paths.ts';

const TTL_MAX = 1099511627775n;

/** The default number of znodes that deleteall deletes per transaction. */
const DELETE_BATCH_DEFAULT = 1000;

const SET_OPTIONS = `
 -b         Supply data in base64 format
 -s         Print znode stats additionally
 -v <arg>   Set with an expected version
`;

export const WRITE_COMMANDS: Commands = {
  create: {
    syntax: '[-s] [-e] [-c] [-t ttl] path [data] [acl]',
    options: 'sect:',
    wordsMin: 1,
    async run({ client, printer, onEphemeral }, args) {
      const [path = '', data = null, aclText] = args.words;
      const mode = createMode(args);
      checkNewPath(path, mode.sequential);
      const complain = (line: string): void => printer.errorLine(line);
      const acl = aclText === undefined ? undefined : parseAcl(aclText, complain);
      try {
        const created = await client.create(path, data, { ...mode, acl });
        if (mode.ephemeral) onEphemeral();
        printer.errorLine(`Created ${created}`);
      } catch (error) {
        throw createFailure(error, acl?.length === 0, complain);
      }
    },
  },
  set: {
    syntax: 'path data [-s] [-v version] [-b]',
    optionTable: SET_OPTIONS,
    options: 'sv:b',
    wordsMin: 2,
    async run({ client, printer }, args) {
      const { words, options } = args;
      const [path = '', text = ''] = words;
      const data = options.has('b') ? base64Bytes(text) : text;
      const version = intOption(args, 'v');
      checkPath(path);
      const stat = await client.setData(path, data, { version });
      if (options.has('s') || printer.isOld) printer.stat(stat);
    },
  },
  delete: {
    syntax: '[-v version] path',
    options: 'v:',
    wordsMin: 1,
    async run({ client, printer }, args) {
      const [path = ''] = args.words;
      if (args.words.length > 1) {
        const form = 'delete [-v version] path';
        const note = `'delete path [version]' has been deprecated. Please use '${form}' instead.`;
        printer.errorLine(note);
      }
      const version = intOption(args, 'v');
      checkPath(path);
      await client.delete(path, { version });
    },
  },
  deleteall: {
    syntax: 'path [-b batch size]',
    options: 'b:',
    wordsMin: 1,
    async run({ client }, args) {
      const [path = ''] = args.words;
      const batch = intOption(args, 'b') ?? DELETE_BATCH_DEFAULT;
      checkPath(path);
      if (!(await deleteSubtree(client, path, Math.max(1, batch)))) {
        throw new ShellFailure('Failed to delete some node(s) in the subtree!');
      }
    },
  },
  reconfig: {
    syntax:
      '[-s] [-v version] [[-file path] | [-members serverID=host:port1:port2;port3[,...]*]] | ' +
      '[-add serverId=host:port1:port2;port3[,...]]* [-remove serverId[,...]*]',
    options: 'sv:',
    longOptions: ['file', 'members', 'add', 'remove'],
    async run({ client, printer, usage }, args) {
      const change = changeOf(args);
      if (change === null) throw usage();
      const version = versionOf(args);
      const { data, stat } = await client.reconfig({ ...change, version }).catch(withoutPath);
      printer.line('Committed new configuration:');
      printer.line(Buffer.from(data ?? []).toString('utf8'));
      if (args.options.has('s')) printer.stat(stat);
    },
  },
};

function createMode({ options }: Arguments) {
  const ephemeral = options.has('e');
  const sequential = options.has('s');
  const container = options.has('c');
  const ttlText = options.get('t');
  if (container && (ephemeral || sequential)) {
    const rule = 'Containers cannot be ephemeral or sequential.';
    throw new ShellFailure(`-c cannot be combined with -s or -e. ${rule}`);
  }
  if (ttlText === undefined) return { ephemeral, sequential, container, ttlMs: undefined };
  const ttl = longOf(ttlText);
  if (ttl === null) throw new ShellFailure('-t argument must be a long value');
  if (ephemeral) throw new ShellFailure('TTLs cannot be used with Ephemeral znodes');
  if (container) throw new ShellFailure('TTLs cannot be used with Container znodes');
  if (ttl < 1n || ttl > TTL_MAX) {
    throw new ShellFailure(`ttl must be positive and cannot be larger than: ${TTL_MAX}`);
  }
  return { ephemeral, sequential, container, ttlMs: Number(ttl) };
}

/** An invalid ACL prints an extra line, without a path if the ACL was empty and never sent. */
function createFailure(
  error: unknown,
  isEmptyAcl: boolean,
  complain: (line: string) => void,
): unknown {
  if (!isZooKeeperError(error)) return error;
  if (error.code === 'EPHEMERALONLOCALSESSION') {
    return new ShellFailure('Unable to create ephemeral node on a local session');
  }
  if (error.code !== 'INVALIDACL') return error;
  const path = isEmptyAcl ? null : error.path;
  complain(keeperLine('INVALIDACL', path));
  return new ShellFailure(`Acl is not valid : ${path}`);
}

/** Decodes strictly, because a lenient decoder could store unintended data. */
function base64Bytes(text: string): Buffer {
  const bytes = Buffer.from(text, 'base64');
  const isWhole = bytes.toString('base64').replace(/=+$/, '') === text.replace(/=+$/, '');
  if (!isWhole) throw new ShellFailure('-b data must be in base64');
  return bytes;
}

/** The requested membership change; null if there is none. */
function changeOf({ options }: Arguments) {
  const isWhole = options.has('file') || options.has('members');
  if (options.has('file') && options.has('members')) {
    const rule = '(conflicting non-incremental modes)';
    throw new ShellFailure(`Can't use -file and -members together ${rule}`);
  }
  if (isWhole && (options.has('add') || options.has('remove'))) {
    const rule = '(mixing incremental and non-incremental modes is not allowed)';
    throw new ShellFailure(`Can't use -file or -members together with -add or -remove ${rule}`);
  }
  const file = options.get('file');
  if (file !== undefined) return { members: membersIn(file) };
  const [members, joining, leaving] = ['members', 'add', 'remove'].map((name) =>
    options.get(name)?.toLowerCase(),
  );
  const isNothing = [members, joining, leaving].every((text) => text === undefined);
  return isNothing ? null : { members, joining, leaving };
}

/** Parses `-v` as hexadecimal, the format of the configuration's `version` line. */
function versionOf({ options }: Arguments): bigint | undefined {
  const text = options.get('v');
  if (text === undefined) return undefined;
  if (/^-?[0-9a-f]+$/i.test(text)) {
    return text.startsWith('-') ? -BigInt(`0x${text.slice(1)}`) : BigInt(`0x${text}`);
  }
  throw new ShellFailure('-v must be followed by a long (configuration version)');
}

/** The members of a dynamic configuration file, as one list. */
function membersIn(file: string): string {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    const reason = isMissing ? 'No such file or directory' : (error as Error).message;
    // ZooKeeper's shell also prints the file name twice.
    throw new ShellFailure(`Error processing ${file}${file} (${reason})`);
  }
  const lines = text.split('\n').map((line) => line.trim());
  return lines.filter((line) => /^(?:server|group|weight)\./.test(line)).join(',');
}

/** A reconfiguration has no path, so the error line ends where the path would be. */
function withoutPath(error: unknown): never {
  if (!isZooKeeperError(error) || error.path !== null) throw error;
  throw new ShellFailure(failureLine(error).replace(/null$/, ''));
}
