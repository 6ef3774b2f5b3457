/** The rules of the comparison with Apache. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { Noticed } from './clients.ts';
import type { Observation } from './observation.ts';
import { ROLES } from './testbed.ts';
import { differences, doesRowDiffer, exitStatusOf } from './verdict.ts';

const QUIET: Noticed = {
  errors: {},
  disconnections: 0,
  expiries: 0,
  short: { disconnections: 0, expiries: 0 },
  stallMs: 0,
  longStallMs: 0,
  hasExited: false,
  requestsPerSecond: 30,
  writtenBytesPerSecond: 500,
};

/** The follower is the sick member. */
function observation(leader: Partial<Noticed>, follower: Partial<Noticed> = {}): Observation {
  const members = ROLES.map((role, index) => ({
    ...QUIET,
    ...[leader, follower][index],
    role,
    sid: index + 1,
    isHealthy: role !== 'follower',
  }));
  return { members, evidence: [], clientLagMs: 0 };
}

it('Zabra differs only where the clients of a running member fare worse', () => {
  const cases: [zabra: Partial<Noticed>, apache: Partial<Noticed>, expected: string[]][] = [
    [{ errors: { SYSTEMERROR: 1 } }, {}, ['errors']],
    [{ errors: { SYSTEMERROR: 1, CONNECTIONLOSS: 1 } }, { errors: { CONNECTIONLOSS: 2 } }, []],
    [{ disconnections: 2, expiries: 1 }, { disconnections: 1 }, ['disconnections', 'expiries']],
    [{ hasExited: true }, {}, ['exits']],
    [{ stallMs: 1400 }, { stallMs: 1000 }, []],
    [{ stallMs: 1401 }, { stallMs: 1000 }, ['stall']],
    [{}, { disconnections: 3, stallMs: 9000 }, []],
  ];
  for (const [zabra, apache, expected] of cases) {
    assert.deepEqual(differences(observation(zabra), observation(apache)), expected);
    const sick = [observation({}, zabra), observation({}, apache)] as const;
    assert.deepEqual(
      differences(...sick),
      expected.map((name) => `${name} on the sick member`),
    );
    assert.deepEqual(differences(...sick, true), []);
  }
});

it('the sick member may lose short sessions, but only in a long stall', () => {
  const lost = { errors: { CONNECTIONLOSS: 2 }, short: { disconnections: 2, expiries: 0 } };
  const cases: [zabra: Partial<Noticed>, count: number][] = [
    [{ ...lost, disconnections: 2, stallMs: 3400 }, 0],
    [{ ...lost, disconnections: 2, stallMs: 3300 }, 2],
    [{ ...lost, disconnections: 3, stallMs: 3400 }, 2],
    [{ ...lost, disconnections: 2, stallMs: 9000, longStallMs: 1400 }, 0],
    [{ ...lost, disconnections: 2, stallMs: 3400, longStallMs: 1401 }, 1],
    [{ stallMs: 9000, longStallMs: 1400 }, 1],
  ];
  const apache = observation({}, { stallMs: 4000, longStallMs: 1000 });
  for (const [zabra, count] of cases) {
    const found = differences(observation({}, zabra), apache);
    assert.equal(found.length, count);
  }
});

it('a row that differs is repeated until two runs agree', () => {
  const cases: [runs: boolean[], expected: boolean | null][] = [
    [[], null],
    [[false], false],
    [[true], null],
    [[true, true], true],
    [[true, false], null],
    [[true, false, true], true],
    [[true, false, false], false],
  ];
  for (const [runs, expected] of cases) assert.equal(doesRowDiffer(runs), expected, `${runs}`);
});

it('the exit status names the gravest verdict', () => {
  assert.equal(exitStatusOf(['same']), 0);
  assert.equal(exitStatusOf(['same', 'notMeasured']), 2);
  assert.equal(exitStatusOf(['notMeasured', 'worse']), 1);
});
