/**
 * Reverts one recorded change of one znode, with a single write that the visitor's ACLs must allow.
 * It is refused unless the znode is still exactly as the change left it.
 */

import { type Acl, Perms, type Stat } from '@zabra/client';
import { hasCode } from '../../subtree/failure.ts';
import { type Access, hexOf } from '../access/access.ts';
import { parentOf } from '../api/paths.ts';
import { Refusal } from '../api/refusal.ts';
import type { HistoryRow } from '../api/shapes.ts';
import { changeZnode, refuseSystem } from '../znodes/editing.ts';

/** What an undo needs beyond the row. It has password hashes, so it never reaches the browser. */
export interface Reversal {
  /** A later transaction in the history has changed the znode. */
  readonly isSuperseded: boolean;
  readonly before: {
    readonly base64: string | null;
    readonly acl: readonly Acl[];
    /** A `create` brings it back whole: it is persistent, and has no sequence counter. */
    readonly isPlain: boolean;
  } | null;
  readonly after: { readonly mzxid: string; readonly aversion: number } | null;
}

export async function undoChange(
  access: Access,
  { path, kind, isEphemeral }: HistoryRow,
  { isSuperseded, before, after }: Reversal,
): Promise<void> {
  const refusal = (reason: string, as: Refusal['kind']) =>
    new Refusal(as, `Cannot undo the change of "${path}": ${reason}`);
  const conflict = refusal('the znode has changed since. Refresh the history', 'conflict');
  const onError = (error: unknown): never => {
    const isConflict = (['BADVERSION', 'NODEEXISTS', 'NOTEMPTY'] as const).some((code) =>
      hasCode(error, code),
    );
    throw isConflict ? conflict : error;
  };
  refuseSystem(path);
  if (isEphemeral) throw refusal('the znode is ephemeral, and belongs to its session', 'invalid');
  if (isSuperseded) throw conflict;
  const { client } = access;
  const data = typeof before?.base64 === 'string' ? Buffer.from(before.base64, 'base64') : null;
  // The member may not have applied the latest change yet.
  await client.sync();
  if (after === null) {
    if (before?.isPlain !== true) {
      throw refusal('its type or sequence counter would be lost. Use "Bring it back"', 'invalid');
    }
    await access.require(parentOf(path), Perms.CREATE, 'create a child of');
    await client.create(path, data, { acl: before.acl }).catch(onError);
    return;
  }
  if ((await access.look(path)) === 'missing') throw conflict;
  const { stat } = await access.require(path);
  if (!isAsLeft(stat, after)) throw conflict;
  const { version, aversion } = stat;
  const seen = { path, czxid: hexOf(stat.czxid), version };
  if (before === null) {
    await access.require(parentOf(path), Perms.DELETE, 'delete a child of');
    await client.delete(path, { version }).catch(onError);
  } else if (kind === 'changed') {
    await changeZnode(access, seen, Perms.WRITE, () => client.setData(path, data, { version }));
  } else if (kind === 'acl') {
    const write = () => client.setACL(path, before.acl, { version: aversion });
    await changeZnode(access, { ...seen, version: aversion }, Perms.ADMIN, write);
  } else throw refusal('it replaced another znode. Use "Restore the earlier state"', 'invalid');
}

/** A znode that was created again has another mzxid. */
function isAsLeft(stat: Stat, after: NonNullable<Reversal['after']>): boolean {
  return hexOf(stat.mzxid) === after.mzxid && stat.aversion === after.aversion;
}
