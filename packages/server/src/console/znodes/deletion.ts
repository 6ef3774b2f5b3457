/**
 * Deletes a subtree for the web console, in two steps. The first step counts the znodes and checks
 * all permissions, so that the user can confirm the deletion. The second step repeats this scan,
 * and deletes the subtree only if it still consists of the same znodes.
 */

import { createHash } from 'node:crypto';
import { Perms } from '@zabra/client';
import { counted } from '../../host/amount-text.ts';
import { TreeWriter } from '../../subtree/tree-writer.ts';
import type { Access } from '../access/access.ts';
import type { Job } from '../api/job.ts';
import { parentOf } from '../api/paths.ts';
import { forbidden, Refusal, refusalOf } from '../api/refusal.ts';
import type { DeletionPlan } from '../api/shapes.ts';
import { refuseSystem } from './editing.ts';
import { visitSubtree } from './readable-znodes.ts';

const DELETED_COUNT_MAX = 100_000;
const EXAMPLES_MAX = 8;

export async function planDeletion(access: Access, root: string, job: Job): Promise<DeletionPlan> {
  const { paths, ephemeralCount, fingerprint } = await survey(access, root, job);
  const examples = paths.slice(0, EXAMPLES_MAX);
  return { count: paths.length, ephemeralCount, examples, fingerprint };
}

export async function deleteSubtree(
  access: Access,
  root: string,
  confirmed: string,
  job: Job,
): Promise<void> {
  const { paths, fingerprint } = await survey(access, root, job);
  if (fingerprint !== confirmed) {
    const reason = 'its znodes have changed since they were counted. Nothing was deleted';
    throw new Refusal('conflict', `Cannot delete "${root}": ${reason}`);
  }
  const writing = job.uninterruptible();
  const writer = new TreeWriter(access.client);
  try {
    for (const [index, path] of paths.toReversed().entries()) {
      writing.onWork(() => `Deleted ${counted(index, 'znode')} of ${paths.length}`);
      await writer.write({ op: 'delete', path });
    }
    await writer.end();
  } catch (error) {
    await writer.settle();
    const { message } = refusalOf(error);
    throw new Refusal('failed', `${message}. A part of "${root}" may have been deleted`);
  }
}

async function survey(access: Access, root: string, job: Job) {
  if (root === '/') throw new Refusal('invalid', 'Cannot delete "/": it is the root');
  refuseSystem(root);
  await access.client.sync();
  await access.require(root);
  await access.require(parentOf(root), Perms.DELETE, 'delete a child of');
  const paths: string[] = [];
  const hash = createHash('sha256');
  let ephemeralCount = 0;
  const fail = (reason: Error): never => {
    throw reason;
  };
  for await (const batch of visitSubtree(access, root, fail)) {
    for (const { path, found } of batch) {
      job.onZnode();
      if (found === 'forbidden') throw forbidden('read', path);
      const { numChildren, ephemeralOwner, czxid } = found.stat;
      if (numChildren > 0 && !access.permits(found.acl, Perms.DELETE)) {
        throw forbidden('delete a child of', path);
      }
      if (paths.push(path) + numChildren > DELETED_COUNT_MAX) {
        const reason = `it has more than ${counted(DELETED_COUNT_MAX, 'znode')}`;
        throw new Refusal('limit', `Cannot delete "${root}": ${reason}. Use "zabra tree rm"`);
      }
      if (ephemeralOwner !== 0n) ephemeralCount++;
      hash.update(`${path}\0${czxid}\0`);
    }
  }
  return { paths, ephemeralCount, fingerprint: hash.digest('hex') };
}
