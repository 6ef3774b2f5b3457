/** Generates the table of findings in docs/migration.md. */

import { FINDING_KINDS } from './findings.ts';

export function findingTable(): string {
  const head = ['| code | severity | what it means | what to do |', '| --- | --- | --- | --- |'];
  const rows = Object.entries(FINDING_KINDS).map(([code, { severity, meaning, advice }]) => {
    return `| \`${code}\` | ${severity} | ${meaning} | ${advice} |`;
  });
  return [...head, ...rows].join('\n');
}
