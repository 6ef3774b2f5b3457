/**
 * A nightly test that imports exports of 1 GB and 100 MB into a real server. Memory must stay below
 * 300 MiB, and time must grow at most linearly with size. The last line is "N passed, N failed".
 */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { join } from 'node:path';
import { ChangingEnsemble } from '../../integration/process/changing-ensemble.ts';
import { programIn } from '../../integration/process/releases.ts';
import { ROOT } from '../../integration/process/server-process.ts';

const MEMORY_MIB_MAX = 300;
const SLACK = 1.5;
const REPORT =
  'data:text/javascript,process.on("exit",()=>console.log(process.resourceUsage().maxRSS))';

/** In the order of an export, with a thousand children for each parent. */
function writeExport(file: string, count: number, dataBytes: number): void {
  const fd = fs.openSync(file, 'w');
  const data = randomBytes(dataBytes / 2).toString('hex');
  for (let first = 0; first < count; first += 1000) {
    const length = Math.min(1000, count - first);
    const lines = Array.from({ length }, (_, n) => `/p${1e7 + first}/n${1000 + n}: ${data}\n`);
    fs.writeFileSync(fd, lines.join(''));
  }
  fs.closeSync(fd);
}

async function measure(count: number, dataBytes: number): Promise<number> {
  let seconds = 0;
  await ChangingEnsemble.run(['zabra'], async (ensemble) => {
    await ensemble.startFirst();
    const file = join(ensemble.directory, 'large.yaml');
    writeExport(file, count, dataBytes);
    const args = [programIn(ROOT), 'tree', 'import', file, `${ensemble.connectString(1)}/app`];
    const startMs = performance.now();
    const ran = spawnSync(process.execPath, ['--import', REPORT, ...args], { encoding: 'utf8' });
    seconds = (performance.now() - startMs) / 1000;
    const mib = Math.round(Number(/^\d+$/m.exec(ran.stdout)?.[0]) / 1024);
    console.log(`${count} znodes of ${dataBytes} bytes: ${seconds.toFixed(1)} s, ${mib} MiB`);
    assert.equal(ran.status, 0, ran.stderr);
    assert.ok(mib < MEMORY_MIB_MAX);
  });
  return seconds;
}

for (const dataBytes of [1000, 500_000]) {
  const tenth = await measure(1e8 / dataBytes, dataBytes);
  assert.ok((await measure(1e9 / dataBytes, dataBytes)) < 10 * tenth * SLACK);
}
console.log('2 passed, 0 failed');
