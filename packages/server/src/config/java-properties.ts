/**
 * Provides the system properties that a JVM sets by itself, because JAAS and logging files may
 * refer to them.
 */

import os from 'node:os';
import path from 'node:path';

export const BUILT_IN: ReadonlyMap<string, () => string> = new Map([
  ['user.home', () => os.homedir()],
  ['user.name', () => os.userInfo().username],
  ['user.dir', () => process.cwd()],
  ['java.io.tmpdir', () => '/tmp'],
  ['file.separator', () => path.sep],
  ['line.separator', () => os.EOL],
]);
