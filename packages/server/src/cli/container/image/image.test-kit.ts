/** Runs the translation of variables without a container, and renders the manual's tables. */

import type { Variables } from '../pod/pod-options.ts';
import { type Container, type ImageConfig, imageConfig } from './image-config.ts';
import { IMAGES, type ImageName, INPUTS, type Input } from './image-inputs.ts';

export const CONTAINER: Container = {
  image: IMAGES.official,
  hostName: { short: 'box', domain: '' },
  memoryLimitBytes: 8 * 1024 ** 3,
  root: '/nonexistent',
  givenFile: '',
};

/** What each image needs to start at all. */
export const REQUIRED: Readonly<Record<ImageName, Variables>> = {
  official: {},
  bitnami: { ALLOW_ANONYMOUS_LOGIN: 'yes' },
  confluent: { ZOOKEEPER_CLIENT_PORT: '2181' },
};

export function configOf(
  variables: Variables,
  name: ImageName = 'official',
  root = CONTAINER.root,
): ImageConfig {
  const container = { ...CONTAINER, image: IMAGES[name], root };
  return imageConfig({ ...REQUIRED[name], ...variables }, container);
}

/** The tables of docs/reference/image-variables.md, by name. */
export function inputTables(): ReadonlyMap<string, string> {
  const images = Object.values(IMAGES);
  const paths = images.map(({ name, confDir, confFile, keys, volumes }) => [
    code([name]),
    code([`${confDir}/${confFile}`]),
    code([keys.dataDir]),
    code([keys.dataLogDir]),
    code(volumes),
  ]);
  const ofImage = (name: ImageName) => INPUTS.filter((input) => input.images.includes(name));
  return new Map([
    ['paths', table(['tag', 'configuration', 'snapshots', 'log', 'volumes'], paths)],
    ...images.map(({ name }) => [name, variableTable(ofImage(name))] as const),
    ['own', variableTable(INPUTS.filter((input) => input.images.length === 0))],
  ]);
}

function variableTable(inputs: readonly Input[]): string {
  const rows = [...new Set(inputs.map(effectOf))].map((effect) => [
    code(inputs.filter((input) => effectOf(input) === effect).map(({ name }) => name)),
    effect,
  ]);
  return table(['variable', 'effect'], rows);
}

function effectOf({ action, detail }: Input): string {
  if (action === 'key' || action === 'switch') return code([detail]);
  return action === 'ignored' || action === 'refused' ? `**${action}**: ${detail}` : detail;
}

function code(names: readonly string[]): string {
  return names.map((name) => `\`${name}\``).join(', ');
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n');
}
