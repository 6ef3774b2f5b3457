/**
 * Validates paths before the shell sends a request, and traverses subtrees. The validation rules
 * come from the protocol module; the messages match ZooKeeper's shell (operations.md 4.5).
 */

import { isZooKeeperError, type WatchEvent } from '@zabra/client';
import { validatePath } from '@zabra/protocol';
import type { ShellClient } from './command.ts';
import { ShellFailure } from './shell-failure.ts';

/** @throws ShellFailure */
export function checkPath(path: string): void {
  const fault = faultOf(path);
  if (fault !== null) throw new ShellFailure(fault);
}

/** Validates the path of a create. For a sequential znode, the last name may be empty. */
export function checkNewPath(path: string, isSequential: boolean): void {
  checkPath(isSequential ? `${path}1` : path);
}

export function childPath(parent: string, name: string): string {
  return parent === '/' ? `/${name}` : `${parent}/${name}`;
}

function faultOf(path: string): string | null {
  const reason = validatePath(path);
  if (reason === null) return null;
  if (path === '') return 'Path length must be > 0';
  if (!path.startsWith('/')) return 'Path must start with / character';
  if (path.endsWith('/')) return 'Path must not end with / character';
  return `Invalid path string "${path}" caused by ${wordsFor(path, reason)}`;
}

function wordsFor(path: string, reason: string): string {
  const [, what = '', place = ''] = /^(.*) at (\d+)$/.exec(reason) ?? [];
  // ZooKeeper reports the index of the offending character, which for `..` is the second dot.
  const at = path.startsWith('..', Number(place)) ? Number(place) + 1 : place;
  if (what === 'empty name') return `empty node name specified @${at}`;
  if (what === 'relative name') return `relative paths not allowed @${at}`;
  return what.endsWith('U+0000') ? `null character not allowed @${at}` : `invalid character @${at}`;
}

export type WatchCallback = ((event: WatchEvent) => void) | undefined;

/**
 * Yields paths in the order of `ls -R`: the znode, its children by name, then the descendants of
 * each child. Znodes may be deleted during the walk.
 */
export async function* walkSubtree(
  client: ShellClient,
  top: string,
  watch?: WatchCallback,
): AsyncGenerator<string> {
  const paths = await childPaths(client, top, watch);
  yield top;
  yield* paths;
  // Not recursive: a tree may be deeper than the call stack.
  const pending = paths.toReversed();
  for (let path = pending.pop(); path !== undefined; path = pending.pop()) {
    const below = await ifThere(childPaths(client, path, watch), []);
    yield* below;
    for (const child of below.toReversed()) pending.push(child);
  }
}

/** Collects all paths first, so that the caller's changes cannot affect the walk. */
export async function subtreePaths(client: ShellClient, top: string): Promise<string[]> {
  const paths: string[] = [];
  for await (const path of walkSubtree(client, top)) paths.push(path);
  return paths;
}

async function childPaths(
  client: ShellClient,
  path: string,
  watch: WatchCallback,
): Promise<readonly string[]> {
  const { children } = await client.getChildren(path, { watch });
  return children.toSorted().map((name) => childPath(path, name));
}

/** Returns the result of `found`, or `otherwise` if the znode does not exist. */
export async function ifThere<T>(found: Promise<T>, otherwise: T): Promise<T> {
  try {
    return await found;
  } catch (error) {
    if (isZooKeeperError(error) && error.code === 'NONODE') return otherwise;
    throw error;
  }
}
