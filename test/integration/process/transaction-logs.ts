/** The transaction logs of a server under test, as they are on its disk now. */

import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ServerProcess } from './server-process.ts';

export function transactionLogs({ configFile }: ServerProcess): Buffer[] {
  const directory = join(dirname(configFile), 'data/version-2');
  const names = readdirSync(directory).filter((name) => name.startsWith('log.'));
  return names.map((name) => readFileSync(join(directory, name)));
}

/** Whether `path` occurs in any of the server's transaction logs. */
export function isLogged(server: ServerProcess, path: string): boolean {
  return transactionLogs(server).some((bytes) => bytes.includes(path));
}
