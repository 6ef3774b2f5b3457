/** The options for sequence counters, of every command that copies a tree. */

import type { Command } from 'commander';
import { parseCount } from '../terminal/quantities.ts';
import { COUNTER_LIMIT_DEFAULT } from './writing.ts';

export function withCounters(command: Command): Command {
  return command
    .option('--no-counters', 'do not raise sequence counters to those of the source')
    .option(
      '--counter-limit <count>',
      'raise each by at most that',
      parseCount,
      COUNTER_LIMIT_DEFAULT,
    );
}
