/** Reads a zoo.cfg from one file, or by concatenating the `*.cfg` files of a directory. */

import fs from 'node:fs';
import path from 'node:path';
import { attempt } from '../config/attempt.ts';
import { ConfigError, EXIT_INVALID_CONFIG } from '../config/config-error.ts';
import { decodeProperties } from '../config/properties-file.ts';

/** Concatenates the parts in name order. Skips dot files, which Kubernetes creates. */
export function readBase(config: string): string {
  if (!fs.existsSync(config) || !fs.statSync(config).isDirectory()) {
    return readConfigText(config);
  }
  const names = fs.readdirSync(config).filter((name) => /^[^.].*\.cfg$/.test(name));
  if (names.length === 0) throw new ConfigError(`Cannot use "${config}": it has no *.cfg files`);
  const texts = names.sort().map((name) => readConfigText(path.join(config, name)));
  return texts.map((text) => (text.endsWith('\n') ? text : `${text}\n`)).join('');
}

export function readConfigText(file: string): string {
  const bytes = attempt(`Cannot read "${file}"`, () => fs.readFileSync(file), EXIT_INVALID_CONFIG);
  return decodeProperties(bytes);
}
