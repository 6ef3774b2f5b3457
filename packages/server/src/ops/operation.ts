/**
 * The interfaces of operations. A write has five parts (skip, prepare, apply, reply, and who may
 * request it), and a read has two. Each operation's file exports one such constant, and `table.ts`
 * lists them. The functions take reusable contexts, so calls allocate nothing. Each operation also
 * declares its required permissions and error codes; tests verify these, and docs/protocol.md is
 * generated from them.
 */

import type { JuteReader, JuteWriter } from '@zabra/protocol';
import type { ApplyContext } from './apply-context.ts';
import type { ApplyResult } from './apply-result.ts';
import type { OperationFacts } from './operation-facts.ts';
import type { PrepareContext } from './prepare-context.ts';
import type { ReadContext } from './read-context.ts';
import type { OpRequest } from './request.ts';
import type { Database } from './database.ts';

/**
 * Who may send it. `client`: a top-level request of a client. `keeper`: the same, where Keeper's
 * extensions are on; no transaction has its number. `sub`: only inside a multi. `server`: only the
 * servers among themselves; a client gets UNIMPLEMENTED.
 */
export type Admission = 'client' | 'keeper' | 'sub' | 'server';

export interface WriteOperation extends OperationFacts {
  readonly admission: Admission;
  /** True when it may stand in a multi. */
  readonly inMulti: boolean;
  /** Steps over the body of a request; false when it cannot be decoded and must get no zxid. */
  skip(r: JuteReader): boolean;
  /**
   * Decodes and validates the request at `p.reader`. If it is valid, writes the transaction's body
   * to `p.entry` and records the pending changes. Returns OK, or the first error with nothing
   * changed. An undecodable body is reported through `p.reader.failed`.
   */
  prepare(p: PrepareContext): number;
  /** Decodes the body of a transaction at `a.reader` and changes the tree; a code of the result. */
  apply(a: ApplyContext): number;
  /** Writes the body of the success reply; returns the error code of the header. */
  reply(database: Database, result: ApplyResult, w: JuteWriter, request: OpRequest | null): number;
}

export interface ReadOperation extends OperationFacts {
  /**
   * Decodes the request at `c.reader`, leaving the cursor after it whatever comes out; writes a
   * body only when it returns OK.
   */
  read(c: ReadContext, w: JuteWriter): number;
}

/** What multi needs of the table that lists it. */
export interface WriteLookup {
  find(opcode: number): WriteOperation | undefined;
  /** False for Keeper's operations on a server that does not offer them to its clients. */
  isSpoken(opcode: number): boolean;
}

/** What multiRead needs of it. */
export interface ReadLookup {
  findRead(opcode: number): ReadOperation | undefined;
}
