/**
 * Defines the outputs of the session state machine. The machine performs no I/O, so its caller must
 * carry out the outputs in this order, and then clear them:
 * 1. `hangUp`: close a connection.
 * 2. `dial`: open a connection.
 * 3. `bytes`: send data on the open connection.
 * 4. `happenings`: deliver replies, watch events and state changes to the application.
 *
 * `happenings` is in arrival order, so a watch event precedes any reply that reflects the change
 * that triggered the event.
 */

import type { JuteWriter } from '@zabra/protocol';
import type { Request } from './request.ts';
import { RequestWriter } from './request-writer.ts';
import type { WatchEvent, Watcher } from './watcher.ts';

export type SessionState =
  'CONNECTING' | 'CONNECTED' | 'CONNECTEDREADONLY' | 'CLOSED' | 'EXPIRED' | 'AUTH_FAILED';

export function isConnected(state: SessionState): boolean {
  return state === 'CONNECTED' || state === 'CONNECTEDREADONLY';
}

export function isOver(state: SessionState): boolean {
  return state === 'CLOSED' || state === 'EXPIRED' || state === 'AUTH_FAILED';
}

export type Happening =
  /** The request is done: see its code, zxid and reply. */
  | { readonly kind: 'reply'; readonly request: Request }
  | { readonly kind: 'event'; readonly event: WatchEvent; readonly watchers: readonly Watcher[] }
  /** Every server has been tried. Waiting requests have failed, and the attempts continue. */
  | { readonly kind: 'unreachable'; readonly reason: string }
  /** An authentication was accepted. A rejection is reported as the state AUTH_FAILED. */
  | { readonly kind: 'authenticated'; readonly auth: Auth }
  /** `reason` describes the cause of the state change. */
  | { readonly kind: 'state'; readonly state: SessionState; readonly reason: string };

export interface Auth {
  readonly scheme: string;
  readonly auth: Uint8Array | null;
}

export interface SessionDial {
  /** The ID with which the driver reports this connection's events. Starts at 1. */
  readonly connection: number;
  readonly host: string;
  readonly port: number;
}

/** A server to probe, with the four-letter word `isro`, for whether it accepts writes. */
export interface SessionProbe {
  /** The ID with which the driver reports the result. Starts at 1. */
  readonly probe: number;
  readonly host: string;
  readonly port: number;
}

/** A step for the application's SASL mechanism to compute. */
export interface SaslStep {
  /** The ID with which the driver reports the result. A new ID starts a new exchange. */
  readonly connection: number;
  readonly host: string;
  readonly port: number;
  /** The server's token; empty in the first step. */
  readonly challenge: Uint8Array;
}

export interface SaslStepResult {
  /**
   * The token to send, possibly empty. Null if the exchange is complete and has nothing to send.
   */
  readonly token: Uint8Array | null;
  /** The mechanism needs no further challenge. */
  readonly isComplete: boolean;
}

export class SessionReady {
  /** A connection to open. The previous one is already closed or is in `hangUp`. */
  dial: SessionDial | null = null;
  /** The connection to close at once; 0 for none. */
  hangUp = 0;
  /** A server to probe on a separate connection. */
  probe: SessionProbe | null = null;
  /** To be answered by `onSaslStep` or `onSaslFailure`. */
  saslStep: SaslStep | null = null;
  /** Bytes to write to the open connection, after `hangUp` and `dial` have been handled. */
  readonly bytes: JuteWriter = new RequestWriter();
  readonly happenings: Happening[] = [];

  get isEmpty(): boolean {
    return (
      this.dial === null &&
      this.hangUp === 0 &&
      this.probe === null &&
      this.saslStep === null &&
      this.bytes.position === 0 &&
      this.happenings.length === 0
    );
  }

  clear(): void {
    this.dial = null;
    this.hangUp = 0;
    this.probe = null;
    this.saslStep = null;
    this.bytes.reset();
    this.happenings.length = 0;
  }
}
