/**
 * SetWatchesRequest restores the client's watches on a new connection. The session state machine
 * sends it automatically, and does not pass the reply to the application. See client-protocol.md
 * 11.5.
 */

import { type JuteWriter, OpCode, writeSetWatches, writeSetWatches2 } from '@zabra/protocol';
import { Request } from './request.ts';
import type { WatchLists } from './watch-registry.ts';

export class SetWatchesRequest extends Request<null> {
  /** The last zxid that the client has seen. The server fires watches for later changes. */
  readonly relativeZxid: number;
  readonly lists: WatchLists;

  constructor(relativeZxid: number, lists: WatchLists) {
    const [, , , persistent, recursive] = lists;
    const isPlain = persistent.length === 0 && recursive.length === 0;
    // Servers before 3.6 support only setWatches.
    super(isPlain ? OpCode.setWatches : OpCode.setWatches2, '', null, true);
    this.relativeZxid = relativeZxid;
    this.lists = lists;
  }

  writeBody(w: JuteWriter): void {
    const [dataWatches, existWatches, childWatches, persistentWatches, recursiveWatches] =
      this.lists;
    const plain = { relativeZxid: this.relativeZxid, dataWatches, existWatches, childWatches };
    if (this.op === OpCode.setWatches) writeSetWatches(w, plain);
    else {
      const persistentRecursiveWatches = recursiveWatches;
      writeSetWatches2(w, { ...plain, persistentWatches, persistentRecursiveWatches });
    }
  }
}
