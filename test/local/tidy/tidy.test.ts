/**
 * Checks the style rules that the compiler and the linter cannot. The linter covers
 * function length, the number of imports, and global sources of nondeterminism. STYLE.md has the
 * rules and their reasons.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { acknowledgements } from './acknowledgements.ts';
import { CHANGES_IN_3_10, changeRows } from './changes-in-3-10.ts';
import { CLIENT_TRAPS, namedTests, trapOf, trapRows } from './client-traps.ts';
import { expectTable } from './generated-table.ts';
import {
  folderCycles,
  importsOf,
  importViolation,
  MODULES,
  moduleOf,
  moduleOfFolder,
  resolveImport,
} from './modules.ts';
import { scenarioFaults, scenarioRows } from './quorum-scenarios.ts';
import { RECOMMENDATIONS, recommendationRows } from './recommendations.ts';
import { exists, isTest, isTypeScript, matches, readSources, type Source } from './sources.ts';
import { bannedWords } from './words.ts';

const COLUMNS_MAX = 100;
/** The packages' public entry points. */
const ENTRY_POINTS = [
  'packages/protocol/src/index.ts',
  'packages/client/src/index.ts',
  'packages/client/src/session/index.ts',
  'packages/server/src/testing/index.ts',
];

const sources = readSources();
const byPath: ReadonlyMap<string, Source> = new Map(sources.map((source) => [source.path, source]));
const code = sources.filter(({ path }) => /\.(?:tsx?|mjs|sh)$/.test(path));
const moduleSources = code.filter(({ path }) => isTypeScript(path) && moduleOf(path) !== undefined);

function expectNone(broken: readonly string[]): void {
  if (broken.length > 0) assert.fail(`Found ${broken.length}\n${broken.join('\n')}`);
}

/** The rule holds when no source breaks it; the message lists all that do. */
function rule(
  name: string,
  evaluated: readonly Source[],
  evaluate: (source: Source) => string[],
): void {
  test(name, () => {
    assert.notEqual(evaluated.length, 0, 'The rule judged no file at all');
    expectNone(evaluated.flatMap(evaluate));
  });
}

rule(`no line is longer than ${COLUMNS_MAX} columns`, code, ({ path, text }) => {
  const lines = text.split('\n').map((line, index) => ({ line, number: index + 1 }));
  return lines
    .filter(({ line }) => [...line].length > COLUMNS_MAX)
    .map(({ number }) => `${path}:${number}`);
});

rule('only the entry points of packages are called index', moduleSources, ({ path }) => {
  return path.endsWith('/index.ts') && !ENTRY_POINTS.includes(path) ? [path] : [];
});

rule('no text speaks of unfinished business, one machine or its own making', sources, bannedWords);

rule('a module imports only the modules below it', moduleSources, (source) => {
  return importsOf(source).flatMap((specifier) => {
    const reason = importViolation(source, specifier);
    return reason === null ? [] : [`${source.path} imports ${specifier}: ${reason}`];
  });
});

test('folders have no import cycles', () => {
  expectNone(folderCycles(moduleSources.filter(({ path }) => !isTest(path))));
  const cycle = [
    { path: 'a/one.ts', text: "import type { B } from '../b/two.ts';" },
    { path: 'b/three.ts', text: "import { c } from '../a/four.ts';" },
  ];
  assert.equal(folderCycles(cycle).length, 2);
});

test('project references name only the modules below', () => {
  for (const [name, { folder, below, usesNode }] of MODULES) {
    if (!name.includes('/')) continue;
    const config = byPath.get(`${folder}/tsconfig.json`) ?? assert.fail(`${name} has no config`);
    const { compilerOptions, references } = JSON.parse(config.text) as {
      compilerOptions: { types: string[] };
      references: { path: string }[];
    };
    assert.deepEqual(compilerOptions.types, usesNode ? ['node'] : [], name);
    for (const { path } of references) {
      const target = moduleOfFolder(resolveImport(`${folder}/x`, path));
      assert.ok(target !== undefined && below.includes(target), `${name} references ${path}`);
    }
  }
});

test('every source is reachable from an entry point, or is used only by tests', () => {
  const reached = new Set<string>();
  const entries = [
    ...ENTRY_POINTS,
    'packages/server/src/bin/zabra.ts',
    'packages/server/src/bin/zk-cli.ts',
    'packages/server/src/page/main.tsx',
    ...moduleSources.filter(({ path }) => isTest(path)).map(({ path }) => path),
  ];
  const visit = (path: string, fromTest: boolean): void => {
    const source = byPath.get(path);
    if (source === undefined || reached.has(path)) return;
    // An import from a test does not count as a use of production code.
    if (fromTest && !isTest(path)) return;
    reached.add(path);
    for (const specifier of importsOf(source)) {
      if (specifier.startsWith('.')) visit(resolveImport(path, specifier), isTest(path));
    }
  };
  for (const entry of entries) visit(entry, isTest(entry));
  expectNone(moduleSources.map(({ path }) => path).filter((path) => !reached.has(path)));
});

