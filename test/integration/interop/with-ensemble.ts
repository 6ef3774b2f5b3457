/**
 * Provides an ensemble for the scenarios of third-party clients. It runs Zabra, unless
 * `ZABRA_INTEROP_KIND` selects another server to validate the scenarios.
 */

import { TestEnsemble } from '../process/ensemble.ts';
import type { ServerKind, ServerProcess } from '../process/server-process.ts';

export { CACHE } from '../process/server-process.ts';
export const KIND = (process.env['ZABRA_INTEROP_KIND'] ?? 'zabra') as ServerKind;

export async function withEnsemble(
  size: number,
  use: (ensemble: TestEnsemble) => Promise<void>,
): Promise<void> {
  const kinds = Array.from({ length: size }, () => KIND);
  await TestEnsemble.run({ kinds }, async (ensemble) => {
    await ensemble.start();
    await use(ensemble);
  });
}

/** Returns a handler for the `ask` lines of client scripts. */
export function leaderKiller(ensemble: TestEnsemble): (name: string) => Promise<void> {
  let killed: ServerProcess | null = null;
  return async (name) => {
    if (name === 'kill-leader') {
      killed = await ensemble.leader();
      await killed.end('SIGKILL');
    } else if (name === 'restart') {
      killed?.start();
      await killed?.waitUntilServing();
    } else {
      throw new Error(`A client script asks for "${name}", which nobody knows`);
    }
  };
}
