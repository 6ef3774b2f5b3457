/**
 * `zkSnapshotComparer.sh`: lists, depth by depth, the subtrees of two snapshots whose size or znode
 * count differs by more than a threshold. The output matches ZooKeeper's SnapshotComparer
 * (operations.md 5.3).
 */

import path from 'node:path';
import process from 'node:process';
import { createInterface } from 'node:readline/promises';
import { EXIT_INVALID_CONFIG } from '../../config/config-error.ts';
import { readSnapshotFile } from '../../offline/snapshot-file.ts';
import type { DataTree } from '../../tree/data-tree.ts';
import { fail, print } from '../terminal/exit.ts';
import { subtreeTotals } from './subtree-walk.ts';
import { parseToolkitOptions } from './toolkit-options.ts';

const REQUIRED = ['left', 'right', 'bytes', 'nodes'] as const;
const OPTIONS = [
  ...REQUIRED.map((name) => `-${name[0]}, --${name} <value>`),
  '-d, --debug',
  '-i, --interactive',
];
type Values = Record<(typeof REQUIRED)[number], string> & { debug: boolean; interactive: boolean };

const USAGE = `usage: zkSnapshotComparer.sh
 -b,--bytes <BYTETHRESHOLD>   (Required) Print znodes whose sizes differ by more bytes
 -d,--debug                   Print each comparison
 -i,--interactive             Ask what to print
 -l,--left <LEFT>             (Required) One snapshot
 -n,--nodes <NODETHRESHOLD>   (Required) Print znodes that differ by more descendants
 -r,--right <RIGHT>           (Required) The other snapshot
`;

const MENU = `- Press enter to move to print current depth layer;
- Type a number to jump to and print all nodes at a given depth;
- Enter an ABSOLUTE path to print the immediate subtree of a node. Path must start with '/'.
`;

interface Node {
  readonly path: string;
  /** The data size of the znode and its descendants. */
  readonly bytes: number;
  readonly descendants: number;
}

interface Limits {
  readonly bytes: number;
  readonly nodes: number;
  readonly isDebug: boolean;
  /** Also prints znodes below the thresholds. */
  readonly showsFiltered: boolean;
}

export async function runSnapshotComparer(args: readonly string[]): Promise<void> {
  const wanted = parse(args);
  if (wanted === null) return;
  print('Successfully parsed options!');
  const [left, right] = [load(wanted.left), load(wanted.right)];
  for (const layers of [left, right]) describe(layers);
  const limits = {
    bytes: Number(wanted.bytes),
    nodes: Number(wanted.nodes),
    isDebug: wanted.debug === true,
    showsFiltered: wanted.debug === true || wanted.interactive === true,
  };
  const depthMax = Math.max(left.length, right.length) - 1;
  const layer = (depth: number): void => {
    print(`Analysis for depth ${depth}`);
    compare(left[depth] ?? [], right[depth] ?? [], limits);
  };
  const head =
    `Printing analysis for nodes difference larger than ${limits.bytes} bytes or node count ` +
    `difference larger than ${limits.nodes}.`;
  if (wanted.interactive !== true) {
    print(head);
    for (let depth = 0; depth <= depthMax; depth++) layer(depth);
  } else {
    let depth = 0;
    process.stdout.write(prompt(depth));
    for await (const line of createInterface({ input: process.stdin })) {
      print(head);
      depth = choose(line.trim(), depth);
      if (depth > depthMax) break;
      process.stdout.write(prompt(depth));
    }
  }
  print('All layers compared.');

  function choose(word: string, depth: number): number {
    if (word.startsWith('/')) {
      compareSubtree(word, [left, right], limits);
      print('');
      return depth;
    }
    const typed = /^\d{1,9}$/.test(word) ? Number(word) : -1;
    const asked = word === '' ? depth : typed;
    if (asked < 0 || asked > depthMax) {
      print(`Depth must be in range [0, ${depthMax}]`);
      return depth;
    }
    layer(asked);
    print('');
    return asked + 1;
  }
}

type Layers = readonly (readonly Node[])[];

function compareSubtree(root: string, trees: readonly [Layers, Layers], limits: Limits): void {
  print(`Analysis for node ${root}`);
  const name = root === '/' ? '' : root;
  const [ones = null, others = null] = trees.map((layers) => {
    const depth = layers.findIndex((nodes) => nodes.some((node) => node.path === name));
    if (depth < 0) return null;
    const isChild = (node: Node): boolean => node.path.replace(/\/[^/]*$/, '') === name;
    return (layers[depth + 1] ?? []).filter(isChild);
  });
  if (ones === null && others === null) {
    print(`Path ${root} is neither found in left tree nor right tree.`);
  } else compare(ones ?? [], others ?? [], limits);
}

