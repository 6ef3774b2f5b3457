/**
 * Turns the `ZABRA_LOG*` environment variables into logging properties such as `zookeeper.log.dir`.
 * `bin/zkEnv.sh` passes log paths in these variables because SERVER_JVMFLAGS is split at spaces,
 * which a path may contain.
 */

import fs from 'node:fs';
import path from 'node:path';
import { orElse } from './attempt.ts';

export interface LogVariables {
  /** Where to look for a logging configuration. */
  readonly ZABRA_LOG_CONFIG_DIR?: string | undefined;
  readonly ZABRA_LOG_DIR?: string | undefined;
  readonly ZABRA_LOG_FILE?: string | undefined;
  readonly ZABRA_LOG4J_PROP?: string | undefined;
}

/** The flags also include unusable files, so that reading them causes a warning. */
export function logFlags(variables: LogVariables): string[] {
  const directory = variables.ZABRA_LOG_CONFIG_DIR ?? '';
  const find = (name: string): string | undefined => {
    const file = path.join(directory, name);
    return directory !== '' && hasEntry(file) ? file : undefined;
  };
  const log4j = find('log4j.properties');
  const anyLog4j = log4j ?? find('log4j.xml');
  return Object.entries({
    'zookeeper.log.dir': variables.ZABRA_LOG_DIR,
    'zookeeper.log.file': variables.ZABRA_LOG_FILE,
    // Apache's scripts set this property only in the versions that use log4j.
    'zookeeper.root.logger': log4j && variables.ZABRA_LOG4J_PROP?.replaceAll(/\s/g, ''),
    'log4j.configuration': anyLog4j && `file:${anyLog4j}`,
    'logback.configurationFile': find('logback.xml'),
  }).flatMap(([name, value = '']) => (value === '' ? [] : [`-D${name}=${value}`]));
}

/** True for a dangling link too. */
export function hasEntry(file: string): boolean {
  return orElse(false, () => fs.lstatSync(file, { throwIfNoEntry: false }) !== undefined);
}
