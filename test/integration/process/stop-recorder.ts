/**
 * StopRecorder: which functions of the server are entered, and from where. A server that is started
 * with `node --import` of this file writes down, between two signals SIGUSR2, a line for each:
 *
 *   file and function that calls, file and function that is entered
 *
 * The lines go to the file that ZABRA_STOPS names, with the process id behind it.
 */

import { writeFileSync } from 'node:fs';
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
  if (entries !== null) {
    writeFileSync(`${process.env['ZABRA_STOPS']}.${process.pid}`, entries.join('\n'));
  }
  entries = entries === null ? [] : null;
});
