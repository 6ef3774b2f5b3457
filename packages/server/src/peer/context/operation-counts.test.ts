/** Tests that a request is never counted as another operation. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { OperationCounts, OPERATIONS } from './operation-counts.ts';

it('counts each opcode in the total, and under no name but its own', () => {
  for (let opcode = -1024; opcode <= 1024; opcode++) {
    const counts = new OperationCounts();
    counts.add(opcode);
    assert.equal(counts.total, 1);
    for (const [name, ...opcodes] of OPERATIONS) {
      assert.equal(counts.of(opcodes), Number(opcodes.includes(opcode)), `${opcode} as ${name}`);
    }
  }
});
