/**
 * `zabra image-files`: prepares the configuration of a server in a container. The script
 * `docker-entrypoint.sh` runs this command before it starts the server. The command creates
 * zoo.cfg, the JAAS file and `myid`, but never overwrites an existing file. It prints the server's
 * flags on standard output, where the script reads them. Messages go to standard error.
 */

import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { attempt } from '../../../config/attempt.ts';
import { EXIT_UNEXPECTED } from '../../../config/config-error.ts';
import { memoryLimitBytes } from '../../../host/memory-limit.ts';
import { replaceFiles } from '../../../host/server-files.ts';
import { endWith } from '../../terminal/exit.ts';
import { ownHostName } from '../pod/pod-identity.ts';
import { type ImageConfig, imageConfig } from './image-config.ts';

const EXTRA_DIRECTORY = 'zoo.cfg.d';
const SECRET_MODE = 0o600;
const PLAIN_MODE = 0o644;

export function runImageFiles(): Promise<void> {
  return endWith(EXIT_UNEXPECTED, () => {
    const config = imageConfig(process.env, ownHostName(), memoryLimitBytes());
    writeImageFiles(config);
    if (config.ignored.length > 0) {
      process.stderr.write(`INFO ${config.ignored.join(', ')}: ignored, because there is no JVM\n`);
    }
    process.stdout.write(`${config.flags.join(' ')}\n`);
  });
}

function writeImageFiles(config: ImageConfig): void {
  const { confDir, dataDir, jaas, zooCfg } = config;
  writeMissing(path.join(confDir, 'zoo.cfg'), zooCfg + extraLines(confDir), PLAIN_MODE);
  // Rewritten at each start, so that it always has the current passwords.
  if (jaas !== '') write(path.join(confDir, 'zoo_jaas.conf'), jaas, SECRET_MODE);
  writeMissing(path.join(dataDir, 'myid'), `${config.id}\n`, PLAIN_MODE);
}

/** Reads extra zoo.cfg lines from the files of a directory, in name order. */
function extraLines(confDir: string): string {
  const directory = path.join(confDir, EXTRA_DIRECTORY);
  if (!fs.existsSync(directory)) return '';
  const names = fs.readdirSync(directory).filter((name) => name.endsWith('.cfg'));
  const texts = names.toSorted().map((name) => fs.readFileSync(path.join(directory, name), 'utf8'));
  return texts.map((text) => (text.endsWith('\n') ? text : `${text}\n`)).join('');
}

function writeMissing(file: string, text: string, mode: number): void {
  if (!fs.existsSync(file)) write(file, text, mode);
}

function write(file: string, text: string, mode: number): void {
  attempt(`Cannot write "${file}"`, () => replaceFiles({ [file]: text }, { mode }));
}
