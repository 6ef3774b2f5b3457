/**
 * Writes a copy of a package's declarations for TypeScript 5.0 and later, without the type
 * arguments that library types gained in newer versions.
 *
 *   node scripts/older-types.mjs PACKAGE        reads its `dist` and writes its `older`
 */

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import process from 'node:process';

/** Replacements that strip the type arguments added in later TypeScript versions. */
const LATER = [
  [/\bUint8Array<ArrayBuffer(?:Like)?>/g, 'Uint8Array'],
  [/\b(AsyncIterableIterator<\w+), undefined>/g, '$1>'],
];

const [, , folder] = process.argv;
const [newest, older] = [join(folder, 'dist'), join(folder, 'older')];
rmSync(older, { recursive: true, force: true });
for (const name of readdirSync(newest, { recursive: true })) {
  if (!name.endsWith('.d.ts') || /\.test(?:-kit)?\./.test(name)) continue;
  const text = readFileSync(join(newest, name), 'utf8');
  const file = join(older, name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(
    file,
    LATER.reduce((done, [pattern, by]) => done.replaceAll(pattern, by), text),
  );
}
