/**
 * Collects the JVM flags that a server would be started with, for `zabra doctor`. The flags come
 * from the command line, the environment, and the files `zookeeper-env.sh` and `java.env` next to
 * zoo.cfg. `bin/zkServer.sh` executes those two files, but this code only parses them.
 */

import fs from 'node:fs';
import path from 'node:path';
import { orElse, tried } from '../../config/attempt.ts';
import { ConfigError } from '../../config/config-error.ts';
import { isJvmFlag, propertiesOf, serverFlags } from '../../config/jvm-flags.ts';
import { logFlags } from '../../config/log-flags.ts';
import { type Findings, someOf } from './findings.ts';

const FILES = ['zookeeper-env.sh', 'java.env'];
const HEAP = 'ZK_SERVER_HEAP';
const WANTED: ReadonlySet<string> = new Set(['SERVER_JVMFLAGS', 'JVMFLAGS', HEAP]);
const LOG_VARIABLES = ['ZOO_LOG_DIR', 'ZOO_LOG_FILE', 'ZOO_LOG4J_PROP'];

/** Returns the system properties that the flags set, by their full names. */
export function readJvmProperties(
  configFile: string,
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
  findings: Findings,
): ReadonlyMap<string, string> {
  let variables: ReadonlyMap<string, string> = new Map(
    [...WANTED, ...LOG_VARIABLES].map((name) => [name, environment[name] ?? '']),
  );
  for (const name of FILES) {
    const file = path.join(path.dirname(configFile), name);
    const text = orElse('', () => fs.readFileSync(file, 'utf8').replace(/^\ufeff/, ''));
    const read = readAssignments(text, WANTED, variables);
    const isChanged = [...WANTED].some((word) => read.variables.get(word) !== variables.get(word));
    if (isChanged) findings.add('FLAGS-FROM-FILE', `"${file}" sets JVM flags for the server`);
    for (const line of read.unreadable) {
      findings.add('FLAGS-UNREADABLE', `"${file}": ${line.split('=', 1)[0]}=...`);
    }
    variables = read.variables;
  }
  let flags = tried(() => serverFlags(Object.fromEntries(variables), args));
  if (flags instanceof ConfigError) {
    findings.add('CONFIG-REFUSED', flags.message);
    flags = serverFlags({ ...Object.fromEntries(variables), [HEAP]: '' }, args);
  }
  // As bin/zkEnv.sh sets them. No log file is opened, so the defaults only have to be defined.
  const logging = logFlags({
    ZABRA_LOG_CONFIG_DIR: path.dirname(configFile),
    ZABRA_LOG_DIR: variables.get('ZOO_LOG_DIR') || 'logs',
    ZABRA_LOG_FILE: variables.get('ZOO_LOG_FILE') || 'zookeeper-server.log',
    ZABRA_LOG4J_PROP: variables.get('ZOO_LOG4J_PROP'),
  });
  // Without a logging configuration, the logging flags would only be reported as unknown.
  const isUsed = [...logging, ...flags].some((flag) => /^-Dlog(?:back|4j)\./.test(flag));
  return propertiesOf([...(isUsed ? logging : []), ...flags]);
}

/** The flags of a running JVM that a new server would not get. Keys in zoo.cfg override them. */
export function missingFlags(
  commandLine: readonly string[],
  properties: ReadonlyMap<string, string>,
  keysInFile: readonly string[],
): readonly string[] {
  const overridden = new Set(keysInFile.flatMap((key) => [key, `zookeeper.${key}`]));
  const running = propertiesOf(commandLine.filter(isJvmFlag));
  return [...running]
    .filter(([name]) => isOfServer(name) && !overridden.has(name))
    .filter(([name, value]) => properties.get(name) !== value)
    .map(([name]) => name);
}

/** Excludes the flags that Apache's scripts set internally, and the heap size. */
function isOfServer(name: string): boolean {
  if (name.startsWith('zookeeper.log.') || name === 'zookeeper.root.logger') return false;
  return /^(zookeeper\.|znode\.|jute\.|java\.security\.|readonlymode\.)/.test(name);
}

export function flagNames(names: readonly string[]): string {
  return someOf(names.map((name) => `-D${name}`));
}

const ASSIGNMENT = /^\s*(?:export\s+)?([A-Za-z_]\w*)=(.*)$/;
/** Matches quoted strings and the text between them. */
const PARTS = /'([^']*)'|"((?:[^"\\]|\\.)*)"|([^'"\s;#]+)/gy;
const NEEDS_SHELL = /`|\$\(|\$\{[^}]*[^\w}:-]/;
const VARIABLE = /\$(?:(\w+)|\{(\w+)(?::?-([^}]*))?\})/g;

interface ShellAssignments {
  readonly variables: ReadonlyMap<string, string>;
  /** Lines that set one of the variables but cannot be evaluated, verbatim. */
  readonly unreadable: readonly string[];
}

/** `wanted` lists the variables to read; `known` has those that are already defined. */
export function readAssignments(
  text: string,
  wanted: ReadonlySet<string>,
  known: ReadonlyMap<string, string>,
): ShellAssignments {
  const variables = new Map(known);
  const unreadable: string[] = [];
  for (const line of text.replaceAll('\\\n', ' ').split(/\r?\n/)) {
    const [, name = '', value = ''] = ASSIGNMENT.exec(line) ?? [];
    if (name === '') {
      // An assignment nested in another construct, such as a condition.
      const inside = [...wanted].some((word) => new RegExp(`\\b${word}=`).test(line));
      if (inside && !/^\s*#/.test(line)) unreadable.push(line.trim());
      continue;
    }
    const read = NEEDS_SHELL.test(value) ? null : valueOf(value, variables);
    if (read !== null) variables.set(name, read);
    else if (wanted.has(name)) unreadable.push(line.trim());
  }
  return { variables, unreadable };
}

function valueOf(text: string, variables: ReadonlyMap<string, string>): string | null {
  let value = '';
  let at = 0;
  for (const [whole, single, double, plain] of text.matchAll(PARTS)) {
    value += single ?? expanded((double ?? plain ?? '').replaceAll(/\\(.)/g, '$1'), variables);
    at += whole.length;
  }
  // Only a comment may follow the value; anything else is a command.
  return /^\s*(?:[;#].*)?$/.test(text.slice(at)) ? value : null;
}

function expanded(text: string, variables: ReadonlyMap<string, string>): string {
  return text.replaceAll(VARIABLE, (_, plain, braced, fallback) => {
    const value = variables.get((plain ?? braced) as string) ?? '';
    return value === '' ? ((fallback as string | undefined) ?? '') : value;
  });
}
