/**
 * npm runs this after `npm ci`, where it does nothing, and when it packs a clone for `npm install
 * git+…`. In that case it builds the packages, which ship as bundled dependencies.
 */

import { execSync } from 'node:child_process';

if (process.env.npm_package_resolved) {
  for (const folder of ['protocol', 'client', 'server']) {
    execSync('node ../../scripts/prepack.mjs', {
      cwd: `packages/${folder}`,
      stdio: ['ignore', 2, 2],
    });
  }
}
