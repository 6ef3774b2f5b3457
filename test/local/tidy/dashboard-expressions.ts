/** Extracts the expressions, verbatim, from a Grafana dashboard or a file of alert rules. */

import { readFileSync } from 'node:fs';
import { ROOT } from './generated-table.ts';

export function expressionsOf(file: string): string[] {
  const text = readFileSync(ROOT + file, 'utf8');
  const found = [...text.matchAll(/"?expr"?: (.*)$/gm)].map(([, value = '']) => value);
  return found.map((value) =>
    value.startsWith('"') ? String(JSON.parse(value.replace(/,$/, ''))) : value,
  );
}
