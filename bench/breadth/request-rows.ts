/** Lists the requests of the sweep. A cycle leaves the tree as it found it, so it can repeat. */

import { type Acl, CreateMode, OPEN_ACL_UNSAFE, OpCode, Perms, Xid } from '@zabra/protocol';
import { askWord } from '../../test/integration/process/four-letter-word.ts';
import { create, multi, type Op, op, remove, setData } from '../frames.ts';
import { Pipeline } from '../pipeline.ts';
import type { Session } from '../raw-session.ts';

interface Named {
  /** N stands for the size. */
  readonly name: string;
  /** The smaller size. The row also runs at ten times this. 0 if it has no size. */
  readonly size: number;
  /** `root` exists, and belongs to one connection. */
  setUp?(root: string, size: number): Op[];
}

interface RequestRow extends Named {
  /** The requests of one cycle. */
  cycle(root: string, size: number): Op[];
}

interface VisitRow extends Named {
  /** Returns a function that runs one cycle on a new connection. */
  visitor(port: number, root: string, size: number): () => Promise<unknown>;
}

export type Row = RequestRow | VisitRow;

const ZXID_MAX_FIELDS = [0x7fffff, 0] as const;
const ANY_WATCHER = 3;
const RECURSIVE = 1;

function pathsOf(root: string, count: number, name = 'znode'): string[] {
  return Array.from({ length: count }, (_, index) => `${root}/${name}-${index}`);
}

/** The entry that admits the client comes last. */
function aclOf(count: number): Acl[] {
  const others = Array.from({ length: count - 1 }, (_, index) => {
    return { perms: Perms.ALL, scheme: 'digest', id: `user-${index}:${'x'.repeat(28)}` };
  });
  return [...others, ...OPEN_ACL_UNSAFE];
}

const children = (root: string, size: number) => pathsOf(root, size).map((path) => create(path));
const ephemerals = (root: string, size: number): Op[] =>
  pathsOf(root, size).map((path) => create(path, 0, CreateMode.EPHEMERAL));
const read = (path: string, watches = false): Op => op(OpCode.getData, path, watches);
const churn = (path: string, bytes: number): Op[] => [create(path, bytes), remove(path)];

function setAcl(path: string, count: number): Op {
  const fields = aclOf(count).flatMap(({ perms, scheme, id }) => [perms, scheme ?? '', id ?? '']);
  return op(OpCode.setACL, path, count, ...fields, -1);
}

function setWatches(paths: readonly string[]): Op {
  return { ...op(OpCode.setWatches, ...ZXID_MAX_FIELDS, paths, [], []), xid: Xid.SET_WATCHES };
}

/** As ReplicatedMergeTree commits a part, and later removes it. */
function insert(root: string, bytes: number): Op[] {
  const [block, entry, hash, part] = pathsOf(root, 4) as [string, string, string, string];
  return [
    multi([create(hash), remove(hash), create(block, 0, CreateMode.EPHEMERAL)]),
    multi([create(entry, bytes), create(hash, 20), create(part, bytes), remove(block)]),
    multi([entry, hash, part].map(remove)),
  ];
}

function setQuota(root: string): Op[] {
  const quota = `/zookeeper/quota${root}`;
  const limits = `${quota}/zookeeper_limits`;
  const text = Buffer.from('count=1000000,bytes=1000000000');
  const paths = [quota, limits, `${quota}/zookeeper_stats`];
  return [...paths.map((path) => create(path)), op(OpCode.setData, limits, text, -1)];
}

/** Opens a session, sends the requests, and closes the session. */
function sessionOf(port: number, ops: readonly Op[]): () => Promise<void> {
  return async () => {
    const pipeline = await Pipeline.open(port);
    if (ops.length > 0) await pipeline.prepare(ops)();
    await pipeline.close();
  };
}

