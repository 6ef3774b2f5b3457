/**
 * Defines `--no-counters` and `--counter-limit` for the commands that copy a subtree. Each znode
 * has a counter that numbers its sequential children. By default these counters are copied too, so
 * that the target does not reuse sequence numbers.
 */

import type { Command } from 'commander';
import { parseCount } from '../terminal/quantities.ts';
import { COUNTER_LIMIT_DEFAULT } from './writing.ts';

export function withCounters(command: Command): Command {
  return command
    .option(
      '--no-counters',
      'Do not copy sequence counters. New sequential znodes at the target may then reuse old ' +
        'numbers',
    )
    .option(
      '--counter-limit <count>',
      "The command copies a znode's sequence counter by creating and deleting children at the " +
        'target. If that takes more than <count> children, it skips the counter, copies ' +
        'everything else and exits with 1',
      parseCount,
      COUNTER_LIMIT_DEFAULT,
    );
}
