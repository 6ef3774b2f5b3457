/**
 * Checks whether a write request can be decoded. A malformed request is rejected before it gets a
 * zxid. The exception is a malformed multi, which usually gets a zxid and is written to the
 * transaction log as an error, as in Apache ZooKeeper (see `multi-form.ts`).
 */

import { type JuteReader, OpCode } from '@zabra/protocol';
import { MultiForm } from './writes/multi-form.ts';
import type { OpRequest } from './base/request.ts';
import type { OperationTable } from './table.ts';

/** For a sync, leaves `reader.rangeEnd` at the end of the path. */
export function formOf(
  operations: OperationTable,
  reader: JuteReader,
  request: OpRequest,
): MultiForm {
  const { opcode, buffer, start, end } = request;
  const r = reader.reset(buffer, start, end);
  if (opcode === OpCode.multi) return operations.formOfMulti(r);
  // A null path of a sync would be echoed as a null string, which some clients cannot read.
  const isSound =
    opcode === OpCode.sync ? r.range() >= 0 && !r.failed : operations.find(opcode)?.skip(r);
  return isSound === true ? MultiForm.SOUND : MultiForm.FREE_FAULT;
}
