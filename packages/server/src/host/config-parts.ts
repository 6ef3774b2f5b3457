/** Reads a zoo.cfg from one file, or by concatenating the `*.cfg` files of a directory. */

import fs from 'node:fs';
import path from 'node:path';
import { attempt } from '../config/attempt.ts';
import { ConfigError, EXIT_INVALID_CONFIG } from '../config/config-error.ts';
import { decodeProperties } from '../config/properties-file.ts';

/** Concatenates the parts in name order. Skips dot files, which Kubernetes creates. */
export function readBase(config: string): string {
  if (!isDirectory(config)) return readConfigText(config);
  const texts = partsIn(config).map(readConfigText);
  if (texts.length === 0) throw new ConfigError(`Cannot use "${config}": it has no *.cfg files`);
  return texts.map((text) => (text.endsWith('\n') ? text : `${text}\n`)).join('');
}

/** The `*.cfg` files of a directory; none for a file. */
export function partsIn(config: string): string[] {
  const names = isDirectory(config) ? fs.readdirSync(config) : [];
  const parts = names.filter((name) => /^[^.].*\.cfg$/.test(name));
  return parts.sort().map((name) => path.join(config, name));
}

function isDirectory(config: string): boolean {
  return fs.existsSync(config) && fs.statSync(config).isDirectory();
}

export function readConfigText(file: string): string {
  const bytes = attempt(`Cannot read "${file}"`, () => fs.readFileSync(file), EXIT_INVALID_CONFIG);
  return decodeProperties(bytes);
}
