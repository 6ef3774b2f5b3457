/**
 * Defines `--no-counters` and `--counter-limit` for the commands that copy a subtree. These options
 * control the copying of the counters from which sequential znodes get their numbers.
 */

import type { Command } from 'commander';
import { parseCount } from '../terminal/quantities.ts';
import { COUNTER_LIMIT_DEFAULT } from './writing.ts';

export function withCounters(command: Command): Command {
  return command
    .option('--no-counters', 'Do not copy the counters that number sequential znodes')
    .option(
      '--counter-limit <count>',
      "Maximum amount by which to advance a target znode's sequence counter to match the source. " +
        'If more is needed, the counter is left unchanged and an error is reported',
      parseCount,
      COUNTER_LIMIT_DEFAULT,
    );
}
