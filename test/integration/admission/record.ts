/**
 * Runs a suite and rewrites its recording:
 *
 *   record.js SUITE [--server KIND]... [--settings REGEXP]
 *
 * Prints each row on which the servers disagree.
 */

import { parseArgs } from 'node:util';
import { belongsTo, readRecording, writeRecording } from './recording.ts';
import { outcomesOf, SERVERS } from './suite.ts';
import { SUITES } from './suites.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { server: { type: 'string', multiple: true }, settings: { type: 'string' } },
});
const suite = SUITES.find(({ name }) => name === positionals[0]);
if (suite === undefined) {
  throw new Error(`Expected one of the suites ${SUITES.map(({ name }) => name).join(', ')}`);
}
const servers = SERVERS.filter((server) => values.server?.includes(server) ?? true);
const selected = new RegExp(values.settings ?? '');

const recording = readRecording(suite);
for (const key of recording.keys()) {
  if (!suite.scenarios.some((scenario) => belongsTo(key, scenario))) recording.delete(key);
}
for (const scenario of suite.scenarios.filter(({ settings }) => selected.test(settings))) {
  for (const server of servers) {
    console.log(`${server}: ${scenario.settings}`);
    const outcomes = await outcomesOf(scenario, server);
    for (const key of recording.keys()) {
      if (belongsTo(key, scenario) && !outcomes.has(key)) recording.delete(key);
    }
    for (const [key, outcome] of outcomes) {
      recording.set(key, { ...recording.get(key), [server]: outcome });
    }
    writeRecording(suite, recording);
  }
}
for (const [key, row] of recording) {
  const outcomes = SERVERS.map((server) => row[server] ?? '?');
  if (selected.test(key.split(' | ')[1] ?? '') && new Set(outcomes).size > 1) {
    console.log(`${key}: ${outcomes.join(' / ')}`);
  }
}
