/**
 * Creates znodes and changes their data or ACL for the web console. A change is rejected if the
 * znode was modified after the user loaded it.
 */

import { type Acl, Perms, type Stat } from '@zabra/client';
import { aclOfWord } from '../../subtree/acl-text.ts';
import { hasCode } from '../../subtree/failure.ts';
import { type Access, hexOf } from '../access/access.ts';
import { isWithin, parentOf } from '../api/paths.ts';
import { Refusal } from '../api/refusal.ts';
import type { Draft } from '../api/shapes.ts';
import { bytesOf } from './values.ts';

export interface Seen {
  readonly path: string;
  readonly czxid: string;
  /** The expected version of the data or of the ACL, whichever is being changed. */
  readonly version: number;
}

export function refuseSystem(path: string): void {
  if (!isWithin(path, '/zookeeper')) return;
  throw new Refusal('forbidden', `Cannot change "${path}": the servers manage this znode`);
}

export async function createZnode(
  access: Access,
  path: string,
  draft: Draft,
  words: readonly string[],
): Promise<void> {
  refuseSystem(path);
  const acl = aclOf(words);
  await access.require(parentOf(path), Perms.CREATE, 'create a child of');
  await access.client.create(path, bytesOf(draft), { acl });
}

export async function writeValue(access: Access, seen: Seen, draft: Draft): Promise<void> {
  const { path, version } = seen;
  const data = bytesOf(draft);
  await changeZnode(access, seen, Perms.WRITE, () =>
    access.client.setData(path, data, { version }),
  );
}

export async function writeAcl(access: Access, seen: Seen, words: readonly string[]) {
  const { path, version } = seen;
  const acl = aclOf(words);
  await changeZnode(access, seen, Perms.ADMIN, () => access.client.setACL(path, acl, { version }));
}

/** Runs `write` if the visitor has the permission, and the znode is still as it was seen. */
export async function changeZnode(
  access: Access,
  { path, czxid, version }: Seen,
  permission: number,
  write: () => Promise<Stat>,
): Promise<void> {
  refuseSystem(path);
  const reason = 'it has changed since you opened it. Nothing was saved';
  const conflict = new Refusal('conflict', `Cannot change "${path}": ${reason}`);
  // The member may not have applied the latest change yet.
  await access.client.sync();
  const { stat } = await access.require(path, permission, 'change');
  const current = permission === Perms.ADMIN ? stat.aversion : stat.version;
  // A znode that was deleted and created again may have the same version.
  if (hexOf(stat.czxid) !== czxid || current !== version) throw conflict;
  const written = await write().catch((error: unknown) => {
    throw hasCode(error, 'BADVERSION') ? conflict : error;
  });
  // A write cannot be conditional on the czxid, so a recreated znode is detected only afterwards.
  if (written.czxid === stat.czxid) return;
  const race = 'another client had just recreated it, and your change overwrote theirs';
  throw new Refusal('failed', `Saved "${path}", but ${race}. The history has both versions`);
}

/** Servers show `x` in place of a password hash that the reader may not see. */
export function refuseMasked(word: string): void {
  if (!/^digest:.*:x:[^:]*$/s.test(word)) return;
  throw new Refusal('invalid', `Cannot use the ACL: "${word}" has "x" instead of a password hash`);
}

function aclOf(words: readonly string[]): Acl[] {
  const refuse = (reason: string): never => {
    throw new Refusal('invalid', `Cannot use the ACL: ${reason}`);
  };
  if (words.length === 0) refuse('it is empty, expected entries such as world:anyone:cdrwa');
  return words.map((word) => {
    refuseMasked(word);
    try {
      return aclOfWord(word);
    } catch (error) {
      return refuse((error as Error).message);
    }
  });
}
