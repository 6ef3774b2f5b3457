/**
 * Maps each opcode to its implementation. The table has no entries for error transactions or for
 * the requests that the `peer` module handles itself (`auth`, `sasl`, `ping` and `sync`).
 *
 * ClickHouse Keeper's write operations are always in the table, because a leader must handle them
 * when another member forwards them. The setting for Keeper's extensions only determines whether
 * this server's own clients may use them.
 */

import { assert, isKeeperOp, type JuteReader, OpCode } from '@zabra/protocol';
import type { KeeperNodes } from './base/keeper-nodes.ts';
import { KEEPER_READ_OPERATIONS, KEEPER_WRITE_OPERATIONS } from './keeper/keeper-operations.ts';
import { looksAtOneZnode, withKeeperNodes } from './keeper/keeper-reads.ts';
import { Multi, multiOperation } from './writes/multi.ts';
import type { MultiForm } from './writes/multi-form.ts';
import { multiReadOperation } from './reads/multi-read.ts';
import type { ReadOperation, WriteLookup, WriteOperation } from './context/operation.ts';
import type { OperationFacts } from './base/operation-facts.ts';
import { PEER_OPERATIONS } from './base/peer-operations.ts';
import { READ_OPERATIONS } from './reads/read-operations.ts';
import { WATCH_OPERATIONS } from './reads/watch-operations.ts';
import { WRITE_OPERATIONS } from './writes/write-operations.ts';

export type { MultiForm };

/** How a server handles a client's request. */
export const RequestKind = {
  /** Answered with UNIMPLEMENTED, and the connection closes. */
  UNKNOWN: 0,
  READ: 1,
  WRITE: 2,
} as const;

export type RequestKind = (typeof RequestKind)[keyof typeof RequestKind];

/** Opcodes are offset by this value to index an array. */
const OPCODE_MIN = OpCode.closeSession;
const OPCODE_MAX = OpCode.filteredListWithStatsAndData;

export class OperationTable implements WriteLookup {
  readonly #writes: (WriteOperation | undefined)[];
  readonly #reads: (ReadOperation | undefined)[];
  /** Operations by transaction type. No transaction has the opcode of a Keeper operation. */
  readonly #logged: (WriteOperation | undefined)[];
  readonly #kinds: RequestKind[];
  readonly #multi: Multi;
  readonly #speaksKeeper: boolean;

  /** `keeper` is null if the server does not offer Keeper's operations to its clients. */
  constructor(keeper: KeeperNodes | null) {
    this.#writes = emptySlots();
    this.#reads = emptySlots();
    this.#multi = new Multi(this);
    this.#speaksKeeper = keeper !== null;
    for (const op of WRITE_OPERATIONS) put(this.#writes, op);
    for (const op of KEEPER_WRITE_OPERATIONS) put(this.#writes, op);
    put(this.#writes, multiOperation(this.#multi));
    for (const op of WATCH_OPERATIONS) put(this.#reads, op);
    const reads =
      keeper === null ? READ_OPERATIONS : [...READ_OPERATIONS, ...KEEPER_READ_OPERATIONS];
    for (const op of reads) {
      const isCovered = keeper !== null && looksAtOneZnode(op.opcode);
      put(this.#reads, isCovered ? withKeeperNodes(op, keeper) : op);
    }
    put(this.#reads, multiReadOperation(this, this.#speaksKeeper));
    this.#logged = this.#writes.map((op) =>
      op?.admission === 'client' || op?.admission === 'server' ? op : undefined,
    );
    this.#kinds = this.#writes.map((_, slot) => {
      if (!this.isKnown(slot + OPCODE_MIN)) return RequestKind.UNKNOWN;
      return this.isWrite(slot + OPCODE_MIN) ? RequestKind.WRITE : RequestKind.READ;
    });
  }

  find(opcode: number): WriteOperation | undefined {
    const isThere = opcode >= OPCODE_MIN && opcode <= OPCODE_MAX;
    return isThere ? this.#writes[opcode - OPCODE_MIN] : undefined;
  }

  findRead(opcode: number): ReadOperation | undefined {
    const isThere = opcode >= OPCODE_MIN && opcode <= OPCODE_MAX;
    return isThere ? this.#reads[opcode - OPCODE_MIN] : undefined;
  }

  /** Classifies the opcode of a client's top-level request. */
  kindOf(opcode: number): RequestKind {
    const isThere = opcode >= OPCODE_MIN && opcode <= OPCODE_MAX;
    return (isThere && this.#kinds[opcode - OPCODE_MIN]) || RequestKind.UNKNOWN;
  }

  /** Returns all operations, for documentation. An opcode may be both a read and a write. */
  facts(): readonly (ReadOperation | WriteOperation | OperationFacts)[] {
    const found = [...this.#reads, ...this.#writes].filter((op) => op !== undefined);
    return [...PEER_OPERATIONS, ...found];
  }

  /** Whether a client may send the opcode as a top-level request. */
  isKnown(opcode: number): boolean {
    if (this.findRead(opcode) !== undefined) return true;
    const admission = this.find(opcode)?.admission;
    return admission === 'client' || (admission === 'keeper' && this.#speaksKeeper);
  }

  isSupported(opcode: number): boolean {
    return this.#speaksKeeper || !isKeeperOp(opcode);
  }

  /** Also true for the writes that only servers send. */
  isWrite(opcode: number): boolean {
    const op = this.find(opcode);
    return op !== undefined && op.admission !== 'sub';
  }

  /** Returns the operation that applies transactions of this type. */
  findLogged(type: number): WriteOperation | undefined {
    const isThere = type >= OPCODE_MIN && type <= OPCODE_MAX;
    return isThere ? this.#logged[type - OPCODE_MIN] : undefined;
  }

  /** Examines the body at the reader's cursor, which may be malformed. */
  wantsEphemeral(opcode: number, r: JuteReader): boolean {
    return this.#multi.wantsEphemeral(opcode, r);
  }

  /** Checks the multi at the reader's cursor against what this server's clients may send. */
  formOfMulti(r: JuteReader): MultiForm {
    return this.#multi.evaluate(r);
  }
}

function emptySlots<T>(): (T | undefined)[] {
  return Array.from({ length: OPCODE_MAX - OPCODE_MIN + 1 }, () => undefined);
}

function put<T extends { readonly opcode: number }>(slots: (T | undefined)[], op: T): void {
  const slot = op.opcode - OPCODE_MIN;
  assert(slots[slot] === undefined, `Two operations have the same opcode ${op.opcode}`);
  slots[slot] = op;
}
