/**
 * `zabra k8s start`: starts a server in a pod of a StatefulSet. It derives the server ID from the
 * host name, writes `myid` and `conf/zoo.cfg` on the volume, and continues as `zabra server`. It
 * writes only to the volume, so the root file system can be read-only.
 */

// oxlint-disable import/max-dependencies -- it runs every check of a pod's start
import fs from 'node:fs';
import path from 'node:path';
import { attempt } from '../../../config/attempt.ts';
import { ConfigError, EXIT_DATA_DIRECTORY } from '../../../config/config-error.ts';
import { makeDirectory } from '../../../config/make-directory.ts';
import { readMyid } from '../../../config/myid-file.ts';
import { parseProperties } from '../../../config/properties-file.ts';
import { type Protection, protectionsIn } from '../../../config/protection-keys.ts';
import type { ServerSettings } from '../../../config/settings.ts';
import { loadSettings } from '../../../config/zoo-cfg.ts';
import { readBase, readConfigText } from '../../../host/config-parts.ts';
import { checkHeapVariables, fitHeap } from '../../../host/memory-limit.ts';
import { replaceFiles } from '../../../host/server-files.ts';
import { refuseMovedLog } from './moved-log.ts';
import { FORMER_KEY, type PodPlan, podIdentity, podZooCfg } from './pod-config.ts';
import { withLoginLines } from './pod-logins.ts';
import { withVariableLines } from './pod-variables.ts';
import { refuseDropped } from './protections.ts';
import { adminLogin, superDigestFlags } from './super-user.ts';
import { checkFixed } from './values-check.ts';

export interface PodStart {
  readonly plan: PodPlan;
  /** The operator's part of zoo.cfg: a file, or a directory of `*.cfg` files. */
  readonly config: string;
  /** The directory on the volume in which `conf` is created. */
  readonly home: string;
  /** The file with the password of `super`; empty for none. */
  readonly adminPasswordFile: string;
  /** Environment variables, which may contain server flags. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly memoryLimitBytes: number;
  /** The chart's security settings that its values do not state. */
  readonly omitted?: readonly Protection[];
  /** The chart's values that must equal those in FIXED_DIRECTORY, as `name=value,name=value`. */
  readonly fixed?: string;
}

/** The chart's immutable ConfigMap. */
const FIXED_DIRECTORY = '/etc/zookeeper/fixed';
const MEMORY_KEY = 'zabra.memory';

/** Writes the pod's files and returns the arguments of `zabra server`. Throws a ConfigError. */
export function preparePod(start: PodStart): string[] {
  const { plan, config, home, adminPasswordFile, environment, memoryLimitBytes } = start;
  checkFixed(FIXED_DIRECTORY, start.fixed ?? '');
  const base = sharedZooCfg(start);
  const login = adminLogin(adminPasswordFile);
  checkHeapVariables(environment, memoryLimitBytes);
  const budget = parseProperties(base).get(MEMORY_KEY);
  if (budget !== undefined) fitHeap(budget, true, memoryLimitBytes, MEMORY_KEY);
  const zooCfg = path.join(home, 'conf', 'zoo.cfg');
  const text = podZooCfg(base, plan, listedIn(zooCfg));
  const dataDir = parseProperties(base).get('dataDir') ?? '';
  if (!path.isAbsolute(dataDir)) {
    throw new ConfigError(
      `Cannot use "${config}": dataDir is "${dataDir}", expected an absolute path`,
    );
  }
  if (fs.existsSync(zooCfg)) {
    const last = readConfigText(zooCfg);
    refuseMovedLog(last, base);
    refuseDropped(start.omitted ?? [], protectionsIn(last), protectionsIn(base));
  }
  writeMyid(dataDir, podIdentity(plan).id);
  writeWhole(zooCfg, text);
  return [...superDigestFlags(login, base, environment), zooCfg];
}

/** The settings with which the pod would start now, if `shared` were its shared zoo.cfg. */
export function readPodSettings(start: PodStart, shared: string): ServerSettings {
  const { plan, home, adminPasswordFile, environment } = start;
  const base = withPodLines(shared, environment);
  const zooCfg = path.join(home, 'conf', 'zoo.cfg');
  const args = [...superDigestFlags(adminLogin(adminPasswordFile), base, environment), zooCfg];
  return loadSettings(args, environment, '', 'reload', podZooCfg(base, plan, listedIn(zooCfg)));
}

/** The zoo.cfg of this pod without the members. Throws a ConfigError. */
export function sharedZooCfg({ config, environment }: PodStart): string {
  return withPodLines(readBase(config), environment);
}

function withPodLines(shared: string, environment: PodStart['environment']): string {
  return withVariableLines(withLoginLines(shared, environment), environment);
}

/** Whether the pod has never run on this volume, or was removed from the ensemble since. */
export function isNewcomer({ home, plan }: PodStart): boolean {
  const zooCfg = path.join(home, 'conf', 'zoo.cfg');
  const listed = listedIn(zooCfg);
  if (listed === null) return !fs.existsSync(zooCfg);
  return !parseProperties(listed.text).has(`server.${podIdentity(plan).id}`);
}

/** The dynamic configuration stored on this volume; null before the first reconfiguration. */
function listedIn(zooCfg: string): { readonly file: string; readonly text: string } | null {
  if (!fs.existsSync(zooCfg)) return null;
  const properties = parseProperties(readConfigText(zooCfg));
  const named = properties.get('dynamicConfigFile') ?? properties.get(FORMER_KEY);
  if (named === undefined) return null;
  const file = path.resolve(path.dirname(zooCfg), named);
  return { file, text: readConfigText(file) };
}

/** Never overwrites a different ID, which means that the volume belongs to another pod. */
function writeMyid(dataDir: string, id: number): void {
  const file = path.join(dataDir, 'myid');
  const found = readMyid(dataDir);
  if (found === null) writeWhole(file, `${id}\n`);
  else if (found !== id) {
    const what = `"${file}" says that this volume belongs to server ${found}`;
    throw new ConfigError(
      `Cannot start server ${id}: ${what}. Give the pod its own volume`,
      EXIT_DATA_DIRECTORY,
    );
  }
}

function writeWhole(file: string, text: string): void {
  const write = () => {
    makeDirectory(path.dirname(file));
    // Use the encoding in which it was read, and in which the server will read it.
    replaceFiles({ [file]: text }, 'latin1');
  };
  attempt(`Cannot write "${file}"`, write, EXIT_DATA_DIRECTORY);
}
