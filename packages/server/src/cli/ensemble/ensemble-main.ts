/**
 * `zabra ensemble` (`npm start`): runs an ensemble on this machine, with three servers by default,
 * and keeps its data between runs. Ctrl-C stops the servers gracefully, and a second Ctrl-C kills
 * them.
 */

import { makeDirectory } from '../../config/make-directory.ts';
import { lockData } from '../../host/data-lock.ts';
import { EXIT_FAILED, EXIT_INVALID, printToStderr } from '../terminal/exit.ts';
import { LocalEnsemble } from './local-ensemble.ts';
import {
  BASE_PORT_MAX,
  findTakenPort,
  makePlan,
  type Plan,
  prepare,
  SERVER_COUNT_MAX,
} from './plan.ts';

export interface EnsembleOptions {
  readonly basePort: string;
  readonly data: string;
  readonly servers: string;
  readonly console: boolean;
}

export async function runEnsemble(options: EnsembleOptions): Promise<void> {
  const basePort = numberOf('--base-port', options.basePort, BASE_PORT_MAX);
  const serverCount = numberOf('--servers', options.servers, SERVER_COUNT_MAX);
  const plan = makePlan(options.data, basePort, serverCount, options.console);
  const taken = await findTakenPort(plan);
  if (taken !== null) fail(taken, EXIT_FAILED);
  inData(plan, () => makeDirectory(plan.dataDirectory));
  const place = { log: plan.dataDirectory, snap: plan.dataDirectory };
  // The lock is held until the process exits or is killed.
  await lockData(place, { log: printToStderr, onLost: printToStderr }).catch(
    ({ message }: Error) => {
      fail(`${message}; choose another --data`);
    },
  );
  // This needs the lock, or it could overwrite the configuration of a running ensemble.
  const refusal = inData(plan, () => prepare(plan));
  if (refusal !== null) fail(refusal);
  run(plan);
}

function inData<Result>({ dataDirectory }: Plan, action: () => Result): Result {
  try {
    return action();
  } catch (error) {
    const { message } = error as Error;
    return fail(
      `Cannot use the data directory "${dataDirectory}": ${message}; choose another --data`,
    );
  }
}

function run(plan: Plan): void {
  let stopCount = 0;
  const stop = (code: number): void => {
    stopCount += 1;
    if (stopCount === 1) process.stdout.write('stopping all servers\n');
    void ensemble.stop(stopCount > 1).then(() => process.exit(code));
  };
  const ensemble = new LocalEnsemble(plan, (reason) => {
    printToStderr(reason);
    stop(EXIT_FAILED);
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => stop(0));
  ensemble.start();
}

function numberOf(option: string, text: string, max: number): number {
  const value = /^[0-9]{1,5}$/.test(text) ? Number(text) : 0;
  return value >= 1 && value <= max ? value : fail(`${option} requires a number from 1 to ${max}`);
}

function fail(message: string, code: number = EXIT_INVALID): never {
  printToStderr(message);
  process.exit(code);
}
