/**
 * `zabra places`: reads a zoo.cfg and prints shell variable assignments for `bin/zkServer.sh`. The
 * variables hold the paths of the data, the logs and the PID file, and the PID if a server is
 * running. The command does not validate the rest of the configuration.
 */

import path from 'node:path';
import process from 'node:process';
import { readConfiguration } from '../config/configuration.ts';
import { PID_FILE, serverOfPidFile } from '../host/server-processes.ts';
import { EXIT_INVALID, endWith } from './terminal/exit.ts';

export function runPlaces(file: string): Promise<void> {
  return endWith(EXIT_INVALID, () => {
    const quoted = (text: string) => `'${text.replaceAll("'", `'\\''`)}'`;
    for (const [name, text] of Object.entries(placesOf(file))) {
      process.stdout.write(`${name}=${quoted(text)}\n`);
    }
  });
}

function placesOf(file: string): Readonly<Record<string, string>> {
  const { values } = readConfiguration([file], process.env);
  const dataDir = values.get('dataDir');
  if (dataDir === '') throw new Error(`Cannot use "${file}": dataDir is not set`);
  const pidFile = process.env['ZOOPIDFILE'] || path.join(path.resolve(dataDir), PID_FILE);
  return {
    data_dir: path.resolve(dataDir),
    log_dir: path.resolve(values.get('dataLogDir') || dataDir),
    pid_file: pidFile,
    pid: String(serverOfPidFile(pidFile, dataDir) ?? ''),
  };
}
