/** OperationCounts: counts client requests by operation, cheaply enough for the hot path. */

import { OpCode } from '@zabra/protocol';

/** Opcodes start at -11, so they are shifted. Those outside the table count only in the total. */
const SHIFT = 16;
const SLOTS = 256;

/** Opcodes by ZooKeeper metric name. The variants of an operation share a name. */
export const OPERATIONS: readonly (readonly [name: string, ...opcodes: number[]])[] = [
  ['add_watch', OpCode.addWatch],
  ['check', OpCode.check],
  ['check_watches', OpCode.checkWatches],
  ['close_session', OpCode.closeSession],
  ['create', OpCode.create, OpCode.create2, OpCode.createContainer, OpCode.createTTL],
  ['create_session', OpCode.createSession],
  ['delete', OpCode.delete, OpCode.deleteContainer],
  ['exists', OpCode.exists],
  ['get_acl', OpCode.getACL],
  ['get_all_children_number', OpCode.getAllChildrenNumber],
  ['get_children', OpCode.getChildren, OpCode.getChildren2],
  ['get_data', OpCode.getData],
  ['get_ephemerals', OpCode.getEphemerals],
  ['multi', OpCode.multi],
  ['multi_read', OpCode.multiRead],
  ['ping', OpCode.ping],
  ['reconfig', OpCode.reconfig],
  ['remove_watches', OpCode.removeWatches],
  ['set_acl', OpCode.setACL],
  ['set_data', OpCode.setData],
  ['set_watches', OpCode.setWatches, OpCode.setWatches2],
  ['sync', OpCode.sync],
  ['who_am_i', OpCode.whoAmI],
];

export class OperationCounts {
  readonly #counts = new Float64Array(SLOTS);
  total = 0;

  add(opcode: number): void {
    const slot = opcode + SHIFT;
    if (slot >= 0 && slot < SLOTS) this.#counts[slot] = (this.#counts[slot] as number) + 1;
    this.total++;
  }

  of(opcodes: readonly number[]): number {
    return opcodes.reduce((sum, opcode) => sum + (this.#counts[opcode + SHIFT] as number), 0);
  }
}
