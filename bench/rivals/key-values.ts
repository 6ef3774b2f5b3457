/**
 * The key-value workloads that Oxia and etcd publish: inserts, and YCSB's A, B and C. Every system
 * gets the same keys, values of 64 bytes, and the same sequence of operations.
 */

import { type JuteWriter, OPEN_ACL_UNSAFE, OpCode, Prng, writeAclVector } from '@zabra/protocol';
import { create, multi, type Op } from '../frames.ts';
import type { Script } from '../load-connection.ts';

export interface KeyOperation {
  readonly kind: 'read' | 'update' | 'insert';
  readonly key: number;
}

/** Returns the operations of one system. Its connections draw from the same sequence. */
export type KeyWorkload = () => () => KeyOperation;

export const YCSB_KEY_COUNT = 1_000_000;
export const VALUE_BYTES = 64;

const ROOT = '/keys';
const DIGIT_COUNT = 9;
const KEY = Buffer.from(`${ROOT}/key-${'0'.repeat(DIGIT_COUNT)}`);
const VALUE = new Uint8Array(VALUE_BYTES);
const CREATES_PER_MULTI = 1000;
const ZIPF_EXPONENT = 0.99;
/** Shares no factor with the number of keys, so it scatters the popular ones without collisions. */
const SCATTER = 611_953;
const DRAW_COUNT = 1 << 22;

/** The result is valid until the next call. */
export function keyOf(key: number): Buffer {
  for (let at = KEY.length - 1, rest = key; at >= KEY.length - DIGIT_COUNT; at--) {
    KEY[at] = 0x30 + (rest % 10);
    rest = Math.floor(rest / 10);
  }
  return KEY;
}

/** Creates the keys from 0 to `count` - 1. */
export function* createKeys(count: number): Generator<Op> {
  yield create(ROOT);
  for (let first = 0; first < count; first += CREATES_PER_MULTI) {
    const length = Math.min(CREATES_PER_MULTI, count - first);
    yield multi(Array.from({ length }, (_, n) => create(`${keyOf(first + n)}`, VALUE_BYTES)));
  }
}

export const inserts: KeyWorkload = () => {
  let count = 0;
  return () => ({ kind: 'insert', key: count++ });
};

/** Updates the first `keyCount` keys in turn. */
export function updates(keyCount: number): KeyWorkload {
  return () => {
    let count = 0;
    return () => ({ kind: 'update', key: count++ % keyCount });
  };
}

let zipfianKeys: Uint32Array | null = null;

/** Drawn in advance, because the generator shares the CPUs with the servers. */
function drawZipfianKeys(): Uint32Array {
  let total = 0;
  const sums = Float64Array.from({ length: YCSB_KEY_COUNT }, (_, rank) => {
    return (total += (rank + 1) ** -ZIPF_EXPONENT);
  });
  const prng = new Prng(1);
  return Uint32Array.from({ length: DRAW_COUNT }, () => {
    const drawn = (total * prng.uint32()) / 2 ** 32;
    let low = 0;
    for (let high = YCSB_KEY_COUNT - 1; low < high;) {
      const middle = (low + high) >>> 1;
      if ((sums[middle] as number) <= drawn) low = middle + 1;
      else high = middle;
    }
    return (low * SCATTER) % YCSB_KEY_COUNT;
  });
}

export function ycsb(readPercent: number): KeyWorkload {
  return () => {
    zipfianKeys ??= drawZipfianKeys();
    const [keys, prng] = [zipfianKeys, new Prng(2)];
    let count = 0;
    return () => ({
      kind: prng.below(100) < readPercent ? 'read' : 'update',
      key: keys[count++ % DRAW_COUNT] as number,
    });
  };
}

/** The workload as ZooKeeper requests. All connections to one system share the script. */
export function scriptsOf(workload: KeyWorkload): () => Script {
  const next = workload();
  const script = { write: (w: JuteWriter) => writeRequest(w, next()) };
  return () => script;
}

function writeRequest(w: JuteWriter, { kind, key }: KeyOperation): number {
  w.bytes(keyOf(key));
  if (kind === 'read') {
    w.bool(false);
    return OpCode.getData;
  }
  w.bytes(VALUE);
  if (kind === 'update') {
    w.int(-1);
    return OpCode.setData;
  }
  writeAclVector(w, OPEN_ACL_UNSAFE);
  w.int(0);
  return OpCode.create;
}
