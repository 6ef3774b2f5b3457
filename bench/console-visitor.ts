/**
 * A process that makes the requests of the Ensemble, Tree and Clients views together, for two
 * seconds after each message.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { Visitor } from '../test/integration/console/console-process.ts';

const visitor = new Visitor(new URL(process.argv[2] ?? ''), '');

async function refreshViews(slice: number): Promise<void> {
  await visitor.call('ensemble', {});
  await visitor.call('head', { path: '/load' });
  await sleep(1000);
  await visitor.call('head', { path: '/load' });
  if (slice % 3 !== 0) await visitor.call('children', { path: '/load', filter: '', offset: 0 });
  // The Clients view is refreshed every five seconds.
  if (slice !== 0 && slice !== 3) return;
  await Promise.all([
    visitor.call('activity', { order: 'requests' }),
    visitor.call('locks', {}),
    visitor.call('sessions', { filter: '' }),
  ]);
}

process.on(
  'message',
  (slice: number) => void refreshViews(slice).then(() => process.send?.(slice)),
);
