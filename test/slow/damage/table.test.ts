/**
 * Applies each kind of damage to each kind of file, in each situation, on a simulated ensemble.
 * Every case must be repaired without an operator. ZABRA_REWRITE=1 writes the table in
 * docs/reference/repair.md.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DamageDrill, FILE_KINDS, type FileKind } from '#server/sim/damage-drill.test-kit.js';
import { DAMAGE_KINDS, type DamageKind } from '#server/sim/damage-kinds.js';
import { expectTable } from '../../local/tidy/generated-table.ts';

const SITUATIONS = [
  'stopped follower',
  'stopped leader',
  'lagging quorum',
  'running follower',
  'running leader',
] as const;
type Situation = (typeof SITUATIONS)[number];

const SCRUB_MS = 1000;
/** Long enough for any election. */
const WAIT_MS = 3000;

function cell(what: FileKind, kind: DamageKind, situation: Situation): string {
  const isRunning = situation.startsWith('running');
  if (what === 'zabra.intent' && isRunning) return '-';
  const drill = new DamageDrill({ scrubIntervalMs: SCRUB_MS });
  const leader = drill.leader();
  const [follower = 0, lagging = 0] = drill.sids.filter((sid) => sid !== leader);
  const victim = situation.endsWith('leader') ? leader : follower;
  if (situation === 'lagging quorum') {
    drill.server(lagging).kill();
    drill.writeSome();
    drill.run(WAIT_MS);
    drill.server(leader).kill();
  }
  if (!isRunning) drill.server(victim).kill();
  const file = drill.damage(victim, what, kind);
  let waits = false;
  if (situation === 'lagging quorum') {
    drill.start(victim, lagging);
    drill.run(WAIT_MS);
    drill.expectEverything();
    waits = drill.leader() < 0;
  }
  drill.start();
  drill.settle();
  drill.expectEverything();
  drill.run(2 * SCRUB_MS);
  const outcome = outcomeOf(drill, victim);
  drill.writeSome();
  expectRepaired(
    drill,
    victim,
    (name) =>
      (drill.server(victim).disk.file('log', name) ??
        drill.server(victim).disk.file('snap', name)) === file,
  );
  return waits ? `waits, ${outcome}` : outcome;
}

function outcomeOf(drill: DamageDrill, sid: number): string {
  if (drill.hasSaid(sid, 'Repaired the history from the leader')) return 'leader';
  return drill.metric(sid, 'zabra_repairs') > 0 ? 'scrub' : 'no loss';
}

/** Asserts that the victim has no damaged file left and can restart from its own files. */
function expectRepaired(
  drill: DamageDrill,
  sid: number,
  isStruck: (name: string) => boolean,
): void {
  const names = [...drill.namesIn(sid, 'log'), ...drill.namesIn(sid, 'snap')];
  const left = names.filter((name) => isStruck(name) && /^(?:log|snapshot)\./.test(name));
  assert.deepEqual(left, []);
  for (const server of drill.ensemble.servers) server.cutPower();
  drill.ensemble.checkers.durability.isRepaired = true;
  drill.start(sid, sid === 1 ? 2 : 1);
  drill.settle();
  drill.expectEverything();
}

test('every kind of damage to every kind of file is repaired, as repair.md says', () => {
  const lines = [
    ['file', 'damage', ...SITUATIONS],
    Array<string>(2 + SITUATIONS.length).fill('---'),
  ];
  for (const what of FILE_KINDS) {
    const kindsByOutcome = new Map<string, DamageKind[]>();
    for (const kind of DAMAGE_KINDS) {
      const outcomes = SITUATIONS.map((situation) => {
        try {
          return cell(what, kind, situation);
        } catch (error) {
          throw new Error(`${what}, ${kind}, ${situation}: ${String(error)}`, { cause: error });
        }
      }).join(' | ');
      kindsByOutcome.set(outcomes, [...(kindsByOutcome.get(outcomes) ?? []), kind]);
    }
    for (const [outcomes, kinds] of kindsByOutcome) {
      const file = what.includes(' ') ? what : `\`${what}\``;
      lines.push([file, kinds.length === DAMAGE_KINDS.length ? 'any' : kinds.join(', '), outcomes]);
    }
  }
  expectTable(
    'docs/reference/repair.md',
    'damage',
    lines.map((line) => `| ${line.join(' | ')} |`).join('\n'),
  );
});
