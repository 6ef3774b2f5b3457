/**
 * Lists the opcodes and possible errors of `auth`, `sasl`, `ping` and `sync`. The `peer` module
 * implements these operations itself, because they concern the connection or timing rather than the
 * tree.
 */

import { ErrorCode, OpCode } from '@zabra/protocol';
import type { GeneralCode } from './general-refusals.ts';
import type { OperationFacts } from './operation-facts.ts';

export const PEER_OPERATIONS = [
  { opcode: OpCode.auth, permission: null, errors: [ErrorCode.AUTHFAILED] },
  {
    opcode: OpCode.sasl,
    permission: null,
    errors: [ErrorCode.AUTHFAILED, ErrorCode.SESSIONCLOSEDREQUIRESASLAUTH],
  },
  { opcode: OpCode.ping, permission: null, errors: [] },
  { opcode: OpCode.sync, permission: null, errors: [] },
] as const satisfies readonly OperationFacts[];

/** Every code that the peer itself may return. */
export type PeerCode = GeneralCode | (typeof PEER_OPERATIONS)[number]['errors'][number];
