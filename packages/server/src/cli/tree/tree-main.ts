/**
 * `zabra tree`: znodes on servers, Apache's or ours, in snapshots and in texts: listed, searched,
 * compared, copied. See `place` for how one is written.
 */

// oxlint-disable import/max-dependencies -- it connects every subcommand to its implementation
import process from 'node:process';
import { Command } from 'commander';
import { counted } from '../../host/amount-text.ts';
import type { SessionFlags } from '../../remote/session.ts';
import { endWith } from '../terminal/exit.ts';
import { Progress } from '../terminal/progress.ts';
import { parseBytes, parseCount, parseSeconds } from '../terminal/quantities.ts';
import { repeated, withSession } from '../terminal/session-options.ts';
import { withCounters } from './counter-options.ts';
import { exportToFile } from './export-file.ts';
import { sayClearly } from './failure.ts';
import { LiveTree } from './live-tree.ts';
import { move } from './moving.ts';
import { openSubtree, openTarget, placeOfFile, type SourceFlags } from './open-tree.ts';
import type { FindFlags, GrepFlags, ListFlags } from './reading.ts';
import { diff, find, get, grep, list, top } from './reading.ts';
import { tellWatchers, watch } from './watching.ts';
import { type CopyFlags, copy, guardAgainstMoves, put } from './writing.ts';
import type { Subtree } from './znode.ts';

const EXIT_FAILED = 1;
/** Of `diff` and `grep`, as of the programs of those names. */
const EXIT_OTHERWISE = 1;
const EXIT_TROUBLE = 2;

const WRITING: readonly string[] = ['cp', 'import', 'mv', 'put'];
const ACCEPT_INEXACT = ['--accept-inexact', 'use a snapshot that mixes several moments'] as const;

type Flags<T = unknown> = SessionFlags & T;
type TwoFlags<T = unknown> = Flags<T> & { readonly toAuth: readonly string[] };

const say = (text: string): void => void process.stdout.write(text);

export async function runTree(args: readonly string[]): Promise<void> {
  process.stdout.on('error', ({ code, message }: NodeJS.ErrnoException) => {
    // The reader has had enough, as in `zabra tree ls / | head`. Writes must still be finished.
    if (code === 'EPIPE' && WRITING.includes(args[0] ?? '')) return;
    if (code === 'EPIPE') process.exit(args[0] === 'diff' ? EXIT_OTHERWISE : 0);
    process.stderr.write(`Cannot write the output: ${message}\n`);
    process.exit(EXIT_FAILED);
  });
  const program = new Command('zabra tree')
    .description('znodes on servers, in snapshots and in texts: look, search, compare, copy')
    .showHelpAfterError()
    .addHelpText('after', '\nPlaces: zk1:2181,zk2:2181/path; /path on 127.0.0.1:2181; FILE:/path');
  addReading(program);
  addSearching(program);
  addWriting(program);
  await program.parseAsync([...args], { from: 'user' });
}

function addReading(program: Command): void {
  withSession(program.command('ls <place>'))
    .description('the children of a znode')
    .option('-l, --long', 'kind, bytes, children, version and time of the last change as well')
    .option('-R, --recursive', 'all that is below it')
    .option('--after <name>', 'begin behind that one', '')
    .option('--limit <count>', 'so many at most', parseCount, Number.POSITIVE_INFINITY)
    .action((place: string, flags: Flags<ListFlags>) => {
      return look(place, flags, (subtree) => list(subtree, flags, say));
    });
  withSession(program.command('get <place>'))
    .description('the data of a znode, byte by byte')
    .option('--text', 'unpacked, and JSON in lines')
    .action((place: string, flags: Flags<{ readonly text?: boolean }>) => {
      return look(place, flags, (subtree) => get(subtree, flags.text === true));
    });
  withSession(program.command('export <place> [file]'))
    .description('writes a tree as a text to read and to edit')
    .option(...ACCEPT_INEXACT)
    .action((place: string, file: string | undefined, flags: SourceFlags) => {
      const write = async (subtree: Subtree): Promise<void> => {
        await exportToFile(subtree, place, file ?? '-', await guardAgainstMoves(subtree));
      };
      const acceptInexact = flags.acceptInexact === true;
      return look(place, flags, write, { readsAcls: true, acceptInexact });
    });
  withSession(program.command('watch <place>'))
    .description('tells each change from now on')
    .action((place: string, flags: Flags) => {
      return run(() => using(openTarget(place, flags), (target) => watch(target, say)));
    });
  withSession(program.command('watchers <place>'))
    .description('who watches it or what is below, from which address')
    .action((place: string, flags: Flags) => run(() => tellWatchers(place, flags, say)));
}

