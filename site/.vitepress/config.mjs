/**
 * Builds the site from the repository's Markdown files, which it reads in place. The environment
 * says where the site is published:
 *
 *   ZABRA_SITE_BASE         the path of the site on its host (default: /)
 *   ZABRA_SITE_REPOSITORY   the repository's URL; without it, links to its files become plain text
 *   ZABRA_SITE_REVISION     the commit or branch for those links (default: HEAD)
 */

import { readFileSync } from 'node:fs';
import process from 'node:process';
import { defineConfig } from 'vitepress';
import { checkLinks } from '../src/check-links.mjs';
import { REPOSITORY } from '../src/links.mjs';
import { markdown } from '../src/markdown.mjs';
import { LANDING_PAGE, NOT_PAGES, ROOT } from '../src/pages.mjs';
import { search } from '../src/search.mjs';
import { navigation, sidebar } from '../src/sidebar.mjs';

const base = `/${process.env.ZABRA_SITE_BASE ?? ''}/`.replaceAll(/\/+/g, '/');
const iconFile = readFileSync(`${ROOT}packages/server/src/page/static/icon.svg`);
const icon = `data:image/svg+xml;base64,${iconFile.toString('base64')}`;

/** The compiled pages import Vue, but their sources are outside the folder that has it. */
const vueOfTheSite = {
  name: 'vue-of-the-site',
  enforce: 'pre',
  resolveId(id, _importer, { ssr }) {
    if (!/^vue(?:\/|$)/.test(id)) return null;
    return ssr ? { id, external: true } : this.resolve(id, `${ROOT}site/package.json`);
  },
};

export default defineConfig({
  title: 'Zabra',
  description: 'A replacement for Apache ZooKeeper, written in TypeScript',
  base,
  srcDir: '..',
  srcExclude: NOT_PAGES,
  rewrites: { [LANDING_PAGE]: 'index.md' },
  outDir: 'dist',
  cacheDir: 'node_modules/.cache',
  metaChunk: true,
  head: [['link', { rel: 'icon', href: icon }]],
  markdown,
  // The search index is one large chunk, which is loaded only when the search opens.
  vite: { plugins: [vueOfTheSite], build: { chunkSizeWarningLimit: 4096 } },
  buildEnd: ({ outDir }) => checkLinks(outDir, base),
  themeConfig: {
    logo: icon,
    nav: [...navigation(), ...(REPOSITORY === null ? [] : [{ text: 'Source', link: REPOSITORY }])],
    sidebar: sidebar(),
    outline: [2, 3],
    search,
    footer: {
      message:
        'Apache License 2.0. Apache ZooKeeper and ZooKeeper are trademarks of the Apache ' +
        'Software Foundation, which has no connection with this project.',
    },
  },
});
