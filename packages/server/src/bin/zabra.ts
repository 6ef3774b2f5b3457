#!/usr/bin/env node
/** The entry point of `zabra`. The commands are defined in `cli/program`. */

import { runProgram } from '../cli/program.ts';

await runProgram();
