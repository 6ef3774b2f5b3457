/** Turns a path as a person types it into the test sources that it stands for. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, isAbsolute, join, relative, resolve } from 'node:path';
import process from 'node:process';

/** A mistake in the arguments. Its message is printed without a stack trace. */
export class UsageError extends Error {}

const ROOTS = ['packages', 'test', 'bench'];
const GENERATED = /^(?:dist|older|node_modules|golden)$/;
const SUGGESTIONS_MAX = 8;

/** The test sources and the folders below `folder`. */
function entriesIn(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (!entry.isDirectory()) return path.endsWith('.test.ts') ? [path] : [];
    const inside = GENERATED.test(entry.name) ? [] : entriesIn(path);
    return inside.length > 0 ? [path, ...inside] : [];
  });
}

/** The paths with tests whose last part resembles that of `path`, or else its nearest folder. */
function suggestionsFor(path) {
  const stemOf = (name) => basename(name).replace(/\..*/, '');
  const all = ROOTS.filter((root) => existsSync(root)).flatMap(entriesIn);
  const stem = stemOf(path);
  const same = all.filter((one) => stemOf(one) === stem);
  const similar = same.length > 0 ? same : all.filter((one) => stemOf(one).includes(stem));
  const nearest = all.filter((one) => path.startsWith(`${one}/`)).slice(-1);
  return [...new Set([...similar.slice(0, SUGGESTIONS_MAX), ...nearest])];
}

function refuse(typed, path, reason) {
  const found = suggestionsFor(path);
  const advice =
    found.length > 0
      ? `These have tests:\n  ${found.join('\n  ')}`
      : 'Name a file or a folder, such as packages/server/src/tree';
  throw new UsageError(`"${typed}" ${reason}. ${advice}`);
}

/** npm runs a script in the root, and passes the directory of its caller as INIT_CWD. */
function fromRoot(path) {
  const fromCaller = resolve(process.env.INIT_CWD ?? '.', path);
  const isCallers = !existsSync(path) && existsSync(fromCaller);
  return relative('.', isCallers ? fromCaller : path) || '.';
}

/**
 * The test sources at a path: a test, a source file that has one beside it, a folder, or `folder/*`
 * for a folder without its subfolders. It must have some.
 */
export function testFilesIn(typed) {
  const path = fromRoot(typed.replace(/\/\*$/, ''));
  if (!existsSync(path)) refuse(typed, path, 'does not exist');
  if (path.startsWith('..') || isAbsolute(path)) refuse(typed, path, 'is outside this checkout');
  if (statSync(path).isFile()) {
    const test = path.replace(/(?<!\.test)\.tsx?$/, '.test.ts');
    if (test.endsWith('.test.ts') && existsSync(test)) return [test];
    refuse(typed, path, 'is not a test source, and has none beside it');
  }
  const found = typed.endsWith('/*')
    ? readdirSync(path).map((name) => join(path, name))
    : entriesIn(path);
  const tests = found.filter((file) => file.endsWith('.test.ts')).toSorted();
  if (tests.length === 0) refuse(typed, path, 'has no file *.test.ts');
  return tests;
}
