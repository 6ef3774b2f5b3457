/**
 * Request is the base class of all client requests (ZooKeeper's `ClientCnxn.Packet`). A subclass
 * encodes the request body and decodes the reply body. The session state machine assigns the xid,
 * sends the request and stores the result in the request's fields. Each Request object is used only
 * once.
 */

import { ErrorCode, type JuteReader, type JuteWriter, type OpCode } from '@zabra/protocol';
import type { Chroot } from './chroot.ts';
import { orNull, rule, TEXT } from './value-rules.ts';
import type { WatchKind } from './watch-registry.ts';
import type { Watcher } from './watcher.ts';

/** `queued` waits for a session; `sent` was handed to a connection; `done` has its result. */
export type RequestPhase = 'new' | 'queued' | 'sent' | 'done';

/** No watch is registered. */
export const WATCH_KIND_NONE = -1;

const WATCHER = orNull(
  rule('an object with the method onWatchEvent', (value) => {
    return typeof (value as Partial<Watcher> | undefined)?.onWatchEvent === 'function';
  }),
);

export abstract class Request<Reply = unknown> {
  readonly op: OpCode;
  /** The path relative to the chroot. Empty for operations without a path. */
  readonly path: string;
  /** The path including the chroot. Set at submission. */
  serverPath: string;
  phase: RequestPhase = 'new';
  /** Once sent, 1 to 2^31 - 1 or a reserved xid. */
  xid = 0;
  /** One of `ErrorCode`, valid once done. */
  code: number = ErrorCode.OK;
  /** The zxid in the reply header, or 0 if there was no reply. */
  zxid = 0;
  /** Null unless the reply's header said OK and the operation's reply has a body. */
  reply: Reply | null = null;
  /**
   * Whether any of its bytes may have reached a server. Determines the outcome after a disconnect.
   */
  wasSent = false;
  /** The problem that the client itself detected, or empty. */
  fault = '';
  /** Whether the machine created the request itself. Such results are not reported. */
  readonly isInternal: boolean;
  /** Registered when a reply that arms the watch arrives. Null once the watcher was removed. */
  watcher: Watcher | null;

  constructor(op: OpCode, path: string, watcher: Watcher | null = null, isInternal = false) {
    this.op = op;
    this.path = path;
    this.serverPath = path;
    this.isInternal = isInternal;
    this.watcher = watcher;
  }

  /** Computes the server path. Returns false and sets `fault` if that fails. */
  locate(chroot: Chroot): boolean {
    this.fault = TEXT(this.path, 'path') || WATCHER(this.watcher, 'watcher');
    if (this.fault === '') this.serverPath = this.resolvePath(chroot);
    return this.fault === '';
  }

  /** Withdraws the request if it has not been sent. Returns false if it is too late. */
  withdraw(): boolean {
    if (this.phase !== 'queued') return false;
    this.phase = 'done';
    return true;
  }

  /** The path on the server; the few operations that ignore the chroot override it. */
  resolvePath(chroot: Chroot): string {
    return this.path === '' ? '' : chroot.toServer(this.path);
  }

  abstract writeBody(w: JuteWriter, chroot: Chroot): void;

  /**
   * Called only for code OK. The reader's `failed` shows whether the body was complete. Returns
   * null for a reply without a body.
   */
  readBody(_r?: JuteReader, _chroot?: Chroot): Reply | null {
    return null;
  }

  /** The result code when the reply header is OK. The body of a multi may report an error. */
  resultCode(): number {
    return ErrorCode.OK;
  }

  /** Returns the kind of watch to register for this reply code, or `WATCH_KIND_NONE`. */
  watchKind(_code: number): WatchKind | typeof WATCH_KIND_NONE {
    return WATCH_KIND_NONE;
  }
}
