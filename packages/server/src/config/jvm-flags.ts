/**
 * Reads the two JVM flags that affect this server: `-Dkey=value` sets a system property, and `-Xmx`
 * sets the memory budget. All other flags are ignored, so that scripts and manifests written for
 * Apache's server keep working.
 */

import { ConfigError } from './config-error.ts';
import { type LogVariables, logFlags } from './log-flags.ts';

/** The environment variables with server flags, in the order in which they apply. */
export interface FlagVariables extends LogVariables {
  /** In MiB, as in Apache's scripts, unless the number has a unit. */
  readonly ZK_SERVER_HEAP?: string | undefined;
  readonly SERVER_JVMFLAGS?: string | undefined;
  readonly JVMFLAGS?: string | undefined;
}

/** Whether an argument is a JVM flag rather than a Zabra option. */
export function isJvmFlag(argument: string): boolean {
  return /^-(D.|X|ea$|da$|server$|javaagent:|agentlib:|verbose)/.test(argument);
}

/** All flags that a server is started with; later ones win. Throws a ConfigError. */
export function serverFlags(variables: FlagVariables, args: readonly string[]): readonly string[] {
  return [
    ...logFlags(variables),
    ...heapFlag(variables.ZK_SERVER_HEAP ?? ''),
    ...splitFlags(variables.SERVER_JVMFLAGS),
    ...splitFlags(variables.JVMFLAGS),
    ...args.filter(isJvmFlag),
  ];
}

/** The system properties that the flags set, by full name. */
export function propertiesOf(flags: readonly string[]): Map<string, string> {
  const properties = new Map<string, string>();
  for (const flag of flags) {
    if (flag.startsWith('-Xmx')) {
      properties.set('zabra.memory', flag.slice('-Xmx'.length));
    } else if (flag.startsWith('-D')) {
      const [name = '', ...rest] = flag.slice(2).split('=');
      if (name !== '') properties.set(name, rest.join('='));
    }
  }
  return properties;
}

/** Splits a variable such as SERVER_JVMFLAGS into words, as a shell does without quotes. */
export function splitFlags(variable: string | undefined): string[] {
  return (variable ?? '').split(/\s+/).filter((word) => word !== '');
}

/** The flag that Apache's scripts derive from ZK_SERVER_HEAP, if any. */
export function heapFlag(text: string): readonly string[] {
  const heap = text.trim();
  if (heap === '') return [];
  const [, number, unit = 'm'] = /^(\d{1,9})\s*([kmg])?b?$/i.exec(heap) ?? [];
  if (number !== undefined) return [`-Xmx${number}${unit.toLowerCase()}`];
  throw new ConfigError(`Cannot read "ZK_SERVER_HEAP=${heap}": expected a number of MiB, like 512`);
}
