/**
 * Measures the cost of each feature at two sizes, beside Apache ZooKeeper 3.9.5 or its tool, and
 * prints the rows with the worst ratio first.
 *
 *   npm run bench -- breadth [GROUP...]     requests, trees, commands, client (default: all)
 *     --only PATTERN       the rows whose name matches this regular expression; N is the size
 *     --rounds N (3)       each figure is the median of these
 *     --seconds S (0.5)    the length of a round that repeats requests
 *     --warm-up S (8)      seconds of unmeasured requests on each newly started server
 *     --out FILE           also writes the table, as Markdown
 */

import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { numberOf } from '../figures.ts';
import { sweepClientLibrary } from './client-library.ts';
import { sweepCommands } from './commands.ts';
import { sweepLargeTrees } from './large-trees.ts';
import { sweepRequests } from './requests.ts';
import { Sweep } from './sweep.ts';

const GROUPS = new Map([
  ['requests', sweepRequests],
  ['trees', sweepLargeTrees],
  ['commands', sweepCommands],
  ['client', sweepClientLibrary],
]);

const { values, positionals } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '0.5' },
    'warm-up': { type: 'string', default: '8' },
    out: { type: 'string' },
  },
  allowPositionals: true,
});
const sweep = new Sweep({
  only: new RegExp(values.only),
  roundCount: numberOf('--rounds', values.rounds, 1),
  roundMs: 1000 * numberOf('--seconds', values.seconds, 0.1),
  warmUpMs: 1000 * numberOf('--warm-up', values['warm-up'], 0),
});
const names = [...GROUPS.keys()];
const groups = (positionals.length > 0 ? positionals : names).map((name) => {
  const group = GROUPS.get(name);
  if (group !== undefined) return group;
  throw new Error(`Cannot measure: the group is "${name}", expected one of ${names.join(', ')}`);
});

for (const group of groups) await group(sweep);
process.stdout.write(sweep.table());
if (values.out !== undefined) writeFileSync(values.out, sweep.table());
