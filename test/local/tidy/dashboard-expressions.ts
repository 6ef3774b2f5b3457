/** The expressions of a Grafana dashboard, or of a file of alert rules, as they stand there. */

import { readFileSync } from 'node:fs';
import { ROOT } from './generated-table.ts';

export function expressionsOf(file: string): string[] {
  const text = readFileSync(ROOT + file, 'utf8');
  const found = [...text.matchAll(/"?expr"?: (.*)$/gm)].map(([, value = '']) => value);
  return found.map((value) =>
    value.startsWith('"') ? String(JSON.parse(value.replace(/,$/, ''))) : value,
  );
}
