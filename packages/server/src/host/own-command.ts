/**
 * Spells the commands that messages suggest, so that they exist in this installation. A source tree
 * and an image have ZooKeeper's scripts in bin/, whereas the npm package has only `zabra`.
 */

import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { orElse } from '../config/attempt.ts';
import { EXECUTABLE } from './executable.ts';

const PACKAGE = path.resolve(EXECUTABLE, '../../..');
const HAS_SCRIPTS = PACKAGE.endsWith(path.join('packages', 'server'));

/** The script of bin/ with its first arguments, or else the equivalent `zabra` subcommand. */
export function ownCommand(script: string, subcommand: string): string {
  const [name = '', ...words] = script.split(' ');
  const file = path.resolve(PACKAGE, '../../bin', name);
  if (HAS_SCRIPTS && fs.existsSync(file)) return [spelled(file), ...words].join(' ');
  return `${isOnPath() ? 'zabra' : spelled(EXECUTABLE)} ${subcommand}`;
}

/** npx extends the PATH only for the command that it runs. */
function isOnPath(): boolean {
  return (process.env['PATH'] ?? '')
    .split(path.delimiter)
    .filter((directory) => !directory.includes('node_modules'))
    .some((one) => orElse('', () => fs.realpathSync(path.join(one, 'zabra'))) === EXECUTABLE);
}

function spelled(file: string): string {
  const relative = path.relative('', file);
  const text = relative.startsWith('..') || !relative.includes(path.sep) ? file : relative;
  return /^[\w./@+-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}
