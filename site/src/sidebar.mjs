/**
 * Derives the sidebar from docs/README.md. Each heading is a section, and each table row adds its
 * links. If the first cell of a row has no link, it names a group.
 */

import { readFileSync } from 'node:fs';
import { resolveLink } from './links.mjs';
import { ROOT, ROOT_PAGES } from './pages.mjs';

const CONTENTS = 'docs/README.md';
const read = (page) => readFileSync(ROOT + page, 'utf8');

function linksIn(markdown) {
  return [...markdown.matchAll(/\[([^\]]+)\]\(([^)\s]+)\)/g)]
    .map(([, text, link]) => ({ text: label(text), link: resolveLink(CONTENTS, link) }))
    .filter(({ link }) => link !== null);
}

/** The theme inserts labels as HTML. */
function label(markdown) {
  return markdown.trim().replaceAll('`', '').replaceAll('&', '&amp;').replaceAll('<', '&lt;');
}

function itemsOfRow(row) {
  const [, first, ...others] = row.split(/(?<!\\)\|/);
  if (linksIn(first).length > 0) return linksIn(first);
  const items = linksIn(others.join(' '));
  const text = label(first).replace(/^./, (letter) => letter.toUpperCase());
  return items.length === 0 ? [] : [{ text, collapsed: true, items }];
}

/** The sections of the manual, such as the guides and the reference. */
export function manualSections() {
  return read(CONTENTS)
    .split(/^## /m)
    .slice(1)
    .map((section) => {
      const [heading, ...lines] = section.split('\n');
      const items = lines.filter((line) => line.startsWith('|')).flatMap(itemsOfRow);
      return { text: label(heading), collapsed: false, items };
    })
    .filter(({ items }) => items.length > 0);
}

export function sidebar() {
  const project = ROOT_PAGES.filter((page) => page !== 'README.md').map((page) => ({
    text: label(/^# (.+)/m.exec(read(page))?.[1] ?? page),
    link: resolveLink('', page),
  }));
  const start = [
    { text: 'Overview', link: resolveLink('', 'README.md') },
    { text: 'All pages', link: resolveLink('', CONTENTS) },
  ];
  const last = { text: 'Project', collapsed: false, items: project };
  return [{ items: start }, ...manualSections(), last];
}

/** One entry for each section of the manual, which leads to its first page. */
export function navigation() {
  return manualSections().map(({ text, items }) => {
    const links = items.flatMap((item) => item.items ?? item).map(({ link }) => link);
    const paths = links.map((link) => link.replace(/\.html.*/, '').replaceAll('.', '\\.'));
    return { text, link: links[0], activeMatch: `^(?:${paths.join('|')})$` };
  });
}
