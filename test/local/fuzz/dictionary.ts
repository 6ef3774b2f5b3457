/**
 * The field values that the grammar uses: overlapping paths, boundary numbers, and valid and
 * invalid schemes and credentials. It has no credentials of the healthy sessions or the janitor,
 * and sets no quota on their znodes.
 */

import type { Prng } from '@zabra/protocol';

/** The root of the healthy sessions' znodes. Its ACL refuses writes by other clients. */
export const HEALTHY_ROOT = '/healthy';

const NAMES = ['a', 'b', 'c', 'd'] as const;
/** Paths that usually exist, so that operations act on the same znodes. */
const COMMON: readonly string[] = ['/a', '/a', '/a/a', '/a/b', '/b'];
const FIXED: readonly string[] = [
  '/',
  '/a',
  '/a/b',
  '/zookeeper',
  '/zookeeper/quota',
  '/zookeeper/config',
  HEALTHY_ROOT,
  `${HEALTHY_ROOT}/0`,
  `${HEALTHY_ROOT}/none`,
  '/q',
  '/q/a',
  '/zookeeper/quota/q',
  '/zookeeper/quota/q/zookeeper_limits',
  '/zookeeper/quota/q/zookeeper_stats',
  '/keeper',
  '/keeper/api_version',
  '/keeper/feature_flags',
];
/** Strings that would inject a line, field, label or escape sequence into a report if unescaped. */
const MARKUP: readonly string[] = [
  'x\nzk_made_up\t1\n',
  'x\tresult=success\r\nsession=0x1',
  'x\n\t0x1\n',
  '\x1b[2J\x9b2J\x85',
  // These are valid in the name of a znode.
  'latency 1',
  'x",y="\\',
  'x\u2028y',
  'wide'.repeat(350),
];
const ODD: readonly (string | null)[] = [
  null,
  '',
  ' ',
  'a',
  '.',
  '/.',
  '/..',
  '//',
  '//a',
  '/a/',
  '/a//b',
  '/a/./b',
  '/a/../b',
  '/a\u0000',
  '/\u0001',
  '/\u007f',
  '/\ud7ff',
  '/\ue000',
  '/\ufff0',
  '/\uffff',
  '/\u{1f600}',
  '/caf\u00e9/\u65e5\u672c',
  '/zookeeper/none',
  '/nowhere/x',
  `/${'long'.repeat(60)}`,
  '/deep'.repeat(40),
];

export const INTS: readonly number[] = [
  0, 0, 0, 1, 1, 2, 3, 4, 5, 6, 7, -1, -1, -1, -2, 31, 99, 255, 256, 1023, 0xffff, 0x10000, 0xfffff,
  0x100000, 0x7fffffff, -0x7fffffff, -0x80000000,
];

/** 64-bit values as two halves, for zxids, times and configuration versions. */
export const LONGS: readonly (readonly [hi: number, lo: number])[] = [
  [0, 0],
  [0, 1],
  [0, 7],
  [0, 1000],
  [1, 0],
  [-1, -1],
  [-1, -2],
  [-0x80000000, 0],
  [-0x80000000, 1],
  [0x7fffffff, -1],
  [0x001fffff, -1],
  [0x00200000, 0],
  [0, -1],
  [0xff, -1],
  [0x100, 0],
];

/** Watcher types, both valid and out of range. */
export const KINDS: readonly number[] = [1, 2, 3, 3, 4, 5, 0, 6, -1, 0x7fffffff];

export const VERSIONS: readonly number[] = [
  -1, -1, -1, -1, -1, 0, 0, 1, 2, -2, 0x7fffffff, -0x80000000,
];

export const MODES: readonly number[] = [
  0, 0, 0, 1, 1, 2, 3, 4, 5, 6, 7, -1, 99, 0x7fffffff, -0x80000000,
];

export const SCHEMES: readonly (string | null)[] = [
  'world',
  'world',
  'auth',
  'digest',
  'digest',
  'ip',
  'sasl',
  'x509',
  'super',
  'host',
  '',
  null,
  'nobody\u0000',
  'x\tresult=success\n',
];

export const IDS: readonly (string | null)[] = [
  'anyone',
  'anyone',
  '',
  null,
  'bob:X1SKGw3XQQSIPMZRf5lW7e07VPY=',
  'bob',
  'a:b:c',
  '10.0.0.0/8',
  '10.0.0.1',
  '::1/64',
  '1.2.3.4/99',
  'CN=alice',
  'x\tznode=/\n:hash',
  'super',
];

export const CREDENTIALS: readonly (string | null)[] = [
  'bob:bob',
  'bob:bob',
  'alice:',
  ':',
  'super:wrong',
  '',
  null,
  '\u0000\u0001',
  'x\tip=1\n\x1b[2J:password',
];

/** Texts of reconfiguration requests. */
export const MEMBER_TEXTS: readonly (string | null)[] = [
  null,
  null,
  '',
  '2',
  '1,2,3',
  'server.4=h4:2888:3888;2181',
  'server.1=h1:2888:3888:participant;10.9.9.1:2181',
  'server.x=:::',
  'server.4=[::1%\x1bc\nversion=1]:2888:3888:observer;2181',
  '\u0000',
];

/** A path that a well-behaved client could use. */
function ordinaryPath(prng: Prng): string {
  const draw = prng.below(10);
  if (draw < 2) return prng.pick(FIXED);
  if (draw < 5) return prng.pick(COMMON);
  let path = '';
  for (let depth = 1 + prng.below(3); depth > 0; depth--) path += `/${prng.pick(NAMES)}`;
  return path;
}

/** An existing path or, for a create, a new one. */
export function carefulPath(prng: Prng, isNew: boolean): string {
  const path = prng.pick(COMMON);
  return isNew ? `${path}/n${prng.below(1000)}` : path;
}

export function anyPath(prng: Prng): string | null {
  if (prng.chance(1, 8)) return `/${prng.pick(MARKUP)}`;
  return prng.chance(1, 8) ? prng.pick(ODD) : ordinaryPath(prng);
}
