/**
 * Refuses to start a server if dataLogDir has changed but the transaction log files were not moved
 * to the new directory. A server that starts without its log loses all transactions after its last
 * snapshot.
 */

import fs from 'node:fs';
import { orElse } from '../../../config/attempt.ts';
import { ConfigError, EXIT_DATA_DIRECTORY } from '../../../config/config-error.ts';
import { dataDirectories } from '../../../config/data-directories.ts';
import { parseProperties } from '../../../config/properties-file.ts';
import { isSegmentName } from '../../../log/file-names.ts';

/** `last` is the zoo.cfg text from the previous start. Throws a ConfigError. */
export function refuseMovedLog(last: string, base: string): void {
  const directoriesOf = (text: string) => {
    const properties = parseProperties(text);
    return dataDirectories(properties.get('dataDir') ?? '', properties.get('dataLogDir') ?? '');
  };
  const [before, now] = [directoriesOf(last), directoriesOf(base)];
  const namesIn = (directory: string) => orElse([], () => fs.readdirSync(directory));
  const hasData = namesIn(before.snap).length > 0;
  if (before.log === now.log || !hasData || namesIn(now.log).some(isSegmentName)) return;
  const remedy = 'Restore the previous dataLogDir, or move the log files to the new directory';
  throw new ConfigError(
    `Cannot start with the log in "${now.log}": it was previously in "${before.log}". ${remedy}`,
    EXIT_DATA_DIRECTORY,
  );
}
