/**
 * Implements the shell commands for permissions and identities: getAcl, setAcl, addauth and whoami.
 * The shell reads and prints ACLs as `scheme:id:perms,scheme:id:perms`, where perms consists of
 * letters from `cdrwa` (operations.md 4.5).
 */

import type { Acl } from '@zabra/client';
import { formatPerms, parsePerms } from '../../subtree/acl-text.ts';
import { type CommandContext, type Commands, intOption } from './command.ts';
import { keeperLine, refusalOf, ShellFailure } from './shell-failure.ts';
import { checkPath, subtreePaths } from './znode-paths.ts';

export const ACL_COMMANDS: Commands = {
  getAcl: {
    syntax: '[-s] path',
    options: 's',
    wordsMin: 1,
    async run({ client, printer }, { words: [path = ''], options }) {
      checkPath(path);
      const { acl, stat } = await client.getACL(path);
      printer.raw(formatAcl(acl));
      if (options.has('s')) printer.stat(stat);
    },
  },
  setAcl: {
    syntax: '[-s] [-v version] [-R] path acl',
    options: 'sv:R',
    wordsMin: 2,
    async run(context, args) {
      const { client, printer } = context;
      const [path = '', aclText = ''] = args.words;
      const acl = parseAcl(aclText, (line) => printer.errorLine(line));
      const version = intOption(args, 'v');
      checkPath(path);
      if (acl.length === 0) throw new ShellFailure('Acl is not valid : null');
      if (args.options.has('R')) return setSubtree(context, path, acl, version);
      const stat = await client.setACL(path, acl, { version });
      if (args.options.has('s') || printer.isOld) printer.stat(stat);
    },
  },
  addauth: {
    syntax: 'scheme auth',
    wordsMin: 1,
    async run({ client, usage }, { words: [scheme = '', auth = ''] }) {
      // ZooKeeper's shell sends empty credentials here, and the server closes the session.
      if (scheme === 'digest' && auth === '') throw usage();
      const accepted = client.addAuth(scheme, auth);
      // Without a connection, the credentials are sent on the next one.
      if (client.state === 'CONNECTING') accepted.catch(() => {});
      else await accepted;
    },
  },
  whoami: {
    syntax: '',
    async run({ client, printer }) {
      const identities = await client.whoAmI();
      printer.line('Auth scheme: User');
      for (const { authScheme, user } of identities) printer.line(`${authScheme}: ${user}`);
    },
  },
};

/** Continues after an error, which ZooKeeper's shell prints without a newline. */
async function setSubtree(
  { client, printer }: CommandContext,
  top: string,
  acl: readonly Acl[],
  version: number | undefined,
): Promise<void> {
  let isWhole = true;
  const paths = await subtreePaths(client, top);
  for (const path of paths) {
    const refusal = await refusalOf(client.setACL(path, acl, { version }));
    if (refusal === null) continue;
    printer.raw(keeperLine(refusal.code, refusal.path));
    isWhole = false;
  }
  if (!isWhole) throw new ShellFailure('');
}

/**
 * Like ZooKeeper's shell, reports and skips invalid entries, and continues with the rest. An ID may
 * contain colons, so the first colon ends the scheme and the last one starts the perms.
 */
export function parseAcl(text: string, complain: (line: string) => void): Acl[] {
  const acls: Acl[] = [];
  // A trailing comma adds no entry, but an empty string is one malformed entry.
  for (const part of text.replace(/,+$/, '').split(',')) {
    const first = part.indexOf(':');
    const last = part.lastIndexOf(':');
    if (first === last) {
      complain(`${part} does not have the form scheme:id:perm`);
      continue;
    }
    const perms = parsePerms(part.slice(last + 1), complain);
    acls.push({ scheme: part.slice(0, first), id: part.slice(first + 1, last), perms });
  }
  return acls;
}

/** Prints two lines per entry, with a quote only before the scheme and the ID. */
export function formatAcl(acls: readonly Acl[]): string {
  return acls
    .map(
      ({ scheme, id, perms }) =>
        `'${escapeJute(scheme)},'${escapeJute(id ?? '')}\n: ${formatPerms(perms)}\n`,
    )
    .join('');
}

/** Escapes delimiters by their character codes, as Java does when it prints a record. */
export function escapeJute(text: string): string {
  return text.replaceAll(/[\0\n\r,}%]/g, (character) => {
    return `%${character.charCodeAt(0).toString(16).padStart(2, '0').toUpperCase()}`;
  });
}
