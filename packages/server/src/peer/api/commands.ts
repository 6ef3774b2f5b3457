/**
 * Defines the commands that a super user can send in a session, and their replies (ADR 69). The
 * request has the opcode `COMMAND_OPCODE`, which an Apache server answers with UNIMPLEMENTED:
 *
 *   request  string: the name, and for some commands a space and a session ID in hexadecimal
 *   reply    string: JSON
 *
 * Any other user gets NOAUTH, and an unknown command gets BADARGUMENTS.
 */

import type { ErrorCode } from '@zabra/protocol';
import type { PeerConfig } from './peer-config.ts';

export const SuperCommand = {
  /** Both reply with a `ReloadReport`. The server's lock socket also takes these two. */
  RELOAD: 'reload',
  PREVIEW_RELOAD: 'preview-reload',
  /** Both reply whether the server knows the session. The end may be lost with the leader. */
  END_SESSION: 'end-session',
  FIND_SESSION: 'find-session',
} as const;

export type CommandRefusal = typeof ErrorCode.NOAUTH | typeof ErrorCode.BADARGUMENTS;

/** It holds no password and no digest. */
export interface ReloadReport {
  /** Why the files cannot be used; then nothing has changed. */
  readonly error: string | null;
  /** A line for each setting. */
  readonly changes: readonly string[];
  /** The names of the settings that keep their values until a restart. */
  readonly deferred: readonly string[];
  /** The connections that were closed because their logins no longer grant the same. */
  readonly closedCount: number;
}

/** The reply to a reload in a session. */
export interface MemberReport extends ReloadReport {
  /** The learners of this server that are not in the member list. They may serve clients too. */
  readonly unlistedSids: readonly number[];
}

/** The part of `PeerConfig` that a reload replaces. Nothing may keep a copy of these values. */
export type LiveConfig = Pick<
  PeerConfig,
  | 'auditEnabled'
  | 'authentication'
  | 'fourLetterWords'
  | 'maxClientCnxns'
  | 'maxCnxns'
  | 'superDigest'
>;

/** How the files compare with the running settings: the values of `zabra_settings_state`. */
export const SettingsState = { SAME: 0, NEEDS_RELOAD: 1, NEEDS_RESTART: 2, INVALID: 3 } as const;

/** The state after the reload that gave this report. */
export function stateOf({ error, changes, deferred }: ReloadReport, isPreview: boolean): number {
  if (error !== null) return SettingsState.INVALID;
  if (isPreview && changes.length > 0) return SettingsState.NEEDS_RELOAD;
  return deferred.length > 0 ? SettingsState.NEEDS_RESTART : SettingsState.SAME;
}
