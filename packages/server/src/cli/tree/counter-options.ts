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
      'Do not copy the counters that number sequential znodes. The target may then reuse ' +
        'sequence numbers',
    )
    .option(
      '--counter-limit <count>',
      "Maximum increase of a znode's sequence counter. To match the source, the command " +
        "increments the target's counter one at a time, which is slow. If a counter needs a " +
        'larger increase, the command skips it, copies everything else and exits with 1',
      parseCount,
      COUNTER_LIMIT_DEFAULT,
    );
}
