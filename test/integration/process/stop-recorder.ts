/**
 * StopRecorder: records which server functions are called, and by whom. Start a server with `node
 * --import` of this file. Between two SIGUSR2 signals it writes one line per call:
 *
 *   file and function of the caller, file and function of the callee
 *
 * The output file is ZABRA_STOPS with the process ID appended. While the recording runs, it has the
 * suffix `.tmp`.
 */

import { renameSync, writeFileSync } from 'node:fs';
import { register } from 'node:module';
import process from 'node:process';

const DIST = '/packages/server/dist/';

let entries: string[] | null = null;

function entered(file: string): void {
  if (entries === null) return;
  const { prepareStackTrace } = Error;
  Error.prepareStackTrace = (_error, sites) => sites;
  const trace: { stack?: NodeJS.CallSite[] } = {};
  Error.captureStackTrace(trace, entered);
  const [callee, ...callers] = trace.stack ?? [];
  Error.prepareStackTrace = prepareStackTrace;
  const caller = callers.find((site) => site.getFileName()?.includes(DIST));
  const from = caller === undefined ? 'node' : `${fileOf(caller)} ${caller.getFunctionName()}`;
  entries.push(`${from}\t${file} ${callee?.getFunctionName()}`);
}

function fileOf(site: NodeJS.CallSite): string {
  const name = site.getFileName() ?? '';
  return name.slice(name.indexOf(DIST) + DIST.length).replace(/\.js$/, '');
}

Object.assign(globalThis, { entered });
register('./stop-hooks.js', import.meta.url);

process.on('SIGUSR2', () => {
  const file = `${process.env['ZABRA_STOPS']}.${process.pid}`;
  if (entries === null) {
    writeFileSync(`${file}.tmp`, '');
  } else {
    // The test reads the file as soon as it exists.
    writeFileSync(`${file}.tmp`, entries.join('\n'));
    renameSync(`${file}.tmp`, file);
  }
  entries = entries === null ? [] : null;
});