const READS: readonly RequestRow[] = [
  ...[100, 50_000].map((size) => ({
    name: 'getData of N bytes',
    size,
    setUp: (root: string, bytes: number) => [setData(root, bytes)],
    cycle: (root: string) => [read(root)],
  })),
  {
    name: 'getData under N ACL entries',
    size: 5,
    setUp: (root, size) => [setAcl(root, size)],
    cycle: (root) => [read(root)],
  },
  {
    name: 'getACL of N entries',
    size: 5,
    setUp: (root, size) => [setAcl(root, size)],
    cycle: (root) => [op(OpCode.getACL, root)],
  },
  {
    name: 'exists with a watch, N non-ASCII letters',
    size: 10,
    setUp: (root, size) => [create(`${root}/${'é'.repeat(size)}`)],
    cycle: (root, size) => [op(OpCode.exists, `${root}/${'é'.repeat(size)}`, true)],
  },
  {
    name: 'getChildren of N',
    size: 2000,
    setUp: children,
    cycle: (root) => [op(OpCode.getChildren2, root, false)],
  },
  {
    name: 'getChildren of N between changes',
    size: 2000,
    setUp: children,
    cycle: (root) => {
      const list = op(OpCode.getChildren, root, false);
      return [create(`${root}/new`), list, remove(`${root}/new`), list];
    },
  },
  {
    name: 'getAllChildrenNumber of N',
    size: 2000,
    setUp: children,
    cycle: (root) => [op(OpCode.getAllChildrenNumber, root)],
  },
  {
    name: 'getEphemerals of N',
    size: 100,
    setUp: ephemerals,
    cycle: (root) => [op(OpCode.getEphemerals, root)],
  },
  {
    name: 'multiRead of N',
    size: 100,
    setUp: children,
    cycle: (root, size) => [
      multi(
        pathsOf(root, size).map((path) => read(path)),
        OpCode.multiRead,
      ),
    ],
  },
  {
    name: 'setWatches of N',
    size: 2000,
    setUp: children,
    cycle: (root, size) => [setWatches(pathsOf(root, size))],
  },
  {
    name: 'addWatch and removeWatches, depth N',
    size: 3,
    cycle: (root, size) => {
      const path = root + '/level'.repeat(size);
      return [op(OpCode.addWatch, path, RECURSIVE), op(OpCode.removeWatches, path, ANY_WATCHER)];
    },
  },
];

const WRITES: readonly RequestRow[] = [
  ...[100, 10_000].map((size) => ({
    name: 'setData of N bytes',
    size,
    cycle: (root: string, bytes: number) => [setData(root, bytes)],
  })),
  {
    name: 'setData of N bytes that fires a watch',
    size: 100,
    cycle: (root, size) => [read(root, true), setData(root, size)],
  },
  {
    name: 'create and delete of N bytes',
    size: 100,
    cycle: (root, size) => churn(`${root}/new`, size),
  },
  {
    name: 'create and delete, N non-ASCII letters',
    size: 10,
    cycle: (root, size) => churn(`${root}/${'é'.repeat(size)}`, 100),
  },
  {
    name: 'create and delete with N ACL entries',
    size: 5,
    cycle: (root, size) => [
      create(`${root}/new`, 100, CreateMode.PERSISTENT, aclOf(size)),
      remove(`${root}/new`),
    ],
  },
  { name: 'sync', size: 0, cycle: (root) => [op(OpCode.sync, root)] },
  { name: 'setACL of N entries', size: 5, cycle: (root, size) => [setAcl(root, size)] },
  {
    name: 'setACL of N entries that change',
    size: 5,
    cycle: (root, size) => [setAcl(root, size), setAcl(root, size + 1)],
  },
  {
    name: 'multis of N creates and N deletes',
    size: 100,
    cycle: (root, size) => [multi(children(root, size)), multi(pathsOf(root, size).map(remove))],
  },
  { name: 'multis like an INSERT of N bytes', size: 100, cycle: insert },
];

const SESSIONS: readonly VisitRow[] = [
  { name: 'opening and closing a session', size: 0, visitor: (port) => sessionOf(port, []) },
  {
    name: 'a session with N digest logins',
    size: 1,
    visitor: (port, _, size) => {
      const logins = pathsOf('user', size).map((user) => {
        return { ...op(OpCode.auth, 0, 'digest', `${user}:password`), xid: Xid.AUTH };
      });
      return sessionOf(port, logins);
    },
  },
  {
    name: 'a session that ends with N ephemerals',
    size: 100,
    visitor: (port, root, size) => sessionOf(port, [multi(ephemerals(root, size))]),
  },
  {
    name: 'reconnecting with N watches',
    size: 1000,
    setUp: children,
    visitor: (port, root, size) => {
      const ops = [setWatches(pathsOf(root, size))];
      let session: Session | undefined;
      return async () => {
        const pipeline = await Pipeline.open(port, session);
        ({ session } = pipeline);
        await pipeline.prepare(ops)();
        pipeline.disconnect();
      };
    },
  },
];

const WORDS: readonly VisitRow[] = ['wchs', 'wchc', 'wchp'].map((word) => ({
  name: `${word} with N watches for each session`,
  size: 1000,
  setUp: (root, size) => [...children(root, size), setWatches(pathsOf(root, size))],
  visitor: (port) => () => askWord(port, word),
}));

export const ROWS: readonly Row[] = [...READS, ...WRITES, ...SESSIONS, ...WORDS];

/** The common requests: a read, an update, a create, a delete and multis. */
function mix(root: string, bytes: number): Op[] {
  return [read(root), setData(root, bytes), ...churn(`${root}/new`, bytes), ...insert(root, bytes)];
}

export const WARM_UP: Row = { name: 'warm-up', size: 100, cycle: mix };

export const QUOTA_ROWS: readonly Row[] = [
  { name: 'writes of N bytes under a quota', size: 100, setUp: setQuota, cycle: mix },
];

export const AUDITED_ROWS: readonly Row[] = [
  { name: 'writes of N bytes with the audit log', size: 100, cycle: mix },
];
