/**
 * `zabra image-files`: prepares the configuration of a server in a container. The script
 * `docker-entrypoint.sh` runs this command before it starts the server. The command creates the
 * data directories, the configuration file, the JAAS file and `myid`. It prints the server's
 * variables as shell commands on standard output, where the script reads them. Messages go to
 * standard error.
 *
 * These variables come from the scripts, not from the user:
 *
 *   ZABRA_IMAGE         the replaced image; default "official"
 *   ZABRA_IMAGE_USER    the user who gets the data directories, if the container runs as root
 *   ZABRA_IMAGE_CONFIG  the finished configuration file that `zookeeper-server-start` was given
 */

import path from 'node:path';
import process from 'node:process';
import { EXIT_UNEXPECTED, refusal } from '../../../config/config-error.ts';
import { PLACES_VARIABLE } from '../../../config/other-data.ts';
import { memoryLimitBytes } from '../../../host/memory-limit.ts';
import { endWith, print, printToStderr } from '../../terminal/exit.ts';
import { ownHostName } from '../pod/pod-identity.ts';
import { confDirOf, imageConfig } from './image-config.ts';
import { prepareConfDir, prepareDirectories, writeImageFiles } from './image-files.ts';
import { IMAGES } from './image-inputs.ts';
import { noticeLines } from './image-notices.ts';
import { ImageVariables } from './image-variables.ts';
import { restrictNewRoot } from './root-acl.ts';

export function runImageFiles(): Promise<void> {
  return endWith(EXIT_UNEXPECTED, async () => {
    const {
      ZABRA_IMAGE = 'official',
      ZABRA_IMAGE_USER = '',
      ZABRA_IMAGE_CONFIG = '',
    } = process.env;
    const image = Object.values(IMAGES).find(({ name }) => name === ZABRA_IMAGE);
    if (image === undefined) throw refusal(`Cannot use "ZABRA_IMAGE=${ZABRA_IMAGE}": remove it`);
    prepareConfDir(confDirOf(new ImageVariables(process.env, image)), ZABRA_IMAGE_USER);
    const config = imageConfig(process.env, {
      image,
      hostName: ownHostName(),
      memoryLimitBytes: memoryLimitBytes(),
      root: '/',
      givenFile: ZABRA_IMAGE_CONFIG,
    });
    for (const line of noticeLines(config.notices)) printToStderr(line);
    prepareDirectories(config, ZABRA_IMAGE_USER);
    if (ZABRA_IMAGE_CONFIG === '') writeImageFiles(config);
    const exported = {
      SERVER_JVMFLAGS: config.flags.server.join(' '),
      JVMFLAGS: config.flags.shared.join(' '),
      ZOOCFGDIR: config.confDir,
      ZOO_LOG_DIR: config.logDir,
      [PLACES_VARIABLE]: config.volumes.places.join(path.delimiter),
    };
    await restrictNewRoot(config, exported);
    for (const [name, text] of Object.entries(exported)) {
      print(`export ${name}='${text.replaceAll("'", `'\\''`)}'`);
    }
  });
}
