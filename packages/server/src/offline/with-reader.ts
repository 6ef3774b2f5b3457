/** Opens a reader for data directories, and closes it after use, even if the use fails. */

import type { DataDirectories } from '../config/data-directories.ts';
import { FileReader } from '../io/disk/file-reader.ts';

export function withReader<T>(directories: DataDirectories, read: (reader: FileReader) => T): T {
  const reader = new FileReader(directories);
  try {
    return read(reader);
  } finally {
    reader.close();
  }
}
