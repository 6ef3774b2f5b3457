/**
 * Generates the tables of docs/internals/protocol.md from the protocol's tables, the operations'
 * metadata, and the names of the tests that cover each operation.
 */

import {
  AddWatchMode,
  CreateMode,
  ERROR_TABLE,
  EventType,
  errorName,
  KeeperState,
  ListType,
  OPERATION_TABLE,
  OPERATIONS,
  type OpName,
  Perms,
  RECORD_TABLE,
  WatcherType,
  Xid,
} from '@zabra/protocol';
import { GENERAL_REFUSALS, type GeneralRefusal } from './base/general-refusals.ts';
import { FACTS } from './operation-facts.test-kit.ts';
import type { OperationFacts } from './base/operation-facts.ts';

/** For each operation, a test file under packages/server/src and the name of a test in it. */
export const OPERATION_TESTS: Readonly<Record<OpName, readonly [file: string, name: string]>> = {
  notification: ['ops/watches.test.ts', 'events of one change come in the order of the protocol'],
  create: ['ops/create.test.ts', 'create returns the error code of the first failed check'],
  delete: ['ops/delete.test.ts', 'delete returns the error code of the first failed check'],
  exists: ['ops/reads.test.ts', 'a read returns the error code of the first failed check'],
  getData: [
    'ops/reads.test.ts',
    'exists and getData return the Stat, and getData also returns the data unchanged',
  ],
  setData: ['ops/delete.test.ts', 'setData returns the error code of the first failed check'],
  getACL: ['ops/reads.test.ts', 'getACL needs READ or ADMIN'],
  setACL: ['ops/delete.test.ts', 'setACL returns the error code of the first failed check'],
  getChildren: [
    'ops/reads.test.ts',
    'getChildren returns names and never a null vector, and getChildren2 adds the Stat',
  ],
  sync: ['peer/clients/reply-forms.test.ts', 'trap 54: sync accepts any path except null'],
  ping: [
    'peer/clients/requests.test.ts',
    'is answered with xid -2 regardless of its own xid, and keeps the session alive',
  ],
  getChildren2: ['ops/reads.test.ts', 'a read returns the error code of the first failed check'],
  check: [
    'ops/delete.test.ts',
    'the check operation returns the error code of the first failed validation',
  ],
  multi: [
    'ops/multi.test.ts',
    'the operations of a multi see each other, share zxid and time, and reply in order',
  ],
  create2: [
    'ops/create.test.ts',
    'create returns the path, and create2 and createContainer also return the Stat',
  ],
  reconfig: [
    'ops/reconfig.test.ts',
    'updates the configuration znode, and returns its data and Stat',
  ],
  checkWatches: [
    'ops/watches.test.ts',
    'checkWatches and removeWatches support all five watcher types',
  ],
  removeWatches: [
    'ops/watches.test.ts',
    'trap 52: removing a persistent watch also stops its child events',
  ],
  createContainer: [
    'ops/create.test.ts',
    'the opcode and the flags together determine the znode type',
  ],
  deleteContainer: [
    'ops/delete.test.ts',
    'deleteContainer deletes only empty containers and TTL znodes',
  ],
  createTTL: [
    'ops/create.test.ts',
    'trap 28: createTTL without TTL flags and with a negative ttl is not logged',
  ],
  multiRead: [
    'ops/reads.test.ts',
    'trap 53: multiRead returns a separate result for each read, and sets no watch',
  ],
  auth: ['peer/clients/requests.test.ts', 'applies to later requests, but not to earlier ones'],
  setWatches: [
    'ops/set-watches.test.ts',
    'trap 50: setWatches compares mzxid for data and pzxid for children',
  ],
  sasl: [
    'peer/clients/authentication.test.ts',
    'adds the identity that it proves, and echoes xids with zxid 0',
  ],
  getEphemerals: [
    'ops/reads.test.ts',
    'getEphemerals lists the ephemerals of the session that match a string prefix',
  ],
  getAllChildrenNumber: [
    'ops/reads.test.ts',
    'getAllChildrenNumber counts all descendants, and requires READ only on the top znode',
  ],
  setWatches2: [
    'ops/set-watches.test.ts',
    'trap 49: restored persistent watches replay no missed events, but fire on new ones',
  ],
  addWatch: ['ops/watches.test.ts', 'addWatch accepts any non-null path, but only known modes'],
  whoAmI: ['ops/reads.test.ts', 'whoAmI formats each identity according to its scheme'],
  filteredList: [
    'ops/keeper-reads.test.ts',
    'a filtered list names the children of one kind, with the Stat of the parent',
  ],
  checkNotExists: ['ops/keeper-reads.test.ts', 'checkNotExists on its own is a read'],
  createIfNotExists: [
    'ops/keeper-writes.test.ts',
    'createIfNotExists creates a missing znode, and leaves an existing one unchanged',
  ],
  removeRecursive: [
    'ops/keeper-writes.test.ts',
    'a subtree above the znode limit of the client gives NOTEMPTY, and nothing is deleted',
  ],
  filteredListWithStatsAndData: [
    'ops/keeper-reads.test.ts',
    'listing the type, Stat or data of a child requires READ on that child',
  ],
  createSession: [
    'ops/sessions.test.ts',
    'createSession registers the session under the id in the transaction header',
  ],
  closeSession: [
    'ops/sessions.test.ts',
    'closeSession removes the session and only its own ephemerals, committed or pending',
  ],
  error: [
    'ops/replicated-state.test.ts',
    'trap 20: a refused write is an error txn without a digest, and advances the zxid',
  ],
};

