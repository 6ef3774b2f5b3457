/** Tests reading CPU quotas from files in the kernel's format, on a machine with eight cores. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { it } from 'node:test';
import { coreCount } from './cpu-limit.ts';
import { makeDirectory } from './program.test-kit.ts';

const V1 = {
  'proc/self/cgroup': '3:cpu,cpuacct:/pod',
  'sys/fs/cgroup/cpu/pod/cpu.cfs_period_us': '100000',
};
const V1_QUOTA = 'sys/fs/cgroup/cpu/pod/cpu.cfs_quota_us';
const V2 = { 'proc/self/cgroup': '0::/pod/own', 'sys/fs/cgroup/pod/own/cpu.max': 'max 100000' };

const CASES: readonly (readonly [why: string, files: Record<string, string>, count: number])[] = [
  ['no control groups', {}, 8],
  ['version 1, no quota', { ...V1, [V1_QUOTA]: '-1' }, 8],
  ['version 1, a quota', { ...V1, [V1_QUOTA]: '150000' }, 1.5],
  ['version 1, a quota above the machine', { ...V1, [V1_QUOTA]: '900000' }, 8],
  ['version 2, no quota', V2, 8],
  ["version 2, a parent's quota", { ...V2, 'sys/fs/cgroup/pod/cpu.max': '200000 100000' }, 2],
];

for (const [why, files, count] of CASES) {
  it(`finds ${count} cores with ${why}`, () => {
    const root = makeDirectory();
    for (const [file, text] of Object.entries(files)) {
      fs.mkdirSync(path.dirname(path.join(root, file)), { recursive: true });
      fs.writeFileSync(path.join(root, file), `${text}\n`);
    }
    assert.equal(coreCount(root, 8), count);
    fs.rmSync(root, { recursive: true });
  });
}
