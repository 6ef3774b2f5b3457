/**
 * Implements `zabra status` for a zoo.cfg argument. It reports whether the configured server is
 * serving and in which mode, with the output and exit codes of Apache's `zkServer.sh status`. It
 * finds the client port in the same way as the server does.
 */

import process from 'node:process';
import { isEveryHost, printable, unbracketed } from '@zabra/protocol';
import { tried } from '../../config/attempt.ts';
import { ConfigError } from '../../config/config-error.ts';
import type { ConfigValues } from '../../config/config-values.ts';
import { readConfiguration } from '../../config/configuration.ts';
import { clientAddress, portAddress, readEnsembleSection } from '../../config/ensemble-section.ts';
import { readMyid } from '../../config/myid-file.ts';
import { reloadLocally } from '../../host/local-reload.ts';
import { stateOf } from '../../peer/api/commands.ts';
import { settingsWarning } from '../../remote/ensemble-health.ts';
import { askWord, parseSrvr } from '../../remote/four-letter-word.ts';
import { wordTls } from '../../remote/session.ts';
import type { ClientAddress, Member } from '../../zab/ensemble-config.ts';
import { EXIT_FAILED } from '../terminal/exit.ts';

const ASK_MS_MAX = 5000;

type Print = (line: string) => void;

export async function runStatus(file: string): Promise<void> {
  const print: Print = (line) => void process.stdout.write(`${line}\n`);
  const found = findClients(file, print);
  if (found === null) {
    print('Unable to find either secure or unsecure client port in any configs. Terminating.');
    process.exitCode = EXIT_FAILED;
    return;
  }
  const { isSecure, host, port } = found;
  print(`Client port found: ${port}. Client address: ${host}. Client SSL: ${isSecure}.`);
  const mode = await modeOf(host, port, isSecure);
  if (mode !== '') {
    print(mode);
    await warnOfChangedFiles(file);
    return;
  }
  print('Error contacting service. It is probably not running.');
  process.exitCode = EXIT_FAILED;
}

/** Writes to standard error, because scripts parse the output. */
async function warnOfChangedFiles(file: string): Promise<void> {
  const report = await reloadLocally(file, true).catch(() => null);
  const warning = report === null ? null : settingsWarning('The server', stateOf(report, true));
  if (warning !== null) process.stderr.write(`${warning}\n`);
}

async function modeOf(host: string, port: number, isSecure: boolean): Promise<string> {
  try {
    const answer = await askWord(host, port, 'srvr', ASK_MS_MAX, wordTls(isSecure));
    const { whyWaiting, whyFull } = parseSrvr(answer);
    if (whyFull !== null) process.stderr.write(`The disk is full: ${printable(whyFull)}\n`);
    if (whyWaiting !== null) process.stderr.write(`Not serving: ${printable(whyWaiting)}\n`);
    return /^Mode: .*$/m.exec(answer)?.[0] ?? '';
  } catch (error) {
    // The caller reports an unreachable server. TLS can fail for other reasons, so print the error.
    if (isSecure) process.stderr.write(`${(error as Error).message}\n`);
    return '';
  }
}

/**
 * Returns the client address to query, preferring the plain port; null if there is no client port.
 */
export function findClients(
  file: string,
  print: Print,
): (ClientAddress & { readonly isSecure: boolean }) | null {
  return orComplain(() => {
    const { values } = readConfiguration([file], process.env);
    const fixed = portAddress(values, 'clientPort');
    const own = ownLine(values, fixed === null ? print : () => {});
    const plain = clientAddress(values, 'clientPort', fixed, own);
    if (plain === null) {
      print('Client port not found. Looking for secureClientPort in the static config.');
    }
    const secure = portAddress(values, 'secureClientPort');
    const found = plain ?? secure ?? own?.secureClient ?? null;
    if (found === null) return null;
    const host = isEveryHost(found.host) ? 'localhost' : unbracketed(found.host);
    return { host, port: found.port, isSecure: plain === null };
  });
}

function ownLine(values: ConfigValues, print: Print): Member | null {
  return orComplain(() => {
    const myid = readMyid(values.get('dataDir'));
    if (myid === null) {
      print(
        'myid could not be determined, will not able to locate clientPort in the server configs.',
      );
      return null;
    }
    if (values.has('dynamicConfigFile')) {
      print('Client port not found in static config file. Looking in dynamic config file.');
    }
    const { members } = readEnsembleSection(values);
    const own = members?.members.find(({ sid }) => sid === myid) ?? null;
    if (!own?.client) print('Client port not found in the server configs');
    return own;
  });
}

/** Returns null if the configuration is invalid; it may have changed since the server started. */
function orComplain<T>(action: () => T): T | null {
  const found = tried(action);
  if (!(found instanceof ConfigError)) return found;
  process.stderr.write(`${found.message}\n`);
  return null;
}
