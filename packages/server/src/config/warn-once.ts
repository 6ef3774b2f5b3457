/**
 * Reports a warning only once. Several settings may read the same file, and each would otherwise
 * repeat the warnings about that file.
 */

import type { ConfigValues } from './config-values.ts';

export function warnOnce(values: ConfigValues, message: string): void {
  if (!values.warnings.includes(message)) values.warn(message);
}
