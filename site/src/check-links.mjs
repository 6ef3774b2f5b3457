/**
 * Checks every link, anchor and image of the built site. VitePress's own check ignores anchors,
 * the sidebar and the landing page.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const ORIGIN = 'https://site.invalid';

export function checkLinks(folder, base) {
  const files = readdirSync(folder, { recursive: true }).map((file) => file.replaceAll('\\', '/'));
  const pages = new Map(
    files
      .filter((file) => file.endsWith('.html'))
      .map((file) => [file, readFileSync(join(folder, file), 'utf8')]),
  );
  const isValid = (page, link) => {
    const { origin, pathname, hash } = new URL(link, ORIGIN + base + page);
    if (origin !== ORIGIN) return true;
    if (!pathname.startsWith(base)) return false;
    const file = decodeURIComponent(pathname.replace(/\/$/, '/index.html').slice(base.length));
    if (hash === '') return files.includes(file);
    return pages.get(file)?.includes(` id="${decodeURIComponent(hash.slice(1))}"`) === true;
  };
  const broken = [...pages].flatMap(([page, html]) =>
    [...html.matchAll(/<(?:a|img|link|script)\b[^>]*? (?:href|src)="([^"]*)"/g)]
      .filter(([, link]) => !isValid(page, link))
      .map(([, link]) => `Broken link in ${page}: "${link}" is not a page or an anchor`),
  );
  if (broken.length > 0) throw new Error([...new Set(broken)].join('\n'));
}
