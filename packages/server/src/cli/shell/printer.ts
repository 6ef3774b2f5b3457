/**
 * Prints the output of the shell (`zkCli.sh`). Results go to standard output, and notes and errors
 * to standard error (operations.md 4.1).
 *
 * The environment variable ZK_CLI_COMPAT=3.4 selects the output format of ZooKeeper 3.4, which
 * older scripts parse and the Kubernetes tutorial shows. That format differs in two ways:
 * - Watch events are printed without their zxid.
 * - Commands that read or write a znode also print its stat on standard error.
 *
 * The variable does not affect exit codes or how the session is closed.
 */

import type { Stat, WatchEvent } from '@zabra/client';
import { dateText } from '../../config/calendar.ts';
import { terminalText } from '../terminal/escaping.ts';

/** The part of a stream that printing needs. */
export interface TextSink {
  readonly isTTY?: boolean;
  write(text: string): unknown;
}

const HEX_RULE = `+${'-'.repeat(49)}+`;
const HEX_ROW_BYTES = 16;

export class Printer {
  /** In 3.4 mode, commands always print the stat of their znode. */
  readonly isOld: boolean;
  readonly #out: TextSink;
  readonly #err: TextSink;

  constructor(out: TextSink, err: TextSink, isOld: boolean) {
    this.isOld = isOld;
    this.#out = escapedOnTerminal(out);
    this.#err = escapedOnTerminal(err);
  }

  /** Prints the text unchanged, without a newline. */
  raw(text: string): void {
    this.#out.write(text);
  }

  line(text: string): void {
    this.#out.write(`${text}\n`);
  }

  errorLine(text: string): void {
    this.#err.write(`${text}\n`);
  }

  sessionEvent(state: string): void {
    this.#event(state, 'None', null, -1);
  }

  watchEvent({ type, path, zxid }: WatchEvent): void {
    this.#event('SyncConnected', type, path, zxid);
  }

  stat(stat: Stat): void {
    (this.isOld ? this.#err : this.#out).write(`${statText(stat)}\n`);
  }

  /** Prints the names sorted and on one line, as ZooKeeper's shell does. */
  list(names: readonly string[]): void {
    this.line(`[${names.toSorted().join(', ')}]`);
  }

  #event(state: string, type: string, path: string | null, zxid: bigint | number): void {
    const end = this.isOld ? '' : ` zxid: ${zxid}`;
    this.line(`\nWATCHER::\n\nWatchedEvent state:${state} type:${type} path:${path}${end}`);
  }
}

function escapedOnTerminal(sink: TextSink): TextSink {
  return sink.isTTY === true ? { write: (text) => sink.write(terminalText(text)) } : sink;
}

function statText(stat: Stat): string {
  return [
    `cZxid = 0x${hex(stat.czxid)}`,
    `ctime = ${dateText(stat.ctimeMs)}`,
    `mZxid = 0x${hex(stat.mzxid)}`,
    `mtime = ${dateText(stat.mtimeMs)}`,
    `pZxid = 0x${hex(stat.pzxid)}`,
    `cversion = ${stat.cversion}`,
    `dataVersion = ${stat.version}`,
    `aclVersion = ${stat.aversion}`,
    `ephemeralOwner = 0x${hex(stat.ephemeralOwner)}`,
    `dataLength = ${stat.dataLength}`,
    `numChildren = ${stat.numChildren}`,
  ].join('\n');
}

/** Formats the value as an unsigned 64-bit number, without leading zeros. */
function hex(value: bigint): string {
  return BigInt.asUintN(64, value).toString(16);
}

export function hexTable(bytes: Buffer): string {
  if (bytes.length === 0) return '';
  const rows = [
    `         ${HEX_RULE}`,
    '         |  0  1  2  3  4  5  6  7  8  9  a  b  c  d  e  f |',
    `+--------${HEX_RULE}----------------+`,
  ];
  for (let start = 0; start < bytes.length; start += HEX_ROW_BYTES) {
    rows.push(hexRow(bytes.subarray(start, start + HEX_ROW_BYTES), start));
  }
  rows.push(`+--------${HEX_RULE}----------------+`);
  return rows.join('\n');
}

function hexRow(bytes: Buffer, start: number): string {
  const offset = start.toString(16).padStart(8, '0');
  const codes = [...bytes].map((byte) => ` ${byte.toString(16).padStart(2, '0')}`).join('');
  const text = [...bytes].map(printable).join('');
  return `|${offset}|${codes.padEnd(3 * HEX_ROW_BYTES)} |${text.padEnd(HEX_ROW_BYTES)}|`;
}

function printable(byte: number): string {
  return byte <= 0x1f || byte >= 0x7f ? '.' : String.fromCharCode(byte);
}
