#!/usr/bin/env node
/** The entry point of `zabra`. The commands are defined in `cli/program`. */

await import('../cli/program.ts');
