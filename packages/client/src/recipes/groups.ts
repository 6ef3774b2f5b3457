/**
 * Implements group membership. Each member has a name and data, and is stored as an ephemeral child
 * of the group's znode.
 */

import type { ZooKeeperClient } from '../client/client.ts';
import type { CallOptions, Data } from '../client/client-options.ts';
import { misuse } from '../client/errors.ts';
import { watchCache } from './cache.ts';
import type { Znodes } from './lock.ts';
import { type Membership, membershipAt } from './membership.ts';
import { kazooName } from './names.ts';
import { checkChoice, checkOptions } from './options.ts';
import { type AclOptions, childPath, nameOf } from './paths.ts';
import { textOf } from './values.ts';

/** Options of `members`. */
export interface GroupOptions extends CallOptions {
  /**
   * `kazoo-party` selects the znode layout of kazoo's Party, whose members have no data. `curator`
   * and `kazoo` both select the default layout, with one child znode named after each member.
   */
  readonly znodes?: Znodes | 'kazoo-party' | undefined;
}

/** Options of `join`. */
export interface JoinOptions extends GroupOptions, AclOptions {}

/** Maps the name of each group member to its data. */
export type Members = ReadonlyMap<string, Uint8Array>;

const PARTY = '__party__';
const NOTHING = new Uint8Array(0);

/**
 * Adds this client to the group at `path` until the returned Membership is released. If the client
 * has the `renew` option, it rejoins automatically after its session expires. Joining again with
 * the same client and name replaces the earlier membership.
 * @throws NODEEXISTS if another session has already joined under this name
 */
export async function join(
  zk: ZooKeeperClient,
  path: string,
  name: string,
  data: Data = null,
  options: JoinOptions = {},
): Promise<Membership> {
  const given = checkOptions('join', options);
  if ((name ?? '') === '') throw misuse('join', 'the member has no name');
  if (!isParty('join', options)) {
    if (String(name).includes('/')) throw misuse('join', `the name "${name}" contains a slash`);
    // Curator's GroupMember throws if any member has null for data.
    const spec = { ...given, path: childPath(path, name), data: data ?? NOTHING };
    return await membershipAt(zk, { ...spec, naming: 'shared' });
  }
  if (data !== null) throw misuse('join', "a member of kazoo's Party has no data, pass null");
  const own = childPath(path, kazooName(PARTY));
  return await membershipAt(zk, { ...given, path: own, naming: 'shared', data: name });
}

/**
 * Yields the members of the group at `path`, immediately and after each change. Each result maps
 * member names to their data, and is sorted by name.
 * @example for await (const workers of members(zk, '/workers')) balance([...workers.keys()]);
 */
export async function* members(
  zk: ZooKeeperClient,
  path: string,
  options: GroupOptions = {},
): AsyncGenerator<Members, void, void> {
  const party = isParty('members', options);
  const isMember = (child: string): boolean => child !== path && (!party || child.endsWith(PARTY));
  let isFirst = true;
  for await (const { data, changes } of watchCache(zk, path, 'children', options)) {
    if (!isFirst && !changes.some((change) => isMember(change.path))) continue;
    isFirst = false;
    const all = [...data]
      .filter(([child]) => isMember(child))
      .map(([child, bytes]): [string, Uint8Array] =>
        party ? [textOf(bytes), NOTHING] : [nameOf(child), bytes],
      );
    yield new Map(all.toSorted(([a], [b]) => (a < b ? -1 : 1)));
  }
}

function isParty(recipe: string, { znodes }: GroupOptions): boolean {
  const naming = checkChoice(recipe, 'znodes', znodes, ['curator', 'kazoo', 'kazoo-party']);
  return naming === 'kazoo-party';
}
