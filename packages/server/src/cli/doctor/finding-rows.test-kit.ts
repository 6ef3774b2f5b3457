/**
 * Supports table-driven tests of `zabra doctor`. Each row describes a faulty configuration or data
 * directory. `checkRow` runs the doctor on it and checks that the expected problems are reported.
 */

import assert from 'node:assert/strict';
import { codesOf, DoctorFixture } from './doctor.test-kit.ts';
import type { DoctorOptions } from './doctor.ts';
import type { FindingCode } from './findings.ts';

export const PORT = 'clientPort=0';
export const MEMBER = [
  'initLimit=10',
  'syncLimit=5',
  'standaloneEnabled=false',
  'server.1=127.0.0.1:1:2',
];

export interface Row {
  readonly name: string;
  readonly set: string | null;
  readonly lines: readonly string[];
  readonly options?: Partial<DoctorOptions>;
  readonly spoil?: (fixture: DoctorFixture) => void;
  /** The findings that must be reported; others are allowed. */
  readonly found: readonly FindingCode[];
  readonly not?: readonly FindingCode[];
  /** The last zxid that must be recovered despite the fault. */
  readonly history?: string;
  /** A pattern that the findings' messages must match. */
  readonly says: RegExp;
}

export async function checkRow(row: Row): Promise<void> {
  const fixture = new DoctorFixture(row.set);
  try {
    fixture.configure(...row.lines.map((line) => line.replace('@ROOT@', fixture.root)));
    row.spoil?.(fixture);
    const { flags = [] } = row.options ?? {};
    const placed = flags.map((flag) => flag.replace('@ROOT@', fixture.root));
    const report = await fixture.examine({ ...row.options, flags: placed });
    const codes = codesOf(report);
    for (const code of row.found) assert.ok(codes.includes(code), `${code} in ${codes.join()}`);
    for (const code of row.not ?? []) assert.ok(!codes.includes(code), codes.join());
    if (row.history !== undefined) {
      assert.equal(report.history?.recovered?.zxid, row.history);
      assert.equal(report.server.members.length > 0, row.lines.length > 1);
    }
    const sentences = report.findings.list.map(({ sentence }) => sentence);
    assert.match(sentences.join('\n'), row.says);
  } finally {
    fixture.dispose();
  }
}
