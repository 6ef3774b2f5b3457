/**
 * Makes VitePress read Markdown that was written for GitHub. VitePress compiles each page as a Vue
 * template, in which `<name>` would be an element and `{{ name }}` an expression.
 */

import { relative } from 'node:path';
import { slug } from 'github-slugger';
import { renderDiagram } from './diagrams.mjs';
import { resolveLink } from './links.mjs';
import { ROOT } from './pages.mjs';

export const markdown = {
  anchor: { slugify: (heading) => slug(heading) },
  attrs: { disable: true },
  theme: { light: 'github-light-default', dark: 'github-dark-default' },
  config(md) {
    md.disable('emoji');
    md.use(keepText).use(rewriteLinks).use(drawDiagrams).use(drawCheckboxes).use(wrapLongNames);
  },
};

/** Drops comments, and shows all other HTML except `<br>` as text. */
function keepText(md) {
  const { rules } = md.renderer;
  rules.html_inline = rules.html_block = (tokens, index) => {
    const text = tokens[index].content.replaceAll(/<!--[^]*?-->/g, '');
    // The entity is the content of a heading's permalink, which VitePress adds as HTML.
    return /^(?:<br ?\/?>|&ZeroWidthSpace;)$/.test(text) ? text : md.utils.escapeHtml(text);
  };
  const render = md.renderer.render.bind(md.renderer);
  md.renderer.render = (...args) => render(...args).replaceAll('{{', '&#123;&#123;');
}

function rewriteLinks(md) {
  md.core.ruler.push('repository_links', ({ tokens, env }) => {
    if (env.path === undefined) return;
    const page = relative(ROOT, env.realPath ?? env.path).replaceAll('\\', '/');
    for (const inline of tokens.filter(({ type }) => type === 'inline')) {
      let isLink = true;
      inline.children = inline.children.filter((token) => {
        if (token.type === 'link_open') {
          const link = resolveLink(page, token.attrGet('href'));
          isLink = link !== null;
          token.attrSet('href', link);
        }
        return isLink || !token.type.startsWith('link_');
      });
    }
  });
}

function drawDiagrams(md) {
  const { fence } = md.renderer.rules;
  md.renderer.rules.fence = (tokens, index, ...rest) => {
    const { info, content } = tokens[index];
    if (info.trim() !== 'mermaid') return fence(tokens, index, ...rest);
    return renderDiagram(content, md.utils.escapeHtml(content));
  };
}

function drawCheckboxes(md) {
  const { text } = md.renderer.rules;
  md.renderer.rules.text = (tokens, index, ...rest) => {
    const html = text(tokens, index, ...rest);
    return index === 0 ? html.replace(/^\[ \] /, '<input type="checkbox"> ') : html;
  };
}

/** Lets a long key wrap at its dots, so that it does not push a table's last column out of view. */
function wrapLongNames(md) {
  md.renderer.rules.code_inline = (tokens, index) => {
    const { content } = tokens[index];
    const html = md.utils.escapeHtml(content);
    const wrapped = html.replaceAll(/\.(?=[a-z]{4})/gi, '.<wbr>');
    return `<code>${content.length > 16 ? wrapped : html}</code>`;
  };
}
