/**
 * Resolves a relative link as GitHub does. A link to a page stays on the site, and a link to any
 * other file leads to the repository, whose address is in ZABRA_SITE_REPOSITORY.
 */

import { statSync } from 'node:fs';
import { posix } from 'node:path';
import process from 'node:process';
import { PAGES, ROOT } from './pages.mjs';

export const REPOSITORY = process.env.ZABRA_SITE_REPOSITORY?.replace(/\/$/, '') || null;
const REVISION = process.env.ZABRA_SITE_REVISION || 'HEAD';

/** Returns null for a file outside the site if the repository's address is unknown. */
export function resolveLink(page, link) {
  if (/^(?:[a-z][a-z\d+.-]*:|\/\/|#)/i.test(link)) return link;
  const [, file, fragment] = /^([^#]*)(.*)$/.exec(link);
  const folder = file.startsWith('/') ? '.' : posix.dirname(page);
  const path = posix.join(folder, decodeURIComponent(file)).replace(/\/$/, '');
  const target = [path, posix.join(path, 'README.md')].find((one) => PAGES.has(one));
  if (target !== undefined) return `/${target.replace(/\.md$/, '.html')}${fragment}`;
  const stats = statSync(ROOT + path, { throwIfNoEntry: false });
  if (stats === undefined || path.startsWith('..')) {
    throw new Error(`Broken link in ${page}: "${link}" is not a file of the repository`);
  }
  if (REPOSITORY === null) return null;
  const view = stats.isDirectory() ? 'tree' : 'blob';
  return `${REPOSITORY}/${view}/${REVISION}/${encodeURI(path)}${fragment}`;
}
