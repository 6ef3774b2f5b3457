/** Provides the path of the `zabra` program to commands that start servers as child processes. */

import path from 'node:path';

export const EXECUTABLE = path.resolve(import.meta.dirname, '../bin/zabra.js');
