/**
 * Defines the interfaces that read and write operations implement. A write operation has four
 * functions:
 * - `skip` skips over the request.
 * - `prepare` validates the request and encodes the transaction.
 * - `apply` changes the state.
 * - `reply` encodes the reply.
 *
 * A read operation has the single function `read`. These functions take reusable context objects to
 * avoid allocations. `table.ts` maps opcodes to operations.
 */

import type { JuteReader, JuteWriter } from '@zabra/protocol';
import type { ApplyContext } from './apply-context.ts';
import type { ApplyResult } from '../base/apply-result.ts';
import type { Database } from './database.ts';
import type { OperationFacts } from '../base/operation-facts.ts';
import type { PrepareContext } from './prepare-context.ts';
import type { ReadContext } from './read-context.ts';
import type { OpRequest } from '../base/request.ts';

/**
 * Who may send the operation. `client`: any client, as a top-level request. `keeper`: the same if
 * Keeper's extensions are on; the opcode is never logged. `sub`: only inside a multi. `server`:
 * only servers; a client gets UNIMPLEMENTED.
 */
export type Admission = 'client' | 'keeper' | 'sub' | 'server';

export interface WriteOperation extends OperationFacts {
  readonly admission: Admission;
  /** Whether the operation is allowed in a multi. */
  readonly inMulti: boolean;
  /** Skips a request's body. Returns false if it cannot be decoded and must not get a zxid. */
  skip(r: JuteReader): boolean;
  /**
   * Decodes and validates the request at `p.reader`. If it is valid, writes the transaction's body
   * to `p.entry` and records the pending changes. Returns OK, or the first error with nothing
   * changed. An undecodable body is reported through `p.reader.failed`.
   */
  prepare(p: PrepareContext): number;
  /** Decodes the transaction body at `a.reader` and changes the tree. Returns a result code. */
  apply(a: ApplyContext): number;
  /** Writes the body of the success reply; returns the error code of the header. */
  reply(database: Database, result: ApplyResult, w: JuteWriter, request: OpRequest | null): number;
}

export interface ReadOperation extends OperationFacts {
  /**
   * Decodes the request at `c.reader`, and always leaves the cursor after it. Writes a body only if
   * it returns OK.
   */
  read(c: ReadContext, w: JuteWriter): number;
}

/** The part of the operation table that multi uses. */
export interface WriteLookup {
  find(opcode: number): WriteOperation | undefined;
  /** False for Keeper's operations on a server that does not offer them to its clients. */
  isSupported(opcode: number): boolean;
}

/** The part of the operation table that multiRead uses. */
export interface ReadLookup {
  findRead(opcode: number): ReadOperation | undefined;
}
