/**
 * `zkSnapShotToolkit.sh` and `zkSnapshotRecursiveSummaryToolkit.sh`: print the contents of a
 * snapshot like ZooKeeper's SnapshotFormatter and SnapshotRecursiveSummary (operations.md 5.3).
 */

import process from 'node:process';
import { baseName, int64Hex, zxidToHex } from '@zabra/protocol';
import { dateText } from '../../config/calendar.ts';
import { EXIT_INVALID_CONFIG } from '../../config/config-error.ts';
import { zxidOfSnapshotName } from '../../log/file-names.ts';
import { readSnapshotFile, type SnapshotFile } from '../../offline/snapshot-file.ts';
import { storedData } from '../../subtree/stored-tree.ts';
import type { DataTree } from '../../tree/data-tree.ts';
import { preorder, subtreeTotals } from './subtree-walk.ts';

const USAGE = `USAGE: SnapshotFormatter [-d|-json] snapshot_file
       -d dump the data for each znode
       -json dump znode info in json format
`;
const SUMMARY_USAGE = `USAGE: SnapshotRecursiveSummary <snapshot_file> <starting_node> <max_depth>
       max_depth: levels that are printed, 0 for all of them; all are counted
`;
/** The first inode number in the `ncdu` output. */
const INO_FIRST = 1001;
const HEX_DIGITS = 14;

export function runSnapshotToolkit(args: readonly string[]): void {
  const flags: readonly string[] = args.filter((word) => word === '-d' || word === '-json');
  const [file, ...more] = args.filter((word) => !flags.includes(word));
  if (file === undefined || file === '--help' || more.length > 0 || flags.length > 1) {
    process.stderr.write(USAGE);
    process.exitCode = EXIT_INVALID_CONFIG;
    return;
  }
  const snapshot = readSnapshotFile(file);
  const lines = flags[0] === '-json' ? json(snapshot) : details(snapshot, flags[0] === '-d');
  for (const line of lines) process.stdout.write(line);
}

/** The last zxid comes from the file name or the tree, not from the file's trailer. */
function* details({ tree, sessions, name }: SnapshotFile, showsData: boolean): Generator<string> {
  const { nodes } = tree;
  let last = zxidOfSnapshotName(name);
  // Java's map has the root under two names.
  yield `ZNode Details (count=${nodes.count + 1}):\n`;
  for (const ref of refsOf(tree)) {
    last = Math.max(last, nodes.mzxid(ref), nodes.pzxid(ref));
    yield znodeText(tree, ref, showsData);
  }
  yield '----\nSession Details (sid, timeout, ephemeralCount):\n';
  for (const [hi, lo] of sessions.keys()) {
    const timeoutMs = sessions.timeoutMs(hi, lo);
    yield `0x${int64Hex(hi, lo)}, ${timeoutMs}, ${tree.ephemeralCount(hi, lo)}\n`;
  }
  yield `----\nLast zxid: 0x${zxidToHex(last)}\n`;
}

/** Yields each znode before its children. */
function* refsOf({ nodes }: DataTree): Generator<number> {
  const waiting = [nodes.root];
  for (let ref = waiting.pop(); ref !== undefined; ref = waiting.pop()) {
    yield ref;
    for (let child = nodes.firstChild(ref); child !== 0; child = nodes.nextSibling(child)) {
      waiting.push(child);
    }
  }
}

function znodeText(tree: DataTree, ref: number, showsData: boolean): string {
  const { nodes } = tree;
  const hex = (text: string): string => `0x${text.padStart(HEX_DIGITS, '0')}`;
  const zxid = (value: number): string => hex(zxidToHex(value));
  const data = Buffer.from(storedData(tree, ref) ?? []);
  return (
    `----\n${nodes.path(ref) || '/'}\n` +
    `  cZxid = ${zxid(nodes.czxid(ref))}\n` +
    `  ctime = ${dateText(nodes.ctimeMs(ref))}\n` +
    `  mZxid = ${zxid(nodes.mzxid(ref))}\n` +
    `  mtime = ${dateText(nodes.mtimeMs(ref))}\n` +
    `  pZxid = ${zxid(nodes.pzxid(ref))}\n` +
    `  cversion = ${nodes.cversion(ref)}\n` +
    `  dataVersion = ${nodes.version(ref)}\n` +
    `  aclVersion = ${nodes.aversion(ref)}\n` +
    `  ephemeralOwner = ${hex(int64Hex(nodes.ownerHi(ref), nodes.ownerLo(ref)))}\n` +
    (showsData ? `  data = ${data.toString('base64')}\n` : `  dataLength = ${data.length}\n`)
  );
}

/** Formats the tree as JSON for `ncdu -f`. */
function* json({ tree }: SnapshotFile): Generator<string> {
  const { nodes } = tree;
  yield `[1,0,{"progname":"SnapshotFormatter.java","progver":"0.01","timestamp":${Date.now()}}`;
  let ino = INO_FIRST;
  let openCount = 0;
  for (const { ref, depth } of preorder(tree, nodes.root)) {
    const name = depth === 0 ? '/' : baseName(nodes.path(ref));
    const size = Math.max(0, nodes.dataBytes(ref));
    const facts = `"asize":${size},"dsize":${size},"dev":0,"ino":${ino++}`;
    const opening = nodes.firstChild(ref) === 0 ? '' : '[';
    yield `${']'.repeat(openCount - depth)},${opening}{"name":${JSON.stringify(name)},${facts}}`;
    openCount = depth + opening.length;
  }
  yield ']'.repeat(openCount + 1);
}

export function runSnapshotSummary(args: readonly string[]): void {
  const [file, start = '', depthText = '', ...more] = args;
  if (file === undefined || !/^\d{1,9}$/.test(depthText) || more.length > 0) {
    process.stderr.write(SUMMARY_USAGE);
    process.exitCode = EXIT_INVALID_CONFIG;
    return;
  }
  const { tree } = readSnapshotFile(file);
  const { nodes } = tree;
  const root = start === '/' ? nodes.root : nodes.find(start);
  if (root === 0)
    throw new Error(`Cannot summarise "${start}" in "${file}": there is no such znode`);
  const depthMax = Number(depthText) || Number.POSITIVE_INFINITY;
  for (const { ref, depth, descendants, bytes } of subtreeTotals(tree, root)) {
    if (descendants === 0 || depth > depthMax) continue;
    const mark = '--'.repeat(depth);
    const name = nodes.path(ref) || '/';
    const [children, data] = [`children: ${descendants}`, `data: ${bytes}`];
    process.stdout.write(`${mark} ${name}\n${mark}   ${children}\n${mark}   ${data}\n`);
  }
  process.stdout.write('\n');
}
