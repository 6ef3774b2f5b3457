/** The entry point of `bin/zkCli.sh`. It starts faster than `zabra shell`. */

import process from 'node:process';
import { runShellProcess } from '../cli/shell/shell-main.ts';

await runShellProcess(process.argv.slice(2));
