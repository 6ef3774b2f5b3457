/**
 * The flags of a JVM that mean something here: `-Dkey=value` sets a system property, `-Xmx` becomes
 * the memory budget; all others are accepted and do nothing, so that scripts and manifests written
 * for Apache's server keep working.
 */

import { ConfigError } from './config-error.ts';
import { logFlags, type LogVariables } from './log-flags.ts';

/** The variables that have flags for a server, in the order of their effect. */
export interface FlagVariables extends LogVariables {
  /** MiB, as Apache's scripts count; a unit behind the number is taken at its word. */
  readonly ZK_SERVER_HEAP?: string | undefined;
  readonly SERVER_JVMFLAGS?: string | undefined;
  readonly JVMFLAGS?: string | undefined;
}

/** Whether an argument is a flag of a JVM rather than one of ours. */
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

/** What flags set, by the full names of the properties. */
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

/** The words of a variable such as SERVER_JVMFLAGS, parted as a shell parts them unquoted. */
export function splitFlags(variable: string | undefined): string[] {
  return (variable ?? '').split(/\s+/).filter((word) => word !== '');
}

/** None, or the flag that a script of Apache's makes of ZK_SERVER_HEAP. */
export function heapFlag(text: string): readonly string[] {
  const heap = text.trim();
  if (heap === '') return [];
  const [, number, unit = 'm'] = /^(\d{1,9})\s*([kmg])?b?$/i.exec(heap) ?? [];
  if (number !== undefined) return [`-Xmx${number}${unit.toLowerCase()}`];
  throw new ConfigError(`Cannot read "ZK_SERVER_HEAP=${heap}": wanted a number of MiB, like 512`);
}
