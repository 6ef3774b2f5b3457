/**
 * ClickHouse's workloads, rebuilt from their descriptions: the INSERT into a replicated table, and
 * the production mix of Keeper's benchmark. Each client waits for a reply before its next request.
 */

import { CreateMode, JuteReader, OpCode, Prng } from '@zabra/protocol';
import { create, isFailedMulti, multi, type Op, op, remove, setData } from '../frames.ts';
import type { Script } from '../load-connection.ts';

const TABLE = '/clickhouse/tables/01/events';
const MIX = '/clickhouse/mix';
const PARTITION = '202601';
const [ENTRY_BYTES, HASH_BYTES, PART_BYTES] = [200, 20, 100];
/** The data of one INSERT, for each of its two multis. */
export const INSERT_BYTES = (ENTRY_BYTES + HASH_BYTES + PART_BYTES) / 2;
export const MIX_VALUE_BYTES_MAX = 162;
/** The znodes of one client of the mix. Their number stays between half and twice this. */
const MIX_ZNODE_COUNT = 50;
const REPLY_HEADER_BYTES = 16;
const MULTI_HEADER_BYTES = 9;

/** Creates the parents that both workloads need. */
export function createParents(): Op[] {
  const leaves = ['blocks', `block_numbers/${PARTITION}`, 'log', 'replicas/r1/parts'];
  const paths = [...leaves.map((leaf) => `${TABLE}/${leaf}`), MIX].flatMap((path) => {
    const names = path.split('/');
    return names.slice(1).map((_, depth) => names.slice(0, depth + 2).join('/'));
  });
  return [...new Set(paths)].map((path) => create(path));
}

/** Yields requests, and receives the body of each reply. */
type Client = Generator<Op, never, JuteReader>;

/** Returns a function that starts the next client. */
function scriptsOf(start: (prng: Prng, id: number) => Client): () => Script {
  let clientCount = 0;
  return () => {
    const id = ++clientCount;
    const client = start(new Prng(id), id);
    const reader = new JuteReader();
    let request = client.next().value;
    return {
      write: (w) => {
        request.write(w);
        return request.opcode;
      },
      accepts: (view, at) => {
        if (request.opcode === OpCode.multi && isFailedMulti(view, at)) return false;
        const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
        request = client.next(reader.reset(bytes, at + REPLY_HEADER_BYTES, bytes.length)).value;
        return true;
      },
    };
  };
}

/**
 * The first multi checks that the block's hash is new, by creating and removing it, and allocates a
 * block number. The second commits the part, and releases the number.
 */
function* inserter(prng: Prng, id: number): Client {
  for (let count = 0; ; count++) {
    const hash = `${TABLE}/blocks/${PARTITION}_${prng.uint32()}${prng.uint32()}_${id}_${count}`;
    const prefix = `${TABLE}/block_numbers/${PARTITION}/block-`;
    const allocation = create(prefix, 0, CreateMode.EPHEMERAL_SEQUENTIAL);
    const r = yield multi([create(hash), remove(hash), allocation]);
    r.position += MULTI_HEADER_BYTES;
    r.range();
    r.position += 2 * MULTI_HEADER_BYTES;
    const block = r.string() ?? '';
    const number = Number(block.slice(prefix.length));
    yield multi([
      create(`${TABLE}/log/log-`, ENTRY_BYTES, CreateMode.PERSISTENT_SEQUENTIAL),
      remove(block),
      create(hash, HASH_BYTES),
      create(`${TABLE}/replicas/r1/parts/${PARTITION}_${number}_${number}_0`, PART_BYTES),
    ]);
  }
}

/** The weights are: get 38, create or remove 34, multi of 3 to 7 writes 11, set 9, list 4. */
function* mixer(prng: Prng, id: number): Client {
  const root = `${MIX}/client-${id}`;
  let [first, end] = [0, 0];
  const valueBytes = (): number => prng.below(MIX_VALUE_BYTES_MAX + 1);
  const any = (): string => `${root}/znode-${first + prng.below(end - first)}`;
  const add = (): Op => create(`${root}/znode-${end++}`, valueBytes());
  const set = (): Op => setData(any(), valueBytes());
  const addOrRemove = (): Op => {
    const isShort = end - first <= MIX_ZNODE_COUNT / 2;
    const adds = isShort || (end - first < 2 * MIX_ZNODE_COUNT && prng.chance(1, 2));
    return adds ? add() : remove(`${root}/znode-${first++}`);
  };
  const write = (): Op => (prng.chance(34, 34 + 9) ? addOrRemove() : set());
  const choices = (
    [
      [38, () => op(OpCode.getData, any(), false)],
      [34, addOrRemove],
      [11, () => multi(Array.from({ length: 3 + prng.below(5) }, write))],
      [9, set],
      [4, () => op(OpCode.getChildren, root, false)],
    ] as const
  ).flatMap(([weight, make]) => Array.from({ length: weight }, () => make));
  yield multi([create(root), ...Array.from({ length: MIX_ZNODE_COUNT }, add)]);
  for (;;) yield prng.pick(choices)();
}

export const insertScripts = (): (() => Script) => scriptsOf(inserter);
export const mixScripts = (): (() => Script) => scriptsOf(mixer);