rule('no test is left out, and every file of tests has one', moduleSources, (source) => {
  if (!source.path.endsWith('.test.ts')) return [];
  const leftOut = matches(source, /\b(?:test|it|describe|suite)\.(?:skip|todo|only)\b|skip: true/g);
  const hasTest = /\b(?:test|it|describe)\(|\bcheck\w*\(/.test(source.text);
  return hasTest ? leftOut : [...leftOut, `${source.path} has no test`];
});

rule('hosts are compared by protocol/base/host alone', moduleSources, (source) => {
  // The simulation has its own host names, and those of connections come from `javaHost`.
  if (isTest(source.path) || /\/base\/host\.ts$|\/src\/sim\//.test(source.path)) return [];
  const isAsText =
    /\b(?!remoteHost)(?:\w*H|h)ost [!=]== (?!''|null|undef)|[!=]== (?:[\w.]+\.)?host\b(?!\.)/g;
  return matches(source, isAsText);
});

rule('no loop runs over the keys of an object in an order of its own', moduleSources, (source) => {
  return matches(source, /\bfor \((?:const|let) \w+ in\b/g);
});

test('acknowledgements are sent only after the disk write has completed', () => {
  const zab = moduleSources.filter(({ path }) => moduleOf(path) === 'server/zab' && !isTest(path));
  const found = zab.flatMap(acknowledgements);
  // ACKEPOCH, the ACK of NEWLEADER and the ACK of a proposal each have a sender and a caller.
  assert.ok(found.length >= 6, `Found ${found.length} places only: does the rule still see them?`);
  expectNone(found.filter(({ lawful }) => !lawful).map(({ place }) => place));
});

/** GitHub's heading anchors: letters, digits and hyphens, with the suffix -1 for a duplicate. */
function anchorsOf(text: string): ReadonlySet<string> {
  const found = new Set<string>();
  for (const [, heading = ''] of text
    .replaceAll(/^ *```[^]*?^ *```/gm, '')
    .matchAll(/^#+ (.*)$/gm)) {
    const words = heading.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1').toLowerCase();
    const name = words.replaceAll(/[^\p{L}\p{N}\p{M}_ -]/gu, '').replaceAll(' ', '-');
    let anchor = name;
    for (let count = 1; found.has(anchor); count++) anchor = `${name}-${count}`;
    found.add(anchor);
  }
  return found;
}

rule('every link within the documents leads to a file and a heading', sources, ({ path, text }) => {
  if (!path.endsWith('.md')) return [];
  const folder = path.includes('/') ? path.slice(0, path.lastIndexOf('/') + 1) : '';
  const links = text.matchAll(/\]\((?!https?:|mailto:)([^)#\s]*)(?:#([^)\s]+))?\)/g);
  return [...links].flatMap(([link, file = '', anchor]) => {
    const target = file === '' ? path : resolveImport(`${folder}x`, file).replace(/\/$/, '');
    if (target === 'LICENSE') return [];
    if (target.endsWith('.png')) return exists(target) ? [] : [`${path} has ${link}`];
    const page = byPath.get(target);
    const isThere = page !== undefined || sources.some((one) => one.path.startsWith(`${target}/`));
    const isHeading = anchor === undefined || anchorsOf(page?.text ?? '').has(decodeURI(anchor));
    return isThere && isHeading ? [] : [`${path} has ${link}`];
  });
});

rule('every page that a comment or a message names exists', sources, ({ path, text }) => {
  // These tests read the manuals of earlier releases.
  if (path.startsWith('test/integration/releases/')) return [];
  const pages = text.match(/(?<![\w/.])docs\/[\w/.-]+\.md\b/g) ?? [];
  return pages.filter((page) => !byPath.has(page)).map((page) => `${path} names ${page}`);
});

test('every npm script that a document names exists', () => {
  const manifest = JSON.parse(byPath.get('package.json')?.text ?? '{}') as {
    scripts: Record<string, string>;
  };
  const named = sources
    .filter(({ path }) => path.endsWith('.md'))
    .flatMap(({ path, text }) => {
      return [...text.matchAll(/\bnpm run (\w[\w:-]*)/g)].map(({ 1: name = '' }) => ({
        path,
        name,
      }));
    });
  const missing = named.filter(({ name }) => manifest.scripts[name] === undefined);
  assert.deepEqual(missing, []);
});

test('decisions are numbered without gaps', () => {
  const records = sources.filter(({ path }) =>
    /^docs\/internals\/adr\/\d{4}-[a-z0-9-]+\.md$/.test(path),
  );
  assert.notEqual(records.length, 0, 'There is no record of any decision');
  for (const [index, { path }] of records.entries()) {
    assert.equal(path.split('/').at(-1)?.slice(0, 4), String(index + 1).padStart(4, '0'), path);
  }
});

const tests = code.filter(({ path }) => path.endsWith('.test.ts')).flatMap(namedTests);

test('every trap of the client protocol has a test named after it', () => {
  const found = new Set(tests.map(trapOf).filter((trap) => trap !== 0));
  const wanted = CLIENT_TRAPS.map((_, index) => index + 1);
  assert.deepEqual(
    [...found].toSorted((a, b) => a - b),
    wanted,
  );
  expectTable('docs/internals/protocol.md', 'traps', trapRows(tests));
});

test('every scenario of the quorum protocol has a test named after it', () => {
  assert.deepEqual(scenarioFaults(tests), []);
  expectTable('docs/internals/zab.md', 'scenarios', scenarioRows(tests));
});

test('every recommendation and every change in 3.10 has a test and a table row', () => {
  const missing = [...RECOMMENDATIONS, ...CHANGES_IN_3_10].filter(({ test: [path, name] }) => {
    return !tests.some((one) => one.path === path && one.name === name);
  });
  assert.deepEqual(
    missing.map(({ test: named }) => named),
    [],
  );
  expectTable('docs/internals/compatibility.md', 'recommendations', recommendationRows());
  expectTable('docs/internals/compatibility.md', 'changes in 3.10', changeRows());
});
