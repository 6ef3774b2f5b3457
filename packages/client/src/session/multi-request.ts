/**
 * MultiRequest runs several writes as one transaction, and MultiReadRequest runs several reads in
 * one round trip. The server's reply header says OK even if an operation failed, so both classes
 * read the individual results. A MultiRequest fails with the error code of the operation that
 * failed. A MultiReadRequest returns a separate result for each read. See client-protocol.md 9.
 */

import {
  ErrorCode,
  type JuteReader,
  type JuteWriter,
  type MultiOp,
  type MultiResult,
  OpCode,
  readMultiResponse,
  writeMultiRequest,
} from '@zabra/protocol';
import type { Chroot } from './chroot.ts';
import { Request } from './request.ts';

abstract class ManyOpsRequest extends Request<readonly MultiResult[]> {
  /** Paths are relative to the chroot. */
  readonly ops: readonly MultiOp[];

  constructor(op: OpCode, ops: readonly MultiOp[]) {
    super(op, '');
    this.ops = ops;
  }

  writeBody(w: JuteWriter, chroot: Chroot): void {
    const ops = chroot.prefix === '' ? this.ops : this.ops.map((op) => withServerPath(op, chroot));
    writeMultiRequest(w, ops);
  }

  override readBody(r: JuteReader, chroot: Chroot): readonly MultiResult[] | null {
    const results = readMultiResponse(r);
    if (results === null || !answers(results, this.ops)) {
      r.failed = true;
      return null;
    }
    if (chroot.prefix === '') return results;
    return results.map((result) => withClientPath(result, chroot));
  }
}

export class MultiReadRequest extends ManyOpsRequest {
  constructor(ops: readonly MultiOp[]) {
    super(OpCode.multiRead, ops);
  }
}

export class MultiRequest extends ManyOpsRequest {
  constructor(ops: readonly MultiOp[]) {
    super(OpCode.multi, ops);
  }

  override resultCode(): number {
    const failed = this.reply?.[this.failedIndex];
    return failed?.type === OpCode.error ? failed.err : ErrorCode.OK;
  }

  /** Index of the operation that failed the transaction, or -1 if it succeeded. */
  get failedIndex(): number {
    if (this.reply === null) return -1;
    return this.reply.findIndex(
      (result) =>
        result.type === OpCode.error &&
        result.err !== ErrorCode.OK &&
        result.err !== ErrorCode.RUNTIMEINCONSISTENCY,
    );
  }
}

/** Whether each operation has a result of a matching type. */
function answers(results: readonly MultiResult[], ops: readonly MultiOp[]): boolean {
  if (results.length !== ops.length) return false;
  return results.every(({ type }, index) => {
    const asked = ops[index]?.type;
    // Containers and TTL znodes have no result type of their own.
    const isOther = asked === OpCode.createContainer || asked === OpCode.createTTL;
    if (isOther) return type === OpCode.create || type === OpCode.create2 || type === OpCode.error;
    // The result of a filtered list has the opcode of the list operation whose reply it reuses.
    if (asked === OpCode.filteredList && type === OpCode.getChildren2) return true;
    return type === asked || type === OpCode.error;
  });
}

function withServerPath(op: MultiOp, chroot: Chroot): MultiOp {
  const { path } = op.request;
  const serverPath = path === null ? null : serverPathOf(op, path, chroot);
  return { ...op, request: { ...op.request, path: serverPath } } as MultiOp;
}

function serverPathOf({ type, request }: MultiOp, path: string, chroot: Chroot): string {
  const isDeleted = type === OpCode.delete || type === OpCode.removeRecursive;
  if (isDeleted) return chroot.toServerDeleted(path);
  return 'flags' in request ? chroot.toServerCreated(path, request.flags) : chroot.toServer(path);
}

function withClientPath(result: MultiResult, chroot: Chroot): MultiResult {
  return 'path' in result ? { ...result, path: chroot.toClient(result.path) } : result;
}
