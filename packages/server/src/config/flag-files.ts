/**
 * Reads the flags in `zookeeper-env.sh` and `java.env`, so that `zabra server` and `zabra doctor`
 * see the settings that `bin/zkServer.sh` gives a server. That script executes the two files; this
 * code only parses them.
 */

import fs from 'node:fs';
import path from 'node:path';
import { attempt } from './attempt.ts';
import { FLAG_VARIABLES, type FlagVariables } from './jvm-flags.ts';
import { decodeText } from './plain-text.ts';
import { readAssignments } from './shell-assignments.ts';

const FILES = ['zookeeper-env.sh', 'java.env'];

export interface FlagFiles {
  /** The environment after the files have changed it. */
  readonly variables: FlagVariables & Readonly<Record<string, string | undefined>>;
  /** Describes each line that only a shell can evaluate, without its value. */
  readonly unreadable: readonly string[];
}

export function flagFilesIn(directory: string): string[] {
  return FILES.map((name) => path.join(directory, name));
}

/** Throws a ConfigError if a file exists but cannot be read. */
export function readFlagFiles(configFile: string, environment: FlagVariables): FlagFiles {
  let variables: ReadonlyMap<string, string> = new Map(Object.entries(environment));
  const unreadable: string[] = [];
  const directory = variables.get('ZOOCFGDIR') || path.dirname(configFile);
  // bin/zkEnv.sh sets this variable after it has executed the files.
  const files = variables.has('ZABRA_LOG_CONFIG_DIR') ? [] : flagFilesIn(directory);
  for (const file of files.filter(fs.existsSync)) {
    const text = attempt(`Cannot read "${file}"`, () => decodeText(fs.readFileSync(file)));
    const read = readAssignments(text, FLAG_VARIABLES, variables);
    unreadable.push(...read.unreadable.map((line) => `"${file}": ${line.replace(/=.*/, '=...')}`));
    variables = read.variables;
  }
  return { variables: Object.fromEntries(variables), unreadable };
}
