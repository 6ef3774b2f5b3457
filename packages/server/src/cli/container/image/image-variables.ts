/**
 * Maps the environment variables of three common ZooKeeper images (Docker's official image,
 * Bitnami's and Confluent's) to lines of zoo.cfg.
 *
 * If several variables map to the same line, the official image's variable has the lowest priority.
 * That image sets its variables to defaults, which would otherwise override the user's values.
 */

import fs from 'node:fs';
import { attempt } from '../../../config/attempt.ts';
import { refusal } from '../../../config/config-error.ts';
import type { Variables } from '../pod/pod-options.ts';

/** A zoo.cfg key, its default value, and the variables that override it. */
type Line = readonly [key: string, fallback: string, ...names: string[]];

/** In docker-library's order; every image writes these. */
export const MAIN_LINES: readonly Line[] = [
  ['dataDir', '/data', 'ZOOKEEPER_DATA_DIR', 'ZOO_DATA_DIR'],
  ['dataLogDir', '/datalog', 'ZOOKEEPER_DATA_LOG_DIR', 'ZOO_DATA_LOG_DIR'],
  ['tickTime', '2000', 'ZOOKEEPER_TICK_TIME', 'ZOO_TICK_TIME'],
  ['initLimit', '5', 'ZOOKEEPER_INIT_LIMIT', 'ZOO_INIT_LIMIT'],
  ['syncLimit', '2', 'ZOOKEEPER_SYNC_LIMIT', 'ZOO_SYNC_LIMIT'],
  [
    'autopurge.snapRetainCount',
    '3',
    'ZOOKEEPER_AUTOPURGE_SNAP_RETAIN_COUNT',
    'ZOO_AUTOPURGE_RETAIN_COUNT',
    'ZOO_AUTOPURGE_SNAPRETAINCOUNT',
  ],
  [
    'autopurge.purgeInterval',
    '0',
    'ZOOKEEPER_AUTOPURGE_PURGE_INTERVAL',
    'ZOO_AUTOPURGE_INTERVAL',
    'ZOO_AUTOPURGE_PURGEINTERVAL',
  ],
  ['maxClientCnxns', '60', 'ZOOKEEPER_MAX_CLIENT_CNXNS', 'ZOO_MAX_CLIENT_CNXNS'],
  ['standaloneEnabled', 'true', 'ZOO_STANDALONE_ENABLED'],
  ['admin.enableServer', 'true', 'ZOO_ENABLE_ADMIN_SERVER', 'ZOO_ADMINSERVER_ENABLED'],
];

/** Lines that are written only if one of their variables is set. */
export const MORE_LINES: readonly Line[] = [
  ['snapCount', '', 'ZOO_SNAPCOUNT', 'ZOOKEEPER_SNAP_COUNT'],
  ['preAllocSize', '', 'ZOO_PRE_ALLOC_SIZE', 'ZOOKEEPER_PRE_ALLOC_SIZE'],
  ['admin.serverPort', '', 'ZOO_ADMIN_SERVER_PORT_NUMBER'],
  ['peerType', '', 'ZOO_PEER_TYPE'],
  ['fips-mode', '', 'ZOO_FIPS_MODE'],
  ['maxCnxns', '', 'ZOO_MAX_CNXNS', 'ZOOKEEPER_MAX_CNXNS'],
  ['minSessionTimeout', '', 'ZOO_MIN_SESSION_TIMEOUT', 'ZOOKEEPER_MIN_SESSION_TIMEOUT'],
  ['maxSessionTimeout', '', 'ZOO_MAX_SESSION_TIMEOUT', 'ZOOKEEPER_MAX_SESSION_TIMEOUT'],
  ['quorumListenOnAllIPs', '', 'ZOO_LISTEN_ALLIPS_ENABLED', 'ZOOKEEPER_QUORUM_LISTEN_ON_ALL_IPS'],
  ['reconfigEnabled', '', 'ZOO_RECONFIG_ENABLED', 'ZOOKEEPER_RECONFIG_ENABLED'],
  ['4lw.commands.whitelist', '', 'ZOO_4LW_COMMANDS_WHITELIST', 'ZOOKEEPER_4LW_COMMANDS_WHITELIST'],
];

const ON: ReadonlySet<string> = new Set(['yes', 'true', '1', 'on']);
const OFF: ReadonlySet<string> = new Set(['no', 'false', '0', 'off']);
const YES_NO: Readonly<Record<string, string>> = { yes: 'true', no: 'false' };

/** Values of variables; an empty one counts as unset, as in the scripts of these images. */
export class ImageVariables {
  readonly #variables: Variables;

  constructor(variables: Variables) {
    this.#variables = variables;
  }

  /** The value of the first variable that is set, or empty. `NAME_FILE` names a file with it. */
  text(...names: readonly string[]): string {
    for (const name of names) {
      const value = this.#variables[name] ?? '';
      if (value !== '') return this.#oneLine(name, value);
      const file = this.#variables[`${name}_FILE`] ?? '';
      if (file === '') continue;
      const read = () => fs.readFileSync(file, 'utf8');
      return this.#oneLine(name, attempt(`Cannot read ${name} from "${file}"`, read));
    }
    return '';
  }

  /** The value in zoo.cfg syntax; Bitnami writes booleans as yes and no. */
  setting([, fallback, ...names]: Line): string {
    const value = this.text(...names);
    return YES_NO[value.toLowerCase()] ?? (value === '' ? fallback : value);
  }

  /** Throws a ConfigError unless the value is a boolean, because it may be a security setting. */
  isOn(name: string): boolean {
    const value = this.text(name);
    if (ON.has(value.toLowerCase())) return true;
    if (value === '' || OFF.has(value.toLowerCase())) return false;
    throw refusal(`Cannot read "${name}=${value}": expected yes or no`);
  }

  isOff(name: string): boolean {
    return this.text(name) !== '' && !this.isOn(name);
  }

  /** The sorted names of the variables that are set and have this prefix. */
  namesOf(prefix: string): readonly string[] {
    const names = Object.keys(this.#variables).filter((name) => name.startsWith(prefix));
    return names.filter((name) => this.#variables[name] !== '').toSorted();
  }

  #oneLine(name: string, value: string): string {
    if (!/[\r\n]/.test(value.trim())) return value.trim();
    // In a compose file, ZOO_SERVERS may span several lines.
    if (!name.includes('PASSWORD')) return value.trim().split(/\s+/).join(' ');
    throw refusal(`Cannot use ${name}: its value has more than one line`);
  }
}