/** Returns the table for each `<!-- table: name -->` marker in the document. */
export function protocolTables(): ReadonlyMap<string, string> {
  return new Map([
    ['operations', operations()],
    ['records', records()],
    ['errors', errors()],
    ['numbers', numbers()],
  ]);
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
}

const code = (text: string): string => `\`${text}\``;
const unique = (texts: readonly string[]): string => [...new Set(texts)].join(', ');

function factsOf(opcode: number): readonly OperationFacts[] {
  return FACTS.filter((facts) => facts.opcode === opcode);
}

function operations(): string {
  const head = ['number', 'operation', 'sent by', 'request', 'reply', 'permission', 'errors'];
  const rows = OPERATIONS.map(({ name, opcode }) => {
    const facts = factsOf(opcode);
    const { request, reply, since } = OPERATION_TABLE[name];
    const [file, test] = OPERATION_TESTS[name];
    return [
      String(opcode),
      code(name),
      unique(facts.map(sender)) || 'not a request',
      body(request),
      body(reply),
      unique(facts.map(permission)),
      unique(facts.flatMap((one) => one.errors.map(errorName))),
      since,
      `[${test}](../../packages/server/src/${file})`,
    ];
  });
  return table([...head, 'since', 'test'], rows);
}

function sender(facts: OperationFacts): string {
  const inMulti = 'inMulti' in facts && facts.inMulti ? 'multi' : '';
  if (!('admission' in facts)) return 'client';
  if (facts.admission === 'sub') return inMulti;
  if (facts.admission === 'server') return 'servers';
  return inMulti === '' ? 'client' : `client, ${inMulti}`;
}

function body(name: string): string {
  if (name === 'none') return '';
  return name === 'multi' ? 'a list' : code(name);
}

function permission({ permission: rule }: OperationFacts): string {
  if (rule === null) return '';
  if (rule === 'parts') return 'as required by each operation';
  const names = Object.entries(Perms).filter(
    ([name, bit]) => name !== 'ALL' && (rule.perms & bit) !== 0,
  );
  const place = rule.on.startsWith('/') ? code(rule.on) : `the ${rule.on}`;
  return `${names.map(([name]) => name).join(' or ')} on ${place}`;
}

function records(): string {
  const rows = Object.entries(RECORD_TABLE).map(([name, fields]) => [code(name), code(fields)]);
  return table(['record', 'fields'], rows);
}

function errors(): string {
  const general: ReadonlyMap<string, GeneralRefusal> = new Map(Object.entries(GENERAL_REFUSALS));
  const rows = ERROR_TABLE.map(({ code: number, name }) => {
    const refusing = OPERATIONS.filter(({ opcode }) =>
      factsOf(opcode).some((facts) => facts.errors.includes(number)),
    );
    const listing = refusing.map((operation) => code(operation.name)).join(', ');
    return [String(number), name, listing, general.get(name)?.when ?? ''];
  });
  return table(
    ['number', 'error', 'operations that return it', 'when the server itself returns it'],
    rows,
  );
}

function numbers(): string {
  const list = (values: Readonly<Record<string, number>>): string =>
    Object.entries(values)
      .toSorted(([, a], [, b]) => a - b)
      .map(([name, value]) => `${value} ${name}`)
      .join(', ');
  return table(
    ['field', 'values'],
    [
      ['xid (reserved values)', list(Xid)],
      ['flags in a create request', list(CreateMode)],
      ['perms in an ACL entry (bit mask)', list(Perms)],
      ['mode in addWatch', list(AddWatchMode)],
      ['type in checkWatches and removeWatches', list(WatcherType)],
      ['event type (servers send 1 to 4)', list(EventType)],
      ['event state (servers send 3)', list(KeeperState)],
      ['listType in a filtered list', list(ListType)],
    ],
  );
}
