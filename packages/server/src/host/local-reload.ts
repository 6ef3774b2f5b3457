/** Asks the server of a zoo.cfg on this machine to reload, through its lock socket (ADR 69). */

import process from 'node:process';
import { readConfiguration } from '../config/configuration.ts';
import { dataDirectories } from '../config/data-directories.ts';
import { askLockHolder } from '../io/lock/lock-socket.ts';
import { type ReloadReport, SuperCommand } from '../peer/api/commands.ts';

/** Throws an error that says why the server cannot be asked. */
export async function reloadLocally(configFile: string, isPreview: boolean): Promise<ReloadReport> {
  const { values } = readConfiguration([configFile], process.env);
  if (values.get('dataDir') === '') throw new Error('dataDir is not set');
  const { snap } = dataDirectories(values.get('dataDir'), '');
  const command = isPreview ? SuperCommand.PREVIEW_RELOAD : SuperCommand.RELOAD;
  const answer = await askLockHolder(snap, command).catch(({ code, message }) => {
    if (code === 'EACCES') throw new Error("only root and the server's user may do this");
    const isAbsent = code === 'ENOENT' || code === 'ECONNREFUSED';
    throw new Error(isAbsent ? `no Zabra server on this machine is using "${snap}"` : message);
  });
  if (answer !== '') return JSON.parse(answer) as ReloadReport;
  throw new Error(`the process that uses "${snap}" is starting, stalled, or an older release`);
}
