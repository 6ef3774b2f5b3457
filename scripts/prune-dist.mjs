/**
 * Removes compiled files whose source was deleted, which the compiler leaves in place. Otherwise a
 * stale test would keep running, and a stale module would hide a missing import. Each `dist`
 * directory corresponds to the source root of its compiler project.
 */

import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';

const FOLDERS = [
  ['packages/protocol/dist', 'packages/protocol/src'],
  ['packages/client/dist', 'packages/client/src'],
  ['packages/server/dist', 'packages/server/src'],
  ['test/dist', 'test'],
  ['bench/dist', '.'],
];

for (const [compiled, sources] of FOLDERS) {
  if (!existsSync(compiled)) continue;
  for (const name of readdirSync(compiled, { recursive: true })) {
    const match = /^(.*)\.(?:js|js\.map|d\.ts|d\.ts\.map)$/.exec(name);
    if (match === null || existsSync(join(sources, `${match[1]}.ts`))) continue;
    // build-page.mjs writes this bundle.
    if (match[1] === join('page', 'main')) continue;
    rmSync(join(compiled, name));
    console.log(`removed ${join(compiled, name)}, whose source no longer exists`);
  }
}
