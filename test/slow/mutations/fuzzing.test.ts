/**
 * Tests the fuzzer: each mutation in `fuzz/mutations.ts` is applied to a copy of the build, and a
 * short run must detect it. The shipped code is not modified and has no hooks for this.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { oneIn } from '../../integration/process/sampled.ts';
import { ROOT } from '../../integration/process/server-process.ts';
import { type Edit, MUTATIONS } from '../../local/fuzz/mutations.ts';

const INPUTS_MAX = 20_000;
const SEED = 1;

function copyOfBuild(): string {
  const root = mkdtempSync(join(tmpdir(), 'zabra-fuzz-mutation-'));
  const isWanted = (source: string) => !/\.test\.|\.map$|\.d\.ts$|\.tsbuildinfo$/.test(source);
  for (const name of ['protocol', 'client', 'server']) {
    const from = join(ROOT, 'packages', name);
    const to = join(root, 'packages', name);
    cpSync(join(from, 'dist'), join(to, 'dist'), { recursive: true, filter: isWanted });
    cpSync(join(from, 'package.json'), join(to, 'package.json'));
  }
  for (const name of ['local/fuzz', 'integration/differential']) {
    const dist = join('test/dist', name);
    cpSync(join(ROOT, dist), join(root, dist), { recursive: true, filter: isWanted });
  }
  mkdirSync(join(root, 'node_modules/@zabra'), { recursive: true });
  symlinkSync('../../packages/protocol', join(root, 'node_modules/@zabra/protocol'));
  symlinkSync('../../packages/client', join(root, 'node_modules/@zabra/client'));
  for (const name of ['hysnappy', 'prom-client']) {
    symlinkSync(join(ROOT, 'node_modules', name), join(root, 'node_modules', name));
  }
  cpSync(join(ROOT, 'package.json'), join(root, 'package.json'));
  return root;
}

function breakRule(root: string, { file, find, replace }: Edit): void {
  const path = join(root, 'packages', file);
  const parts = readFileSync(path, 'utf8').split(find);
  assert.equal(parts.length, 2, `"${find}" stands once in ${file}`);
  writeFileSync(path, parts.join(replace));
}

/** Fuzzes the mutated copy in a child process. Returns the finding, or '' if there is none. */
function hunt(root: string, server: string): string {
  const of = (file: string) =>
    JSON.stringify(pathToFileURL(join(root, 'test/dist/local/fuzz', file)).href);
  const script = `
    import { runLane } from ${of('lane.js')};
    import { serverKind } from ${of('servers.js')};
    const { failure } = await runLane({
      kind: serverKind(${JSON.stringify(server)}),
      seed: ${SEED},
      count: ${INPUTS_MAX},
      until: -1,
      sampleCount: 0,
      onBatch: () => undefined,
    });
    process.stdout.write(failure === null ? '' : failure.message);
  `;
  return execFileSync(process.execPath, ['--input-type=module', '-e', script], {
    encoding: 'utf8',
  });
}

describe('fuzzing a server with an injected bug', () => {
  it('finds nothing without a mutation', () => {
    const root = copyOfBuild();
    try {
      assert.equal(hunt(root, 'small'), '');
    } finally {
      rmSync(root, { recursive: true });
    }
  });

  for (const mutation of oneIn(8, MUTATIONS)) {
    it(`detects the broken rule: ${mutation.rule}`, () => {
      const root = copyOfBuild();
      try {
        for (const edit of [mutation, ...(mutation.also ?? [])]) breakRule(root, edit);
        assert.match(hunt(root, mutation.server), mutation.says);
      } finally {
        rmSync(root, { recursive: true });
      }
    });
  }
});
