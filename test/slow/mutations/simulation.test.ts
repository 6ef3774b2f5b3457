/**
 * Tests the simulation: each mutation in `mutations.test-kit` is applied to a temporary copy of the
 * build, and some seed or scripted test must detect it. The shipped code is not modified and has no
 * hooks for this.
 */

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { type Bug, MUTATIONS, type Mutation } from '#server/sim/mutations.test-kit.js';
import { PROXY_MUTATIONS } from '#server/sim/proxy/mutations.test-kit.js';
import { SCARCITY_MUTATIONS } from '#server/sim/scarcity/mutations.test-kit.js';
import { SICK_MEMBER_MUTATIONS } from '#server/sim/scarcity/sick-member-mutations.test-kit.js';
import { SCRIPTED_MUTATIONS } from '#server/sim/scripted-mutations.test-kit.js';
import { TIMING_MUTATIONS } from '#server/sim/timing/mutations.test-kit.js';
import { oneIn } from '../../integration/process/sampled.ts';
import { ROOT } from '../../integration/process/server-process.ts';

const DIST = path.join(ROOT, 'packages/server/dist');
const NODE_MODULES = path.join(ROOT, 'node_modules');
const SEED_COUNT = 400;

function mutatedText({ file, find, replace }: Bug): string {
  const parts = fs.readFileSync(path.join(DIST, file), 'utf8').split(find);
  assert.equal(parts.length, 2, `"${find}" stands once in ${file}`);
  return parts.join(replace);
}

function mutatedCopy(mutation: Bug): string {
  const root = fs.mkdtempSync(path.join(os.tmpdir(), 'zabra-mutation-'));
  fs.symlinkSync(NODE_MODULES, path.join(root, 'node_modules'));
  fs.writeFileSync(path.join(root, 'package.json'), '{ "type": "module" }');
  const isWanted = (source: string) => !/\.test\.|\.map$|\.d\.ts$|\.tsbuildinfo$/.test(source);
  fs.cpSync(DIST, path.join(root, 'dist'), { recursive: true, filter: isWanted });
  fs.writeFileSync(path.join(root, 'dist', mutation.file), mutatedText(mutation));
  return root;
}

function simulationOf(mutation: Mutation): [string, string] {
  const { hasTiming, hasScarcity, hasSickMember, hasDamage, isAged } = mutation;
  if (isAged) return ['aged-run.js', 'simulateAged'];
  if (hasTiming) return ['timing/timing-run.js', 'simulateTiming'];
  if (mutation.hasProxy) return ['proxy/proxy-run.js', 'simulateProxy'];
  if (hasScarcity) return ['scarcity/scarcity-run.js', 'simulateFloods'];
  if (hasSickMember) return ['scarcity/sick-member-run.js', 'simulateSickMember'];
  return ['simulation.js', hasDamage ? 'simulateDamage' : 'simulate'];
}

/**
 * Runs seeds in a process of its own until one violates the mutation's property; null if none does.
 * A bug may violate other properties in earlier seeds.
 */
function hunt(root: string, mutation: Mutation): number | null {
  const { firstSeed = 1, plan, episode, property } = mutation;
  const choice = plan ? `plans.${plan}(seed)` : JSON.stringify(episode && [episode]);
  const plans = pathToFileURL(path.join(root, 'dist/sim/quiet-plan.test-kit.js')).href;
  const [file, name] = simulationOf(mutation);
  const simulation = pathToFileURL(path.join(root, 'dist/sim', file)).href;
  const script = `
    import { ${name} as simulate } from ${JSON.stringify(simulation)};
    import * as plans from ${JSON.stringify(plans)};
    let found = null;
    for (let seed = ${firstSeed}; seed < ${firstSeed + SEED_COUNT} && found === null; seed++) {
      const { failure } = simulate(seed, null, ${choice});
      if (failure !== null && ${property}.test(failure.property)) found = seed;
    }
    process.stdout.write(JSON.stringify(found));
  `;
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', script], {
    encoding: 'utf8',
  });
  return JSON.parse(output) as number | null;
}

const all = [
  ...MUTATIONS,
  ...TIMING_MUTATIONS,
  ...PROXY_MUTATIONS,
  ...SCARCITY_MUTATIONS,
  ...SICK_MEMBER_MUTATIONS,
];

describe('simulate, with an injected bug', () => {
  it('can apply every mutation, including those outside the sample', () => {
    for (const mutation of [...all, ...SCRIPTED_MUTATIONS]) mutatedText(mutation);
  });

  for (const mutation of oneIn(8, all)) {
    it(`detects the broken rule: ${mutation.rule}`, (t) => {
      const root = mutatedCopy(mutation);
      try {
        const found = hunt(root, mutation);
        assert.ok(found !== null, `none of ${SEED_COUNT} seeds violates ${mutation.property}`);
        t.diagnostic(`seed ${found}: ${mutation.rule}`);
      } finally {
        fs.rmSync(root, { recursive: true });
      }
    });
  }
});

describe('a scripted test, with an injected bug', () => {
  for (const mutation of oneIn(8, SCRIPTED_MUTATIONS)) {
    it(`detects the broken rule: ${mutation.rule}`, () => {
      const root = mutatedCopy(mutation);
      try {
        const test = path.join(root, 'dist', mutation.test);
        fs.copyFileSync(path.join(DIST, mutation.test), test);
        const env = { ...process.env, NODE_TEST_CONTEXT: undefined };
        const { stdout } = spawnSync(process.execPath, [test], { env, encoding: 'utf8' });
        assert.match(stdout, /code: 'ERR_ASSERTION'/);
      } finally {
        fs.rmSync(root, { recursive: true });
      }
    });
  }
});
