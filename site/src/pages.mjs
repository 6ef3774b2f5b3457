/** Lists the Markdown files that become pages. A page has the same path as its file. */

import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../../', import.meta.url));
/** The only page that exists for the site alone. It is served at the root. */
export const LANDING_PAGE = 'site/index.md';

function markdownIn(folder, recursive) {
  return readdirSync(ROOT + folder, { recursive })
    .filter((name) => name.endsWith('.md'))
    .map((name) => folder + name.replaceAll('\\', '/'))
    .toSorted();
}

export const ROOT_PAGES = markdownIn('', false);
export const PAGES = new Set([LANDING_PAGE, ...ROOT_PAGES, ...markdownIn('docs/', true)]);

/** Patterns for everything else in the checkout, so that the generator does not search there. */
export const NOT_PAGES = readdirSync(ROOT, { withFileTypes: true })
  .filter((entry) => !entry.isFile() && !['docs', 'site'].includes(entry.name))
  .map(({ name }) => `${name}/**`);
