/** Warnings about files that several settings read, each of which would repeat them. */

import type { ConfigValues } from './config-values.ts';

export function warnOnce(values: ConfigValues, message: string): void {
  if (!values.warnings.includes(message)) values.warn(message);
}
