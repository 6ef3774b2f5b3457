/**
 * `zkTxnLogToolkit.sh`: prints a log file, repairs its checksums, or truncates it at a transaction,
 * with the options and output of ZooKeeper's TxnLogToolkit (operations.md 5.3). It writes a new
 * file and never modifies the original.
 */

import fs from 'node:fs';
import process from 'node:process';
import { createInterface } from 'node:readline/promises';
import { ZXID_NONE } from '@zabra/protocol';
import { orElse } from '../../config/attempt.ts';
import { EXIT_INVALID_CONFIG } from '../../config/config-error.ts';
import { whyDiscontinuous } from '../../log/continuity.ts';
import { zxidOfPayload } from '../../log/log-entry.ts';
import { entryBytes, type TxnEntry, TxnFile } from '../../offline/txn-file.ts';
import { EXIT_FAILED, fail, print } from '../terminal/exit.ts';
import { parseToolkitOptions } from './toolkit-options.ts';
import { txnText } from './txn-text.ts';

const SWITCHES = ['chop', 'dump', 'help', 'recover', 'verbose', 'yes'] as const;
const OPTIONS = [...SWITCHES.map((name) => `-${name[0]}, --${name}`), '-z, --zxid <zxid>'];
type Values = Record<(typeof SWITCHES)[number], boolean> & { zxid: string };

const HELP = `usage: TxnLogToolkit [-dhrvc] <txn_log_file_name> (-z <zxid>)
 -c,--chop         Writes a copy that ends at the zxid of -z
 -d,--dump         Prints all transactions (default)
 -h,--help         Prints this help
 -r,--recover      Writes a copy with corrected checksums
 -v,--verbose      With -r: prints all transactions, not only those that were repaired
 -y,--yes          With -r: repairs without asking
 -z,--zxid <arg>   The last zxid that -c keeps
`;

export async function runTxnLogToolkit(args: readonly string[]): Promise<void> {
  const parsed = parse(args);
  if (parsed === null) return;
  const { values, positionals } = parsed;
  const [name] = positionals;
  if (values.help === true || name === undefined) {
    process.stdout.write(HELP);
    process.exitCode = values.help === true ? 0 : EXIT_FAILED;
    return;
  }
  if (values.zxid !== undefined && !/^(?:\d+|0x[\da-f]+)$/i.test(values.zxid)) {
    fail(`Cannot use the zxid "${values.zxid}": expected a number such as 37 or 0x25`);
    return;
  }
  const file = orElse(null, () => new TxnFile(name));
  if (file === null) {
    fail(`File doesn't exist or not readable: ${name}`);
    return;
  }
  if (!file.isLog) {
    fail(`Invalid magic number for ${name}`, EXIT_INVALID_CONFIG);
    return;
  }
  if (values.recover === true) {
    await recover(file, name, values.verbose === true, values.yes === true);
    return;
  }
  print(title(file));
  if (values.chop === true && values.zxid !== undefined) chop(file, name, BigInt(values.zxid));
  else dump(file);
}

function parse(args: readonly string[]) {
  try {
    return parseToolkitOptions<Values>(args, OPTIONS);
  } catch (error) {
    process.stdout.write(HELP);
    fail((error as Error).message);
    return null;
  }
}

function title({ header }: TxnFile): string {
  const [dbid, version] = [header.readBigInt64BE(8), header.readInt32BE(4)];
  return `ZooKeeper Transactional Log File with dbid ${dbid} txnlog format version ${version}`;
}

function dump(file: TxnFile): void {
  let count = 0;
  for (const entry of entriesOf(file)) {
    const text = txnText(entry.payload);
    if (entry.found !== entry.wanted) print(`CRC ERROR - ${text}`);
    print(text);
    count++;
  }
  printEnd(count);
}

async function recover(
  file: TxnFile,
  name: string,
  isVerbose: boolean,
  isYes: boolean,
): Promise<void> {
  const target = `${name}.fixed`;
  const fd = orElse(null, () => fs.openSync(target, 'wx'));
  if (fd === null) {
    fail(`Recovery file ${target} already exists or not writable`);
    return;
  }
  print(title(file));
  const console = createInterface({ input: process.stdin });
  const answers = console[Symbol.asyncIterator]();
  let [count, fixedCount] = [0, 0];
  fs.writeSync(fd, file.header);
  for (const entry of entriesOf(file)) {
    count++;
    const text = txnText(entry.payload);
    let isFixed = false;
    if (entry.found !== entry.wanted) {
      const answer = isYes ? 'y' : await ask(text, answers);
      if (answer === 'a') {
        fail('Recovery aborted.', 0);
        break;
      }
      isFixed = answer === 'y';
      if (isFixed) fixedCount++;
      if (isYes) print(`CRC FIXED - ${text}`);
    }
    if (isVerbose && !isYes) print(text);
    fs.writeSync(fd, entryBytes(isFixed ? entry : { ...entry, wanted: entry.found }));
  }
  console.close();
  fs.closeSync(fd);
  if (process.exitCode === 0) return;
  printEnd(count);
  print(`Recovery file ${target} has been written with ${fixedCount} fixed CRC error(s)`);
}

/** Prompts for `y`, `n` or `a`. End of input means yes, as in Apache's toolkit. */
async function ask(text: string, answers: AsyncIterator<string>): Promise<string> {
  print(`CRC ERROR - ${text}`);
  for (;;) {
    process.stdout.write('Would you like to fix it (Yes/No/Abort) ? ');
    const { done, value } = await answers.next();
    const letter = done === true ? 'y' : String(value).trim().charAt(0).toLowerCase() || 'y';
    if ('yna'.includes(letter)) return letter;
  }
}

function chop(file: TxnFile, name: string, zxid: bigint): void {
  const target = `${name}.chopped${zxid}`;
  const fd = fs.openSync(target, 'w');
  fs.writeSync(fd, file.header);
  const wanted = Number(zxid);
  let [count, last] = [0, -1];
  const hex = (value: number | bigint): string => value.toString(16);
  for (const entry of entriesOf(file)) {
    if (entry.found !== entry.wanted) {
      print(`Got exception: CRC doesn't match ${entry.found} vs ${entry.wanted}`);
      break;
    }
    const at = zxidOf(entry);
    if (last >= 0 && whyDiscontinuous(last, at, ZXID_NONE) !== null) {
      print(`There is intra-epoch gap between ${hex(last)} and ${hex(at)}`);
    }
    last = at;
    fs.writeSync(fd, entryBytes(entry));
    count++;
    if (at !== wanted) continue;
    print(`Chopping at ${hex(zxid)} new log has ${count} records`);
    fs.closeSync(fd);
    return;
  }
  fs.closeSync(fd);
  fs.rmSync(target);
  print(`This log does not contain zxid ${hex(zxid)}`);
}

function zxidOf({ payload }: TxnEntry): number {
  return zxidOfPayload(new DataView(payload.buffer, payload.byteOffset, payload.length), 0);
}

/** Fails with a message if the last entry is incomplete. */
function* entriesOf(file: TxnFile): Generator<TxnEntry> {
  for (let entry = file.next(); entry !== null; entry = file.next()) {
    yield entry;
    if (entry.isEnded) continue;
    fail('Last transaction was partial.');
    return;
  }
}

function printEnd(count: number): void {
  if (process.exitCode !== EXIT_FAILED) print(`EOF reached after ${count} txns.`);
}
