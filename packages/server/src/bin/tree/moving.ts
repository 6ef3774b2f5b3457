/**
 * `zabra tree mv`: copies, reads the copy back, and deletes each source znode at the version that
 * equals its copy. A marker below the source shows that deleting has begun: from then on the source
 * is incomplete, so a repeated `--mirror` must not delete what it lacks.
 */

import type { Progress } from '../progress.ts';
import { hasCode } from './failure.ts';
import { differences, lasting, withoutChild, withoutSystemZnode } from './comparison.ts';
import { TreeWriter } from './tree-writer.ts';
import { Ancestors, everyChild, walk } from './walk.ts';
import { ChangedError, copyOnce, MOVING_NAME, refuseNested, withAttempts } from './writing.ts';
import type { CopyFlags, Say, Target } from './writing.ts';
import { pathAt, type Subtree } from './znode.ts';

interface Copied {
  readonly path: string;
  readonly version: number;
}

export async function move(
  from: Target,
  to: Target,
  flags: CopyFlags,
  progress: Progress,
  say: Say,
): Promise<void> {
  const { client } = from.tree;
  const marker = pathAt(from.root, `/${MOVING_NAME}`);
  const source = withoutChild(withoutSystemZnode(from), MOVING_NAME, true);
  await refuseEphemerals(source, progress);
  await refuseNested(from, to, flags);
  let isDeleting = false;
  await withAttempts([from, to], async () => {
    await client.sync();
    // The reply to the last delete was lost.
    if (isDeleting && (await client.exists(from.root)) === null) return;
    const isResumed = (await client.exists(marker)) !== null;
    if (isResumed) say('Resuming an interrupted move; nothing is deleted at the target\n');
    await copyOnce(
      source,
      to,
      { ...flags, mirror: !isResumed && flags.mirror === true },
      progress,
      say,
    );
    if (flags.dryRun === true) return;
    const isMarked = isResumed || (await mark(from, marker, flags));
    isDeleting = true;
    const { version } = await deleteCopied(from, source, to, flags, progress);
    const root = from.root === '/' ? [] : [{ op: 'delete', path: from.root, version } as const];
    const last = [...(isMarked ? [{ op: 'delete', path: marker } as const] : []), ...root];
    if (last.length > 0) await client.multi(last);
  });
}

async function refuseEphemerals(source: Subtree, { signal }: Progress): Promise<void> {
  for await (const { path, found } of walk([source], everyChild, signal)) {
    if (found[0]?.kind !== 'ephemeral') continue;
    const at = pathAt(source.root, path);
    throw new Error(`Cannot move "${source.root}": "${at}" is ephemeral, and belongs to a session`);
  }
}

/** False if the ACL does not allow it and the move is safe without. */
async function mark({ tree }: Target, marker: string, { mirror }: CopyFlags): Promise<boolean> {
  try {
    await tree.client.create(marker, 'zabra tree mv was interrupted here; run it again');
    return true;
  } catch (error) {
    if (mirror !== true && hasCode(error, 'NOAUTH')) return false;
    throw error;
  }
}

/** Everything below the root, which is returned. */
async function deleteCopied(
  from: Target,
  source: Subtree,
  to: Target,
  { counters = true }: CopyFlags,
  progress: Progress,
): Promise<Copied> {
  const writer = new TreeWriter(from.tree.client);
  const above = new Ancestors<Copied>();
  const leave = async (path: string | null): Promise<Copied | null> => {
    for (const { path: left, version } of above.left(path)) {
      if (left === '') return { path: left, version };
      await writer.write({ op: 'delete', path: pathAt(from.root, left), version });
    }
    return null;
  };
  const children: typeof everyChild = ({ found }) => found[0]?.children ?? [];
  try {
    for await (const { path, found } of walk([source, to], children, progress.signal)) {
      await leave(path);
      const [one = null, other] = [found[0], lasting(found[1])];
      if (one === null && path !== '') continue;
      const isCopied =
        one !== null &&
        one.kind !== 'ephemeral' &&
        other !== null &&
        differences(counters ? one : { ...one, counter: 0 }, other).length === 0;
      if (!isCopied) throw new ChangedError(pathAt(from.root, path));
      above.enter({ path, version: one.version });
      progress.onZnode(0);
    }
    const root = (await leave(null)) as Copied;
    await writer.end();
    return root;
  } finally {
    await writer.settle();
  }
}