function prompt(depth: number): string {
  return `Current depth is ${depth}\n${MENU}`;
}

function parse(args: readonly string[]) {
  let reason: string;
  try {
    const { values, positionals } = parseToolkitOptions<Values>(args, OPTIONS);
    if (positionals.length > 0) throw new Error(`Unexpected argument "${positionals[0]}"`);
    const { left, right, bytes, nodes, ...others } = values;
    if (left !== undefined && right !== undefined && bytes !== undefined && nodes !== undefined) {
      return { left, right, bytes, nodes, ...others };
    }
    const missing = REQUIRED.filter((name) => !(name in values));
    reason = `Missing required options: ${missing.map((name) => name.charAt(0)).join(', ')}`;
  } catch (error) {
    reason = (error as Error).message;
  }
  process.stdout.write(USAGE);
  fail(reason, EXIT_INVALID_CONFIG);
  return null;
}

/** Groups the znodes by depth, and sorts each layer by path. */
function load(file: string): Layers {
  const seconds = (sinceMs: number): string => ((performance.now() - sinceMs) / 1000).toFixed(6);
  const openedMs = performance.now();
  const { tree } = readSnapshotFile(file);
  print(`Deserialized snapshot in ${path.basename(file)} in ${seconds(openedMs)} seconds`);
  const readMs = performance.now();
  const layers = layersOf(tree);
  for (const nodes of layers) nodes.sort((a, b) => (a.path < b.path ? -1 : 1));
  print(`Processed data tree in ${seconds(readMs)} seconds`);
  return layers;
}

function layersOf(tree: DataTree): Node[][] {
  const layers: Node[][] = [];
  for (const { ref, depth, bytes, descendants } of subtreeTotals(tree, tree.nodes.root)) {
    // In Java, the root's name is empty.
    const name = depth === 0 ? '' : tree.nodes.path(ref);
    layers[depth] ??= [];
    layers[depth]?.push({ path: name, bytes, descendants });
  }
  return layers;
}

function describe(layers: Layers): void {
  const [root] = layers[0] ?? [];
  print(`Node count: ${(root?.descendants ?? 0) + 1}`);
  print(`Total size: ${root?.bytes ?? 0}`);
  print(`Max depth: ${layers.length}`);
  for (const [depth, nodes] of layers.entries()) {
    print(`Count of nodes at depth ${depth}: ${nodes.length}`);
  }
  print('');
}

/** Both lists are sorted by path. */
function compare(left: readonly Node[], right: readonly Node[], limits: Limits): void {
  let [i, j] = [0, 0];
  while (i < left.length || j < right.length) {
    const [one, other] = [left[i], right[j]];
    if (limits.isDebug && one !== undefined && other !== undefined) {
      print(`Comparing ${one.path} to ${other.path}`);
      print(
        one.path === other.path ? 'same' : one.path < other.path ? 'left is less' : 'right is less',
      );
    }
    if (one !== undefined && other !== undefined && one.path === other.path) {
      both(one, other, limits);
      i++;
      j++;
    } else if (other === undefined || (one !== undefined && one.path < other.path)) {
      alone('left', one as Node, limits);
      i++;
    } else {
      alone('right', other, limits);
      j++;
    }
  }
}

function both(left: Node, right: Node, { bytes, nodes, showsFiltered }: Limits): void {
  const [size, count] = [right.bytes - left.bytes, right.descendants - left.descendants];
  if (Math.abs(size) > bytes || Math.abs(count) > nodes) {
    print(`Node ${left.path} found in both trees. Delta: ${size} bytes, ${count} descendants`);
  } else if (showsFiltered) {
    print(`Filtered node ${left.path} of left size ${left.bytes}, right size ${right.bytes}`);
  }
}

function alone(side: 'left' | 'right', node: Node, limits: Limits): void {
  const { bytes, descendants } = node;
  if (bytes > limits.bytes || descendants > limits.nodes) {
    const counts = `Descendant size: ${bytes}. Descendant count: ${descendants}`;
    print(`Node ${node.path} found only in ${side} tree. ${counts}`);
  } else if (limits.showsFiltered) print(`Filtered ${side} node ${node.path} of size ${bytes}`);
}
