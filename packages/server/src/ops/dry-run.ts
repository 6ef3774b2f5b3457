/** Checks whether a write would succeed on the committed tree, without creating a transaction. */

import { ErrorCode, JuteWriter } from '@zabra/protocol';
import type { Database } from './context/database.ts';
import { PrepareContext } from './context/prepare-context.ts';
import type { OpRequest } from './base/request.ts';
import type { OperationTable } from './table.ts';

export class DryRun {
  readonly #operations: OperationTable;
  readonly #context: PrepareContext;

  constructor(database: Database, operations: OperationTable) {
    this.#operations = operations;
    this.#context = new PrepareContext(database);
  }

  /** Only for deletes and checks: validating other writes can log warnings and change metrics. */
  succeeds(request: OpRequest): boolean {
    const p = this.#context;
    p.begin(request, 1, 0, new JuteWriter());
    const code = this.#operations.find(request.opcode)?.prepare(p);
    p.pending.clear();
    return code === ErrorCode.OK && p.refusal === ErrorCode.OK;
  }
}