function addSearching(program: Command): void {
  withSession(program.command('find <place>'))
    .description('paths by name, kind, size or age')
    .option('--name <pattern>', 'with * and ?')
    .option('--kind <kind>', 'persistent, ephemeral, container or ttl')
    .option('--larger <size>', 'with more data than that, such as 500 or 64k', parseBytes)
    .option('--newer <duration>', 'changed within that time, such as 90s or 1h', parseSeconds)
    .option('-l, --long', 'as ls --long')
    .action((place: string, flags: Flags<FindFlags>) => {
      return look(place, flags, (subtree) => find(subtree, flags, say));
    });
  withSession(program.command('grep <pattern> <place>'))
    .description('lines of data that match; packed data is unpacked')
    .option('-i, --ignore-case', 'in any case')
    .option('-l, --files', 'paths alone')
    .action((pattern: string, place: string, flags: Flags<GrepFlags>) => {
      const search = async (subtree: Subtree): Promise<void> => {
        if (!(await grep(pattern, subtree, flags, say))) process.exitCode = EXIT_OTHERWISE;
      };
      return look(place, flags, search, { exitCode: EXIT_TROUBLE });
    });
  withSession(program.command('top <place>'))
    .description('the largest znodes, and those whose children are the most')
    .option('--limit <count>', 'so many', parseCount, 10)
    .action((place: string, flags: Flags<{ readonly limit: number }>) => {
      return look(place, flags, (subtree) => top(subtree, flags.limit, new Progress('Read'), say));
    });
  withSession(program.command('diff <from> <to>'))
    .description('what makes two trees different; ends with 1 if anything does')
    .addOption(repeated('--to-auth <scheme:who>', 'for the second place alone'))
    .action((from: string, to: string, flags: TwoFlags) => {
      const compare = async (one: Subtree, other: Subtree): Promise<void> => {
        const isDifferent = await diff(one, other, new Progress('Compared'), say);
        if (isDifferent) process.exitCode = EXIT_OTHERWISE;
      };
      const both = (one: Subtree): Promise<void> => {
        const second = openSubtree(to, { ...ofSecond(flags), acceptInexact: true });
        return using(second, (other) => compare(one, other));
      };
      return look(from, flags, both, { readsAcls: true, exitCode: EXIT_TROUBLE });
    });
}

function addWriting(program: Command): void {
  withSession(program.command('put <place> [file]'))
    .description('writes the data of a znode, from a file or from a pipe')
    .action((place: string, file: string | undefined, flags: Flags) => {
      return run(() => using(openTarget(place, flags), (target) => put(target, file ?? '-')));
    });
  withCopying(program.command('cp <from> <to>'))
    .description('makes the second place as the first is, but for ephemerals')
    .option(...ACCEPT_INEXACT)
    .action((from: string, to: string, flags: TwoFlags<CopyFlags>) => copyTo(from, to, flags));
  withCopying(program.command('import <file> <place>'))
    .description('writes an export to servers; - reads standard input')
    .option(...ACCEPT_INEXACT)
    .action((file: string, to: string, flags: TwoFlags<CopyFlags>) => {
      return copyTo(placeOfFile(file), to, flags);
    });
  withCopying(program.command('mv <from> <to>'))
    .description('as cp, and deletes the first')
    .action((from: string, to: string, flags: TwoFlags<CopyFlags>) => {
      return run(() =>
        using(openTarget(from, flags), (one) =>
          using(openTarget(to, ofSecond(flags)), (other) => {
            return move(one, other, flags, new Progress('Looked at'), say);
          }),
        ),
      );
    });
}

function withCopying(command: Command): Command {
  return withCounters(withSession(command))
    .addOption(repeated('--to-auth <scheme:who>', 'for the second place alone'))
    .option('--mirror', 'delete what only the second place has')
    .option('--dry-run', 'only say what would be done');
}

function copyTo(from: string, to: string, flags: TwoFlags<CopyFlags>): Promise<void> {
  return run(() =>
    using(openSubtree(from, flags), (one) =>
      using(openTarget(to, ofSecond(flags)), (other) => {
        return copy(one, other, flags, new Progress('Looked at'), say);
      }),
    ),
  );
}

/** A password of one ensemble is not told to the other, where that has one of its own. */
function ofSecond(flags: TwoFlags): SessionFlags {
  return flags.toAuth.length > 0 ? { ...flags, auth: flags.toAuth } : flags;
}

function look(
  place: string,
  flags: SessionFlags,
  work: (subtree: Subtree) => Promise<void>,
  { readsAcls = false, exitCode = EXIT_FAILED, acceptInexact = true } = {},
): Promise<void> {
  const looking = async (subtree: Subtree): Promise<void> => {
    await work(subtree);
    sayLocked(subtree);
  };
  return run(
    () => using(openSubtree(place, { ...flags, acceptInexact }, readsAcls), looking),
    exitCode,
  );
}

/** Of what a session may not read the rest is shown, and nobody takes that for all. */
function sayLocked({ tree, root }: Subtree): void {
  if (!(tree instanceof LiveTree) || tree.lockedCount === 0) return;
  const { lockedCount, firstLocked } = tree;
  const remedy = 'Say who you are by --auth digest:USER:PASSWORD';
  const refused = `Cannot read "${firstLocked}": this session lacks the permission`;
  if (firstLocked === root) throw new Error(`${refused}. ${remedy}`);
  const more = lockedCount === 1 ? '' : `, nor ${counted(lockedCount - 1, 'more znode')}`;
  process.stderr.write(`${refused}${more}. ${remedy}\n`);
}

function run(work: () => Promise<void>, exitCode = EXIT_FAILED): Promise<void> {
  return endWith(exitCode, () => work().catch(sayClearly));
}

/** The tree is closed, whatever comes of the work. */
async function using<T extends Subtree>(
  opening: Promise<T>,
  work: (subtree: T) => Promise<void>,
): Promise<void> {
  const subtree = await opening;
  try {
    await work(subtree);
  } finally {
    await subtree.tree.close();
  }
}
