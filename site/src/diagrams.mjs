/**
 * Draws Mermaid diagrams during the build, once for each color scheme. The browser then needs no
 * script for them, and an invalid diagram fails the build.
 */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import mermaid from 'mermaid';
import { PAGES, ROOT } from './pages.mjs';

const THEMES = { light: 'redux', dark: 'redux-dark' };
const SETTINGS = {
  // An image can use only installed fonts. Most systems have one of these two, which are equally
  // wide, so labels fit their boxes.
  fontFamily: 'Verdana, "DejaVu Sans", sans-serif',
  fontTables: [createRequire(import.meta.url)('mermaid/fonts/verdana.json')],
  flowchart: { minNodeWidth: 0, rankSpacing: 30 },
};
/** A diagram shrinks to this share of its size to fit the window, and then scrolls. */
const SCALE_MIN = 0.65;

// Rendering Markdown is synchronous, so the code for each diagram and theme must be loaded first.
for (const page of PAGES) {
  const blocks = readFileSync(ROOT + page, 'utf8').matchAll(/^ *```mermaid\n([^]*?)^ *```/gm);
  for (const [, source] of blocks) {
    for (const theme of Object.values(THEMES)) {
      mermaid.initialize({ ...SETTINGS, theme });
      await mermaid.prepare(source);
    }
  }
}

export function renderDiagram(source, description) {
  const images = Object.entries(THEMES).map(([scheme, theme]) => {
    mermaid.initialize({ ...SETTINGS, theme });
    const { svg } = mermaid.renderSync(source);
    const width = Number(/viewBox="\S+ \S+ (\S+)/.exec(svg)[1]);
    const style = `width: clamp(${width * SCALE_MIN}px, 100%, ${width}px)`;
    const url = `data:image/svg+xml;base64,${Buffer.from(svg).toString('base64')}`;
    return `<img class="only-${scheme}" style="${style}" alt="${description}" src="${url}">`;
  });
  return `<figure class="diagram" tabindex="0">${images.join('')}</figure>\n`;
}
