/**
 * Emulates the system properties that a JVM defines automatically. JAAS files and logging
 * configurations may refer to these properties.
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
