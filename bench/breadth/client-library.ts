/** Measures the CPU time of our client library beside the Java client's, on one Zabra server. */

import { withClients } from '../clients/programs.ts';
import type { Sweep } from './sweep.ts';

const ROWS = [
  { name: 'client library: reads, N in flight', operation: 'get' },
  { name: 'client library: writes, N in flight', operation: 'set' },
] as const;

/** Each round starts new programs, whose collectors must get their share of it. */
const SECONDS_MIN = 2;

export async function sweepClientLibrary(sweep: Sweep): Promise<void> {
  const rows = sweep.select(ROWS);
  if (rows.length === 0) return;
  const seconds = Math.max(sweep.options.roundMs / 1000, SECONDS_MIN);
  await withClients(async (run) => {
    for (const { name, operation } of rows) {
      const size = 50;
      const clients = ['@zabra/client', "Java's"] as const;
      await sweep.compare({ name, size, unit: 'CPU µs' }, clients, async (client) => {
        return run(client, { operation, outstanding: size }, seconds).processorUs;
      });
    }
  });
}
