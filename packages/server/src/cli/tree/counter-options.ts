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
      "Maximum number of temporary children to create in order to advance a target znode's " +
        'sequence counter. If a counter needs more, the command skips it, ' +
        'copies everything else and exits with 1',
      parseCount,
      COUNTER_LIMIT_DEFAULT,
    );
}
