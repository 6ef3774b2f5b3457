/**
 * Inputs excluded when the Apache server is in an ensemble, because it never answers them there.
 */

import { OpCode } from '@zabra/protocol';
import type { BarredInput } from './barred.ts';
import { aclOf, isCreate, isDamaged, isWrite, partsOf } from './request-parts.ts';

export const BARRED_IN_ENSEMBLES: readonly BarredInput[] = [
  {
    name: 'undecodable-write-in-an-ensemble',
    reason: "Apache's leader drops the write, so the client never gets a reply; Zabra returns -5",
    bars: (request) => {
      const { opcode } = request;
      if (opcode !== OpCode.multi) return isDamaged(request) && isWrite(opcode);
      return partsOf(request).some((part) => isCreate(part.opcode) && aclOf(part) === null);
    },
  },
];
