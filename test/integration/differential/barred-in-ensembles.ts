/** Barred inputs where Apache's server belongs to an ensemble: what it never answers there. */

import { OpCode } from '@zabra/protocol';
import type { BarredInput } from './barred.ts';
import { aclOf, isCreate, isDamaged, isWrite, partsOf } from './request-parts.ts';

export const BARRED_IN_ENSEMBLES: readonly BarredInput[] = [
  {
    name: 'undecodable-write-in-an-ensemble',
    reason:
      "Java's leader drops it, and its connection waits for ever for this answer; we answer -5",
    bars: (request) => {
      const { opcode } = request;
      if (opcode !== OpCode.multi) return isDamaged(request) && isWrite(opcode);
      return partsOf(request).some((part) => isCreate(part.opcode) && aclOf(part) === null);
    },
  },
];
