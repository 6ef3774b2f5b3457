/**
 * Bundles the console's page into packages/server/dist/page, together with the licenses of the
 * libraries in the bundle. The compiler only checks the page's types.
 */

import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { buildSync } from 'esbuild';

const source = 'packages/server/src/page';
const target = 'packages/server/dist/page';

const { metafile } = buildSync({
  entryPoints: { main: `${source}/main.tsx`, style: `${source}/styles/style.css` },
  outdir: target,
  bundle: true,
  minify: true,
  format: 'esm',
  target: 'es2023',
  metafile: true,
  logLevel: 'warning',
});
cpSync(`${source}/static`, target, { recursive: true });

const folders = Object.keys(metafile.inputs).map(
  (file) => /^.*node_modules\/[^/]+/.exec(file)?.[0],
);
const licenses = [...new Set(folders.filter(Boolean))].sort().map((folder) => {
  const { name, version } = JSON.parse(readFileSync(`${folder}/package.json`, 'utf8'));
  return `${name} ${version}\n\n${readFileSync(`${folder}/LICENSE`, 'utf8')}`;
});
writeFileSync(`${target}/licenses.txt`, licenses.join('\n\n'));
