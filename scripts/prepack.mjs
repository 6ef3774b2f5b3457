/**
 * Runs before `npm pack` packs a workspace. Builds it from any state of the checkout, and adds the
 * types for older compilers, the commit and the license.
 */

import { execFileSync, execSync } from 'node:child_process';
import { copyFileSync, existsSync } from 'node:fs';
import process from 'node:process';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
// Redirect stdout to stderr, because npm's stdout is reserved for npm's caller.
const options = { cwd: root, stdio: ['ignore', 2, 2] };
if (!existsSync(`${root}/node_modules/esbuild`)) execSync('npm ci', options);
execSync('npm run --silent build', options);
for (const script of ['older-types', 'for-jest', 'stamp-package']) {
  execFileSync(process.execPath, [`scripts/${script}.mjs`, process.cwd()], options);
}
copyFileSync(`${root}/LICENSE`, 'LICENSE');
