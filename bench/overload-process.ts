/**
 * One load of the overload benchmark in a process of its own, so that no other load delays it.
 * Arguments: its name and the client ports. It reports when it is ready, runs from each `start`
 * message to the next `stop`, and answers with the outcome or an error.
 */

import { openLoad } from './overload-loads.ts';

const [name = '', ...ports] = process.argv.slice(2);
const load = await openLoad(name, ports.map(Number));
let isOver = true;

process.on('disconnect', () => process.exit());
process.on('message', (message) => {
  isOver = message === 'stop';
  if (isOver) return;
  load
    .run(() => isOver)
    .then(
      (outcome) => process.send?.(outcome),
      (error: Error) => process.send?.({ error: error.message }),
    );
});
process.send?.({ count: 0 });
