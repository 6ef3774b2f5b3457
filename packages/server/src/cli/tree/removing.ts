/** Implements `zabra tree rm`: counts a subtree, asks for confirmation, and deletes it. */

import process from 'node:process';
import v8 from 'node:v8';
import { counted, sizeText } from '../../host/amount-text.ts';
import { countSubtree, removeSubtree } from '../../subtree/tree-removal.ts';
import { Progress } from '../terminal/progress.ts';
import { ask } from '../terminal/question.ts';
import type { Print, Target } from './writing.ts';

export interface RemoveFlags {
  readonly dryRun?: boolean;
  /** In seconds. */
  readonly older?: number;
  readonly yes?: boolean;
}

export async function remove(
  { tree, root }: Target,
  flags: RemoveFlags,
  print: Print,
): Promise<void> {
  // By default, V8 lets the garbage of the requests grow to several times the live data.
  v8.setFlagsFromString('--semi-space-growth-factor=1');
  v8.setFlagsFromString('--heap-growing-percent=20');
  const { client } = tree;
  const counting = new Progress('Counted');
  const untilMs = flags.older === undefined ? null : Date.now() - flags.older * 1000;
  const found = await countSubtree(client, root, counting, untilMs);
  const { znodeCount, ephemeralCount, dataBytes } = found;
  const amount = `${counted(znodeCount, 'znode')} with ${sizeText(dataBytes)} of data`;
  print(`${flags.dryRun ? 'Would delete' : 'Found'} ${amount} in "${root}" on ${client.server}\n`);
  if (ephemeralCount > 0) {
    const risk = 'Running clients may use them as locks or registrations';
    print(`This includes ${counted(ephemeralCount, 'ephemeral')}. ${risk}\n`);
  }
  if (flags.dryRun === true || znodeCount === 0) return;
  if (flags.yes !== true) await confirm(counting.signal);
  counting.signal.throwIfAborted();
  const deleting = new Progress('Deleted');
  const { deletedCount, isComplete } = await removeSubtree(client, found, deleting);
  print(`${counted(deletedCount, 'znode')} deleted, in ${deleting.seconds} s\n`);
  if (isComplete && untilMs !== null && deletedCount < znodeCount) {
    const rest = counted(znodeCount - deletedCount, 'znode');
    print(`The other ${rest} were kept or already gone, because clients have changed them since\n`);
  }
  if (isComplete) return;
  const reason = 'clients have created znodes there since the count, and these are kept';
  const remedy = 'Stop those clients, and run the command again';
  throw new Error(`Cannot delete all of "${root}": ${reason}. ${remedy}`);
}

async function confirm(signal: AbortSignal): Promise<void> {
  if (!process.stdin.isTTY) {
    throw new Error('Nothing was deleted: there is no terminal to confirm on. Add --yes to delete');
  }
  if ((await ask('Type "yes" to delete them: ', signal)) === 'yes') return;
  throw new Error('Nothing was deleted: the answer was not "yes"');
}
