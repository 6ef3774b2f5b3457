/**
 * Generates the table in docs/reference/doctor.md that lists everything `zabra doctor` can report.
 */

import { FINDING_KINDS } from './findings.ts';

export function findingTable(): string {
  const head = ['| code | severity | what it means | what to do |', '| --- | --- | --- | --- |'];
  const rows = Object.entries(FINDING_KINDS).map(([code, { severity, meaning, advice }]) => {
    return `| \`${code}\` | ${severity} | ${meaning} | ${advice} |`;
  });
  return [...head, ...rows].join('\n');
}
