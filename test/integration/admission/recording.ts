/**
 * The recorded outcomes of a suite: one JSON file in `test/golden/admission`, with a line for each
 * row and a column for each server.
 */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../process/server-process.ts';
import { type Outcome, type Scenario, SERVERS, type Server, type Suite } from './suite.ts';

export type Recording = Map<string, Partial<Record<Server, Outcome>>>;

function fileOf(suite: Suite): string {
  return join(ROOT, 'test/golden/admission', `${suite.name}.json`);
}

export function readRecording(suite: Suite): Recording {
  if (!existsSync(fileOf(suite))) return new Map();
  return new Map(Object.entries(JSON.parse(readFileSync(fileOf(suite), 'utf8'))));
}

export function writeRecording(suite: Suite, recording: Recording): void {
  const lines = [...recording.keys()].toSorted().map((key) => {
    return `  ${JSON.stringify(key)}: ${JSON.stringify(recording.get(key), [...SERVERS])}`;
  });
  writeFileSync(fileOf(suite), `{\n${lines.join(',\n')}\n}\n`);
}

export function belongsTo(key: string, scenario: Scenario): boolean {
  return key.split(' | ')[1] === scenario.settings;
}

/** One server's column, limited to the rows of one scenario. */
export function recordedOutcomes(
  recording: Recording,
  scenario: Scenario,
  server: Server,
): Map<string, Outcome | undefined> {
  const rows = [...recording].filter(([key]) => belongsTo(key, scenario));
  return new Map(rows.map(([key, row]) => [key, row[server]]));
}
