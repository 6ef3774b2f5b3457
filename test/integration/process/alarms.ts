/** The log lines with which a Zabra server reports damage or divergence. */

import assert from 'node:assert/strict';

const ALARM =
  /^.*(?:data is damaged|data of .* differs|:Scrub@|Repaired the history|may be missing).*$/gm;

/** A scrub that reads all files several times during a short test. */
export const EAGER_SCRUB: readonly string[] = ['zabra.scrubIntervalMs=500'];

export function assertNoAlarm(servers: readonly { log(): string }[]): void {
  assert.deepEqual(
    servers.flatMap((server) => server.log().match(ALARM) ?? []),
    [],
  );
}
