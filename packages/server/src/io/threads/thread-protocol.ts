/**
 * Defines what the main thread and an I/O thread exchange (ADR 57). The traffic of connections goes
 * through two rings. Rare commands go to the thread as messages.
 *
 * Each connection has a window in both directions, so that one client can neither fill a ring nor
 * make the other thread hold much memory that the ledger has not seen.
 */

import type { SecureContextOptions } from 'node:tls';
import type { Id } from '@zabra/protocol';
import type { LogLevel } from '../../peer/api/ready.ts';
import type { AcceptorSettings } from '../tls/tls-acceptor.ts';

/** A thread stops reading from a socket once the main thread owes it credit for this much. */
export const INPUT_WINDOW_BYTES = 16 * 1024;
/** The output of one connection that may be on its way to the socket. */
export const OUTPUT_WINDOW_BYTES = 256 * 1024;

/**
 * The bits of the `kind` of a record to the thread. Its payload is output, `count` is credit for
 * input, and `value` and `wallMs` are `Output.sendByMs` and `sendByWallMs`.
 */
export const Flag = {
  PAUSE: 1,
  CLOSE: 2,
  CLOSE_AFTER_PEER: 4,
  DESTROY: 8,
  /** Not about a connection: the server is stopping, and no more output follows. */
  FINISH: 16,
} as const;

/** The `kind` of a record from the thread. */
export const Report = {
  /** The payload is input. */
  BYTES: 0,
  /** `count` is credit for output, and `value` is `Output.unsentBytes`. */
  SENT: 1,
  /** `count` and `value` are the kernel's memory for input and for output. */
  KERNEL: 2,
  /** Output is held, because its `sendByMs` has passed. */
  OVERDUE: 3,
  ENDED: 4,
  /** The payload is a piece of a `Note` in JSON. `count` is the number of bytes that follow. */
  NOTE: 5,
} as const;

export type Note =
  | {
      readonly type: 'open';
      readonly id: number;
      readonly host: string;
      readonly port: number;
      readonly proven: readonly Id[] | null;
    }
  | { readonly type: 'closed'; readonly id: number; readonly reason: string }
  /** A socket has been opened or closed, or has finished its handshake. */
  | { readonly type: 'settled'; readonly ticket: number }
  /** Handshakes since the last such note. */
  | { readonly type: 'handshakes'; readonly failed: number; readonly refused: number }
  | {
      readonly type: 'log';
      readonly level: LogLevel;
      readonly source: string;
      readonly message: string;
    }
  | { readonly type: 'finished' };

export interface SocketCommand {
  readonly type: 'socket';
  readonly ticket: number;
  /** The thread owns this descriptor from now on. */
  readonly fd: number;
  readonly isTls: boolean;
  /** The input that the main thread has already read. */
  readonly head: Uint8Array;
}

export interface TlsCommand {
  readonly type: 'tls';
  readonly settings: AcceptorSettings;
  readonly context: SecureContextOptions;
}

export type Command = SocketCommand | TlsCommand | { readonly type: 'collect' };

/** Indexes into `ThreadData.limits`. */
export const Limit = {
  /** This thread's part of `kernelMemory.receiveBytesMax`. */
  RECEIVE_BYTES: 0,
  /** Memory is short if the process's private memory exceeds this. */
  PRIVATE_BYTES: 1,
} as const;

export interface ThreadData {
  readonly toThread: SharedArrayBuffer;
  readonly fromThread: SharedArrayBuffer;
  /** In shared memory. The main thread keeps them current. */
  readonly limits: Float64Array;
  readonly sharedReads: boolean;
}
