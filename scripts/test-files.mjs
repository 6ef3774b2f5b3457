/**
 * Samples test files, and decides which share a process. The list comes from the sources, so
 * a stale compiled test is not run, and a test that was not compiled fails.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const LOADER = new URL('load-tests.mjs', import.meta.url).href;

/**
 * These tests use no clock, I/O or global state, so they cannot disturb each other. Loading and
 * optimizing the code costs more than most of them, so each match gets one process.
 */
const SHARING = [
  /^packages\/protocol\/src/,
  /^packages\/client\/src\/session/,
  /^packages\/server\/src\/(?:log|ops|sim|tree|zab|peer\/(?:clients|overload)|peer)(?=\/)/,
  /^test\/local\/tidy/,
];

/**
 * One file in `period`, or all of them without a seed. The choice ignores the last digits of the
 * seed, by which the files choose the rows of their tables.
 */
export function sampleOf(files, seed, period) {
  if (seed === undefined) return files;
  if (!/^\d+$/.test(seed)) throw new Error(`ZABRA_SAMPLE_SEED is "${seed}", expected a number`);
  const offset = Math.floor(Number(seed) / 1000);
  return files.filter((_, index) => (index + offset) % period === 0);
}

function compiledFileOf(source) {
  const compiled = source
    .replace(/^(packages\/\w+)\/src\//, '$1/dist/')
    .replace(/^test\//, 'test/dist/')
    .replace(/^bench\//, 'bench/dist/bench/');
  return resolve(compiled.replace(/\.ts$/, '.js'));
}

/** Calls `use` with a map from the file that each process runs to its name in the report. */
export async function withEntryFiles(sources, use) {
  const groups = new Map();
  for (const source of sources) {
    const name = SHARING.map((pattern) => pattern.exec(source)?.[0]).find(Boolean) ?? source;
    groups.set(name, [...(groups.get(name) ?? []), compiledFileOf(source)]);
  }
  const directory = mkdtempSync(join(tmpdir(), 'zabra-tests-'));
  const entries = [...groups].map(([name, files], index) => {
    const entry = join(directory, `${index}.mjs`);
    const urls = JSON.stringify(files.map((file) => pathToFileURL(file)));
    writeFileSync(entry, `import { load } from '${LOADER}';\nload(${urls});\n`);
    return [entry, name];
  });
  try {
    return await use(new Map(entries));
  } finally {
    rmSync(directory, { recursive: true });
  }
}
