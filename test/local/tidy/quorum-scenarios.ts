/**
 * The scenarios that broke real implementations (quorum-protocol.md 22). `tidy.test.ts` checks that
 * each has a row in docs/internals/zab.md, an ensemble simulation test whose name starts with its
 * ID, and, if it can be reproduced with Apache members, a test with those.
 */

import type { NamedTest } from './client-traps.ts';

interface Scenario {
  readonly tickets: readonly number[];
  readonly rule: string;
  /** Why the scenario cannot be reproduced with Apache members; null if it can. */
  readonly notStaged: string | null;
}

const WINDOW = 'the window is inside one process, so no external fault hits it reliably';

/** In the order of their ids, from S1. */
export const QUORUM_SCENARIOS: readonly Scenario[] = [
  { tickets: [2845], rule: 'a vote has the last zxid in the log', notStaged: null },
  { tickets: [1549, 4837], rule: 'no snapshot keeps what TRUNC removes', notStaged: null },
  {
    tickets: [3642, 5094],
    rule: 'state that is not on disk is dropped when the role ends',
    notStaged: WINDOW,
  },
  { tickets: [3911, 4646], rule: 'sync before the ACK of NEWLEADER', notStaged: WINDOW },
  {
    tickets: [3104],
    rule: 'SNAP is a point-in-time snapshot, and NEWLEADER follows it',
    notStaged: null,
  },
  { tickets: [4685], rule: 'the ACK of NEWLEADER comes first', notStaged: null },
  { tickets: [4394], rule: 'no COMMIT between NEWLEADER and UPTODATE', notStaged: null },
  { tickets: [4712, 4541, 4502], rule: 'no writer outlives its role', notStaged: null },
  { tickets: [2846, 1154, 2832], rule: 'SNAP invalidates the earlier history', notStaged: null },
  {
    tickets: [4643],
    rule: 'persist the history, then the epoch, then send ACK',
    notStaged: WINDOW,
  },
  {
    tickets: [4882, 2745, 3701],
    rule: 'a disk failure stops the process',
    notStaged: "it involves only Zabra's disk, whose failure is simulated",
  },
  {
    tickets: [2307, 2354, 4269],
    rule: 'epoch files are repaired if a crash explains their state',
    notStaged: "it involves only Zabra's files, and the power failure is simulated",
  },
  {
    tickets: [3023, 4785],
    rule: 'synchronized transactions are applied before the ACK',
    notStaged: null,
  },
  { tickets: [4925], rule: 'the committed log has no gaps', notStaged: null },
  {
    tickets: [2418],
    rule: "no transaction is missed between planning a learner's sync and registering it",
    notStaged: null,
  },
  { tickets: [3526, 4352], rule: 'read-only mode does not modify the history', notStaged: null },
  {
    tickets: [4203, 2029],
    rule: 'losing the quorum port ends the role',
    notStaged: 'an open port cannot be taken from a running process',
  },
  {
    tickets: [2164, 3756, 3320, 2836],
    rule: 'connection attempts do not delay votes',
    notStaged: null,
  },
  { tickets: [1732, 1805, 1818], rule: 'a late joiner finds the leader', notStaged: null },
  { tickets: [3769], rule: 'a malformed vote is dropped', notStaged: null },
  {
    tickets: [1277],
    rule: 'an epoch ends before its counter overflows',
    notStaged:
      'it takes four billion writes; a unit test covers a Zabra leader with Apache followers',
  },
  { tickets: [4708, 2819, 3829], rule: 'all members use the same configuration', notStaged: null },
  {
    tickets: [4689],
    rule: 'a snapshot contains every ACL that it references',
    notStaged: 'the fault is in files that Apache wrote, which are test data of `log` and `tree`',
  },
  {
    tickets: [4886],
    rule: 'authenticate with SASL to every member, including observers',
    notStaged: null,
  },
];

const SIMULATED = 'packages/server/src/sim/';
const STAGED = 'test/integration/interop/';
const NAMED = /^S\d+(?:, S\d+)*: /;

/** The scenario's tests in `folder`. */
function testsOf(index: number, folder: string, tests: readonly NamedTest[]): readonly NamedTest[] {
  return tests.filter(({ path, name }) => {
    const head = NAMED.exec(name)?.[0] ?? '';
    return path.startsWith(folder) && head.match(/\d+/g)?.includes(String(index + 1));
  });
}

/** Describes each missing or superfluous entry in a sentence. */
export function scenarioFaults(tests: readonly NamedTest[]): string[] {
  return QUORUM_SCENARIOS.flatMap(({ notStaged }, index) => {
    const faults: string[] = [];
    const id = `S${index + 1}`;
    if (testsOf(index, SIMULATED, tests).length === 0) faults.push(`${id} is not simulated`);
    const isStaged = testsOf(index, STAGED, tests).length > 0;
    if (isStaged && notStaged !== null) faults.push(`${id} is staged and excused`);
    if (!isStaged && notStaged === null) faults.push(`${id} is neither staged nor excused`);
    return faults;
  });
}

/** The table rows for docs/internals/zab.md. */
export function scenarioRows(tests: readonly NamedTest[]): string {
  const links = (index: number, folder: string): string => {
    const found = testsOf(index, folder, tests);
    const named = found.map(
      // Omit the interpolated suffix of a table-driven test's name.
      ({ path, name }) =>
        `[${name.replace(/^.*?: /, '').replace(/,? ?:? ?\$\{.*/, '')}](../../${path})`,
    );
    return named.join('; ');
  };
  const rows = QUORUM_SCENARIOS.map(({ tickets, rule, notStaged }, index) => {
    const staged = links(index, STAGED);
    const simulated = links(index, SIMULATED);
    const numbers = tickets.join(', ');
    return `| S${index + 1} | ${numbers} | ${rule} | ${simulated} | ${staged || notStaged} |`;
  });
  const head = '| id | tickets | rule | in simulation | with members of Apache |';
  return [head, '| --- | --- | --- | --- | --- |', ...rows].join('\n');
}
