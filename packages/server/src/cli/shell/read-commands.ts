/**
 * Implements the shell commands that read and watch: get, stat, ls, getAllChildrenNumber,
 * getEphemerals, sync, config, addWatch and removewatches (operations.md 4.5).
 */

import { ErrorCode } from '@zabra/protocol';
import type { Arguments } from './argument-parser.ts';
import type { CommandContext, Commands } from './command.ts';
import { hexTable } from './printer.ts';
import { keeperLine, refusalOf, ShellFailure } from './shell-failure.ts';
import { checkPath, type WatchCallback, walkSubtree } from './znode-paths.ts';

const GET_OPTIONS = `
 -b   Output data in base64 format
 -s   Print znode stats additionally
 -w   Watch for changes on the znode
 -x   Output data in hexdump format
`;

const LS_HELP = `usage: ls [options] path
 -?   help
 -R   recurse
 -s   stat
 -w   watch
`;

/** Watch types by option; the first option that is present applies. */
const WATCH_TYPES = [
  ['c', 'children'],
  ['d', 'data'],
  ['p', 'persistent'],
  ['r', 'persistent-recursive'],
] as const;

export const READ_COMMANDS: Commands = {
  get: {
    syntax: '[-s] [-w] [-b] [-x] path',
    optionTable: GET_OPTIONS,
    options: 'swbx',
    wordsMin: 1,
    async run(context, args) {
      const { client, printer } = context;
      const { words, options } = args;
      const [path = ''] = words;
      warnOldForm(context, args, 'get [-s] [-w] path');
      checkPath(path);
      const { data, stat } = await client.getData(path, { watch: watchOf(context, args) });
      // ZooKeeper's shell prints missing data as the word "null".
      const bytes = Buffer.from(data ?? Buffer.from('null'));
      if (options.has('x')) printer.line(hexTable(bytes));
      else printer.line(bytes.toString(options.has('b') ? 'base64' : 'utf8'));
      if (options.has('s') || printer.isOld) printer.stat(stat);
    },
  },
  stat: {
    syntax: '[-w] path',
    options: 'w',
    wordsMin: 1,
    async run(context, args) {
      const [path = ''] = args.words;
      warnOldForm(context, args, 'stat [-w] path');
      checkPath(path);
      const stat = await context.client.exists(path, { watch: watchOf(context, args) });
      if (stat === null) throw new ShellFailure(`Node does not exist: ${path}`);
      context.printer.stat(stat);
    },
  },
  ls: {
    syntax: '[-s] [-w] [-R] path',
    options: '?swR',
    async run(context, args) {
      const { client, printer } = context;
      const { words, options } = args;
      const [path] = words;
      if (options.has('?')) printer.raw(LS_HELP);
      if (path === undefined) throw context.usage();
      warnOldForm(context, args, 'ls [-w] path');
      checkPath(path);
      const watch = watchOf(context, args);
      if (options.has('R')) {
        for await (const found of walkSubtree(client, path, watch)) printer.line(found);
        return;
      }
      const { children, stat } = await client.getChildren(path, { watch });
      printer.list(children);
      if (options.has('s')) printer.stat(stat);
    },
  },
  getAllChildrenNumber: {
    syntax: 'path',
    wordsMin: 1,
    async run({ client, printer }, { words: [path = ''] }) {
      checkPath(path);
      printer.line(String(await client.getAllChildrenNumber(path)));
    },
  },
  getEphemerals: {
    syntax: 'path',
    async run({ client, printer }, { words: [prefix = '/'] }) {
      checkPath(prefix);
      printer.list(await client.getEphemerals(prefix));
    },
  },
  sync: {
    syntax: 'path',
    wordsMin: 1,
    async run({ client, printer }, { words: [path = ''] }) {
      checkPath(path);
      const refusal = await refusalOf(client.sync(path));
      if (refusal !== null) {
        printer.line(`Sync has failed. rc=${ErrorCode[refusal.code]}`);
        throw new ShellFailure('');
      }
      printer.line('Sync is OK');
    },
  },
  config: {
    syntax: '[-c] [-w] [-s]',
    options: 'cws',
    async run(context, args) {
      const { client, printer } = context;
      const { data, stat } = await client.getConfig({ watch: watchOf(context, args) });
      const text = Buffer.from(data ?? []).toString('utf8');
      printer.line(args.options.has('c') ? clientView(text) : text);
      if (args.options.has('s')) printer.stat(stat);
    },
  },
  addWatch: {
    syntax:
      '[-m mode] path # optional mode is one of [PERSISTENT, PERSISTENT_RECURSIVE] - ' +
      'default is PERSISTENT_RECURSIVE',
    options: 'm:',
    async run({ client, watch, usage }, { words, options }) {
      const [path] = words;
      const mode = (options.get('m') ?? 'PERSISTENT_RECURSIVE').toUpperCase();
      const isKnown = mode === 'PERSISTENT' || mode === 'PERSISTENT_RECURSIVE';
      if (words.length !== 1 || path === undefined || !isKnown) throw usage();
      checkPath(path);
      await client.addWatchTo(path, watch, { recursive: mode === 'PERSISTENT_RECURSIVE' });
    },
  },
  removewatches: {
    syntax: 'path [-c|-d|-a] [-l]',
    options: 'cdaprl',
    wordsMin: 1,
    async run({ client }, { words: [path = ''], options }) {
      checkPath(path);
      const [, type = 'any'] = WATCH_TYPES.find(([letter]) => options.has(letter)) ?? [];
      const removed = client.removeWatches(path, { type, local: options.has('l') });
      const refusal = await refusalOf(removed);
      if (refusal !== null) throw new ShellFailure(keeperLine(refusal.code, refusal.path));
    },
  },
};

/** ZooKeeper 3.4 set a watch if there was any second argument. */
function warnOldForm({ printer }: CommandContext, { words }: Arguments, form: string): void {
  if (words.length < 2) return;
  const [name] = form.split(' ', 1);
  const note = `'${name} path [watch]' has been deprecated. Please use '${form}' instead.`;
  printer.errorLine(note);
}

function watchOf({ watch }: CommandContext, { words, options }: Arguments): WatchCallback {
  return options.has('w') || words.length > 1 ? watch : undefined;
}

/** `100000000 h1:2181,h2:2181`: the version and where clients connect. */
function clientView(text: string): string {
  const [, version = ''] = /^version=(.*)$/m.exec(text) ?? [];
  const addresses = [...text.matchAll(/^server\.[^=\n]*=[^;\n]*;(.*)$/gm)];
  return `${version} ${addresses.map(([, address]) => address).join(',')}`;
}
