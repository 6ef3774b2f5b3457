/**
 * ConfigError: why a server cannot start, as one sentence for the operator and the exit code that
 * ZooKeeper's supervisors know (storage-and-config.md 15). Thrown at start only, never by a running
 * server.
 */

import type { LogEvent } from '../peer/api/ready.ts';

export const EXIT_UNEXPECTED = 1;
export const EXIT_INVALID_CONFIG = 2;
export const EXIT_DATA_DIRECTORY = 3;
export const EXIT_HEALTH_PORT = 4;
export { EXIT_WRITE } from '../log/storage-types.ts';

export class ConfigError extends Error {
  override readonly name = 'ConfigError';
  readonly exitCode: number;
  /** What was noticed before, and may be the cause. */
  readonly notes: readonly LogEvent[];

  constructor(
    message: string,
    exitCode: number = EXIT_INVALID_CONFIG,
    notes: readonly LogEvent[] = [],
  ) {
    super(message);
    this.exitCode = exitCode;
    this.notes = notes;
  }
}

/** An error for scripts that know no code but 1. */
export function refusal(message: string): ConfigError {
  return new ConfigError(message, EXIT_UNEXPECTED);
}
