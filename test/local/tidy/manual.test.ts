/**
 * Checks the structure of the manual: its indexes, the links that leave the guides, the pages that
 * released messages name, and the recommended four-letter words.
 */

import assert from 'node:assert/strict';
import { posix } from 'node:path';
import { test } from 'node:test';
import { expectTable } from './generated-table.ts';
import { matches, readSources, type Source } from './sources.ts';

const sources = readSources();
const pages = sources.filter(({ path }) => /^docs\/.*\.md$/.test(path));

function sourceAt(path: string): Source {
  return sources.find((source) => source.path === path) ?? assert.fail(`${path} does not exist`);
}

/** The files that a page links to, relative to the root. */
function targetsOf({ path, text }: Source): string[] {
  const links = [...text.matchAll(/\]\((?!https?:)([^)#\s]+)/g)];
  return links.map(([, file = '']) => posix.join(posix.dirname(path), file));
}

test('no guide links into the internals', () => {
  const guides = pages.filter(({ path }) => path.startsWith('docs/guides/'));
  assert.notEqual(guides.length, 0);
  const found = guides.flatMap((guide) => matches(guide, /(?:\.\.|docs)\/internals\b[^)\s]*/g));
  assert.deepEqual(found, [], 'Move what the reader needs to docs/reference');
});

test('every page is listed in docs/README.md or in the index of the decisions', () => {
  const indexes = ['docs/README.md', 'docs/internals/adr/README.md'];
  const listed = new Set([...indexes, ...indexes.map(sourceAt).flatMap(targetsOf)]);
  const missing = pages.map(({ path }) => path).filter((path) => !listed.has(path));
  assert.deepEqual(missing, []);
});

/** Reads the note between a record's title and its first section. */
function statusOf({ path, text }: Source): string {
  const [head = ''] = text.split('\n## ');
  const notes = [...head.matchAll(/(^S|\bs)uperseded\s+by\s+(\[ADR\s+\d+\]\([^)]+\))/gm)];
  const mentionCount = head.match(/\bsuperseded\b/gi)?.length ?? 0;
  assert.equal(notes.length, mentionCount, `${path}: write "superseded by [ADR N](FILE)"`);
  if (notes.length === 0) return '';
  const extent = notes.some(([, start]) => start === 'S') ? 'superseded' : 'partly superseded';
  return `**${extent}** by ${notes.map(([, , link]) => link).join(', ')}`;
}

test('the index of the decisions marks the superseded ones', () => {
  const records = pages.filter(({ path }) => /\/adr\/\d{4}-/.test(path));
  const rows = records.map((record) => {
    const [, number, title] = /^# (\d+)\. (.*)/.exec(record.text) ?? assert.fail(record.path);
    return `| ${number} | [${title}](${posix.basename(record.path)}) | ${statusOf(record)} |`;
  });
  const table = ['| ADR | decision | status |', '| --- | --- | --- |', ...rows].join('\n');
  expectTable('docs/internals/adr/README.md', 'decisions', table);
});

/**
 * The pages and sections that messages, the chart, the manifests and the sample configuration name,
 * in release 0.4.0 or later. Never remove an entry: if a page moves, leave a pointer in its place.
 * Releases before 0.4.0 name pages directly in `docs`, which only their own manuals have.
 */
const NAMED_BY_RELEASES: readonly (readonly [page: string, ...headings: string[]])[] = [
  ['docs/guides/console.md'],
  ['docs/guides/gitops.md'],
  ['docs/guides/helm.md'],
  ['docs/guides/kubernetes-migration.md'],
  ['docs/guides/kubernetes-tutorial.md'],
  ['docs/guides/kubernetes.md', 'Troubleshooting'],
  ['docs/guides/recovery.md', 'Lost volumes'],
  ['docs/guides/upgrading.md'],
  ['docs/reference/configuration.md'],
];

test('the pages and sections that released messages name still exist', () => {
  for (const [page, ...headings] of NAMED_BY_RELEASES) {
    const { text } = sourceAt(page);
    for (const heading of headings) assert.match(text, new RegExp(`^#+ ${heading}$`, 'm'), page);
  }
});

test('the list of named pages has every page that a message or a deployment file names', () => {
  const listed = new Set(NAMED_BY_RELEASES.map(([page]) => page));
  const shipped = sources.filter(({ path }) => {
    return /^(?:bin|conf|deploy|packages\/\w+\/src)\//.test(path) && !/\.test\b/.test(path);
  });
  const named = shipped.flatMap(({ text }) => {
    const withoutComments = text.replaceAll(/^\s*(?:\/\/|\/?\*).*/gm, '');
    return withoutComments.match(/\bdocs\/[\w/.-]+\.md\b/g) ?? [];
  });
  assert.notEqual(named.length, 0);
  assert.deepEqual(
    named.filter((page) => !listed.has(page)),
    [],
  );
});

const RECOMMENDED_WORDS = 'ruok,srvr,stat,mntr,conf,isro,hash,topc';

test('the manual, zabra status and the deployment files recommend one whitelist', () => {
  const listsIn = ({ text }: Source): string[] => {
    return text.match(/(?<=whitelist(?:=|: ))[a-z*][a-z*,]*/gi) ?? [];
  };
  for (const path of [
    'conf/zoo_sample.cfg',
    'deploy/helm/zookeeper/values.yaml',
    'deploy/kubernetes/production/base/zoo.cfg',
    'docs/guides/production.md',
    'docs/reference/server.md',
    'packages/server/src/remote/ensemble-health.ts',
  ]) {
    assert.deepEqual(listsIn(sourceAt(path)), [RECOMMENDED_WORDS], path);
  }
  for (const page of pages.filter(({ path }) => !path.startsWith('docs/internals/'))) {
    for (const list of listsIn(page)) assert.equal(list, RECOMMENDED_WORDS, page.path);
  }
});
