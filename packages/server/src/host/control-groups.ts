/** Finds and reads the control groups of this process, in cgroup v1 or v2. */

import fs from 'node:fs';
import path from 'node:path';
import { orElse } from '../config/attempt.ts';

const MOUNT = 'sys/fs/cgroup';

/** The cgroup of this process for that controller, and its ancestors. */
export function* groupDirectories(controller: 'memory' | 'cpu', root: string): Generator<string> {
  for (const line of textOf(path.join(root, 'proc/self/cgroup')).split('\n')) {
    const [, controllers, group] = /^\d+:([^:]*):(.*)$/.exec(line) ?? [];
    if (controllers === undefined || group === undefined) continue;
    // cgroup v2 has one hierarchy. In hybrid mode it is a subdirectory without controllers.
    const isV2 = controllers === '';
    if (!isV2 && !controllers.split(',').includes(controller)) continue;
    const names = group.split('/').filter((part) => part !== '' && part !== '..');
    for (let depth = 0; depth <= names.length; depth++) {
      yield path.join(root, MOUNT, isV2 ? '' : controller, ...names.slice(0, depth));
    }
  }
}

/** Empty if the file is missing or unreadable. */
export function textOf(file: string): string {
  return orElse('', () => fs.readFileSync(file, 'utf8'));
}
