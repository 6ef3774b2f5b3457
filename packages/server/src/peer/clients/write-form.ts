/** Whether the body of a write decodes. A malformed one gets no zxid, except for some multis. */

import { type JuteReader, OpCode } from '@zabra/protocol';
import { MultiForm } from '../../ops/multi-form.ts';
import type { OpRequest } from '../../ops/request.ts';
import type { OperationTable } from '../../ops/table.ts';

/** After a sync, the last range of `reader` is its path. */
export function formOf(
  operations: OperationTable,
  reader: JuteReader,
  { opcode, buffer, start, end }: OpRequest,
): MultiForm {
  const r = reader.reset(buffer, start, end);
  if (opcode === OpCode.multi) return operations.formOfMulti(r);
  // A null path of a sync would be echoed as a null string, which some clients cannot read.
  const isSound =
    opcode === OpCode.sync ? r.range() >= 0 && !r.failed : operations.find(opcode)?.skip(r);
  return isSound === true ? MultiForm.SOUND : MultiForm.FREE_FAULT;
}
