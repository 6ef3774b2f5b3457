/**
 * Checks that docs/reference/client-api.md has the declaration and comment of every `@zabra/client`
 * export.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { it } from 'node:test';
import * as client from '@zabra/client';
import { expectTable, ROOT } from './generated-table.ts';

const DIST = `${ROOT}packages/client/dist/`;
const EXPORT = /^export (?:type )?(?:\*|\{([^}]*)\}) from '\.\/(.+)\.ts';$/gm;
const COMMENT = /(?:\/\*\*(?:(?!\*\/)[^])*\*\/\n)?/;
const HEAD = /export (?:declare )?(?:function|class|interface|type|const) (\w+).*/;
/** The compiler indents everything inside a declaration, except its closing bracket. */
const BODY = /(?:\n[ }\])].*)*/;
const DECLARATION = new RegExp(`^${COMMENT.source}${HEAD.source}${BODY.source}`, 'gm');

function declarations(): Map<string, string> {
  const found = new Map<string, string>();
  for (const [, list, file] of readFileSync(`${DIST}index.d.ts`, 'utf8').matchAll(EXPORT)) {
    const names = list?.split(',').map((name) => name.replace('type ', '').trim());
    const source = readFileSync(`${DIST}${file}.d.ts`, 'utf8');
    for (const [text, name = ''] of source.matchAll(DECLARATION)) {
      if (names?.includes(name) === false) continue;
      const shown = text.replace(/^export (?:declare )?|^ +#private;\n/gm, '');
      found.set(name, found.has(name) ? `${found.get(name)}\n${shown}` : shown);
    }
  }
  return found;
}

it('the API reference matches the types', () => {
  const found = declarations();
  const missing = Object.keys(client).filter((name) => !found.has(name));
  assert.deepEqual(missing, ['CREATOR_ALL_ACL', 'OPEN_ACL_UNSAFE', 'Perms', 'READ_ACL_UNSAFE']);
  const sections = [...found]
    .toSorted(([a], [b]) => (a.toLowerCase() < b.toLowerCase() ? -1 : 1))
    .map(([name, text]) => `## ${name}\n\n\`\`\`ts\n${text}\n\`\`\``);
  expectTable('docs/reference/client-api.md', 'api', sections.join('\n\n'));
});
