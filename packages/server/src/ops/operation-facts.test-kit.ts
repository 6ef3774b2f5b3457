/**
 * Checks in tests that each reply is consistent with the metadata that its operation declares, such
 * as the list of possible error codes.
 */

import assert from 'node:assert/strict';
import {
  type BodyName,
  ErrorCode,
  errorName,
  isKeeperOp,
  type JuteReader,
  OPERATION_TABLE,
  OpCode,
  type OpName,
  opName,
  RECORD_TABLE,
  type RecordName,
  recordFields,
} from '@zabra/protocol';
import { GENERAL_REFUSALS, type Refused } from './base/general-refusals.ts';
import { KeeperNodes } from './base/keeper-nodes.ts';
import type { OperationFacts } from './base/operation-facts.ts';
import { OperationTable } from './table.ts';

/** The metadata of all operations, including Keeper's. */
export const FACTS: readonly OperationFacts[] = new OperationTable(
  new KeeperNodes({ availabilityZone: '' }),
).facts();

/** For each category of general error, whether it applies to an opcode. */
const IS_REFUSED: Readonly<Record<Refused, (opcode: number) => boolean>> = {
  any: () => true,
  foreign: (opcode) => isKeeperOp(opcode) || !factsOf(opcode).some(isForClients),
  write: isWrite,
  'write or sync': (opcode) => isWrite(opcode) || opcode === OpCode.sync,
  create: (opcode) =>
    opcode === OpCode.multi ||
    factsOf(opcode).some(({ errors }) => errors.includes(ErrorCode.NOCHILDRENFOREPHEMERALS)),
  none: () => false,
};

function factsOf(opcode: number): readonly OperationFacts[] {
  return FACTS.filter((facts) => facts.opcode === opcode);
}

function isWrite(opcode: number): boolean {
  return factsOf(opcode).some((facts) => 'admission' in facts);
}

function isForClients(facts: OperationFacts): boolean {
  return !('admission' in facts) || facts.admission === 'client';
}

/** Whether the operation's metadata or the table of general errors allows this code in a reply. */
export function mayAnswer(opcode: number, code: number): boolean {
  if (code === ErrorCode.OK) return true;
  const errors: readonly number[] = factsOf(opcode).flatMap((facts) => facts.errors);
  if (errors.includes(code)) return true;
  return Object.entries(GENERAL_REFUSALS).some(
    ([name, { of }]) => name === errorName(code) && IS_REFUSED[of](opcode),
  );
}

export function checkAnswer(opcode: number, code: number): void {
  const message = `${opName(opcode)} failed with the undeclared error ${errorName(code)}`;
  assert.ok(mayAnswer(opcode, code), message);
}

/**
 * Fails unless the bytes are exactly the record that the table names for a request or a reply. No
 * string and no vector of a reply may be null (trap 17).
 */
export function checkBody(opcode: number, part: 'request' | 'reply', r: JuteReader): void {
  const name = opName(opcode) as OpName;
  const body: BodyName = OPERATION_TABLE[name][part];
  // Multi bodies have their own tests.
  if (body === 'multi') return;
  if (body !== 'none') skipRecord(r, body, part === 'request');
  const what = `the ${part} of ${name} is not what the table of operations says: ${body}`;
  assert.deepEqual([r.failed, r.remaining()], [false, 0], what);
}

function skipRecord(r: JuteReader, name: RecordName, mayBeNull: boolean): void {
  for (const { type } of recordFields(name)) skipValue(r, type, mayBeNull);
}

function skipValue(r: JuteReader, type: string, mayBeNull: boolean): void {
  const element = /^vector<(.+)>$/.exec(type)?.[1];
  if (element !== undefined) {
    const count = r.int();
    assert.ok(count >= 0 || mayBeNull, `a ${type} is null`);
    for (let index = 0; index < count && !r.failed; index++) skipValue(r, element, mayBeNull);
  } else if (Object.hasOwn(RECORD_TABLE, type)) {
    skipRecord(r, type as RecordName, mayBeNull);
  } else if (type === 'ustring' || type === 'buffer') {
    assert.ok(r.range() >= 0 || type === 'buffer' || mayBeNull, 'a string is null');
  } else {
    r.skip(type === 'long' ? 8 : type === 'int' ? 4 : 1);
  }
}
