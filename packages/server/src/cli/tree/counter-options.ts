/** Defines the options for sequence counters, which all commands that copy a tree share. */

import type { Command } from 'commander';
import { parseCount } from '../terminal/quantities.ts';
import { COUNTER_LIMIT_DEFAULT } from './writing.ts';

export function withCounters(command: Command): Command {
  return command
    .option('--no-counters', 'Do not copy the counters that number sequential znodes')
    .option(
      '--counter-limit <count>',
      'Do not copy a sequence counter that the target lags by more than this',
      parseCount,
      COUNTER_LIMIT_DEFAULT,
    );
}
