/**
 * Defines the client's errors, whose messages state the operation, the path and the cause.
 *
 * - `code` is the name of a ZooKeeper error code.
 * - `outcome` states whether the operation may have been applied. The caller can use this field to
 *   decide whether a retry is safe.
 * - A lost connection and an expired session each have their own subclass.
 * - A global symbol marks each error. If this package is installed more than once, each copy
 *   therefore recognizes the errors of the other copies.
 */

import {
  ErrorCode,
  type ErrorName,
  errorEntry,
  errorMessage,
  errorOutcome,
  type Outcome,
} from '@zabra/protocol';

export type ZooKeeperErrorCode = Exclude<ErrorName, 'OK'>;
export type ErrorOutcome = Exclude<Outcome, 'applied'>;

const BRAND: unique symbol = Symbol.for('zabra.ZooKeeperError') as never;

export interface ErrorDetails {
  readonly code: ZooKeeperErrorCode;
  readonly op: string;
  readonly path?: string | null;
  readonly zxid?: bigint | null;
  readonly outcome?: ErrorOutcome;
  readonly opIndex?: number;
  readonly cause?: unknown;
}

/**
 * The error of a failed operation. `code` is the name of the ZooKeeper error code.
 * @example
 * try {
 *   await zk.delete('/a');
 * } catch (error) {
 *   if (!isZooKeeperError(error) || error.code !== 'NONODE') throw error;
 * }
 */
export class ZooKeeperError extends Error {
  override readonly name: string = 'ZooKeeperError';
  readonly [BRAND] = true;
  readonly code: ZooKeeperErrorCode;
  /** The operation attempted: `create`, `getData`, `connect` ... */
  readonly op: string;
  /** The path as the caller gave it, or null for operations without a path. */
  readonly path: string | null;
  /** The zxid of the reply, or null if there was no reply. */
  readonly zxid: bigint | null;
  /**
   * Whether the operation took effect:
   * - `not-applied`: nothing changed.
   * - `unknown`: the operation may or may not have been applied.
   * - `session-over`: like `unknown`, but the session has also ended and lost its ephemeral znodes.
   */
  readonly outcome: ErrorOutcome;
  /** Zero-based index of the failed operation in a multi, or -1 outside a multi. */
  readonly opIndex: number;

  constructor(message: string, details: ErrorDetails) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.code = details.code;
    this.op = details.op;
    this.path = details.path ?? null;
    this.zxid = details.zxid ?? null;
    this.outcome = details.outcome ?? outcomeOf(details.code);
    this.opIndex = details.opIndex ?? -1;
  }
}

/** The connection was lost or could not be established. The session may still be valid. */
export class ConnectionLossError extends ZooKeeperError {
  override readonly name = 'ConnectionLossError';
}

/** The session has expired, and its ephemeral znodes and watches are gone. Create a new client. */
export class SessionExpiredError extends ZooKeeperError {
  override readonly name = 'SessionExpiredError';
}

export function isZooKeeperError(value: unknown): value is ZooKeeperError {
  return typeof value === 'object' && value !== null && BRAND in value;
}

export function makeError(message: string, details: ErrorDetails): ZooKeeperError {
  if (details.code === 'CONNECTIONLOSS') return new ConnectionLossError(message, details);
  if (details.code === 'SESSIONEXPIRED') return new SessionExpiredError(message, details);
  return new ZooKeeperError(message, details);
}

/** Creates the error for a call that the client rejects without contacting a server. */
export function refusal(
  code: 'BADARGUMENTS' | 'INVALIDACL',
  op: string,
  path: string | null,
  why: string,
): ZooKeeperError {
  return new ZooKeeperError(attempt(op, path) + why, { code, op, path, outcome: 'not-applied' });
}

/** Creates the error for an invalid argument when there is no valid path to report. */
export function misuse(op: string, why: string): ZooKeeperError {
  const details = { code: 'BADARGUMENTS', op, outcome: 'not-applied' } as const;
  return new ZooKeeperError(`Cannot call ${op}: ${why}`, details);
}

/** Converts a numeric code from a server to its name. Unassigned numbers become SYSTEMERROR. */
export function codeName(code: number): ZooKeeperErrorCode {
  const name = errorEntry(code)?.name;
  return name === undefined || name === 'OK' ? 'SYSTEMERROR' : name;
}

/** The details of a failed operation, from which the error message is built. */
export interface Finding {
  readonly code: number;
  readonly op: string;
  readonly path: string | null;
  /** The problem that the client itself detected, or empty. */
  readonly fault: string;
  /** Whether a server may have seen the request. */
  readonly wasSent: boolean;
  /** The expected version, or null if the operation has none. */
  readonly version: number | null;
  /** The number of children that prevented a delete, or 0 if unknown. */
  readonly childCount: number;
}

/** @example describe(finding) // 'Cannot delete "/a": it has 3 children' */
export function describe(finding: Finding): string {
  return attempt(finding.op, finding.path) + (finding.fault || reason(finding));
}

const VERBS: Readonly<Record<string, string>> = {
  exists: 'check the existence of',
  getData: 'read',
  setData: 'write',
  getACL: 'read the ACL of',
  setACL: 'set the ACL of',
  getChildren: 'list the children of',
  getAllChildrenNumber: 'count the znodes below',
  getEphemerals: 'list the ephemerals below',
  multi: 'run the multi',
  multiRead: 'run the multiRead',
  addWatch: 'watch',
  checkWatches: 'check the watches of',
  removeWatches: 'remove the watches of',
  whoAmI: 'get the identities of this session',
  addAuth: 'authenticate',
  reconfig: 'reconfigure',
  connect: 'connect to',
  updateServerList: 'set the server list to',
  createIfNotExists: 'create',
  removeRecursive: 'remove',
  checkNotExists: 'confirm the absence of',
  getFilteredChildren: 'list children of',
  getChildrenWithData: 'read the children of',
};

/** How messages name the expected version, for operations where it is not the data version. */
const VERSION_NAMES: Readonly<Record<string, string>> = {
  setACL: 'its ACL version',
  reconfig: 'the version of the configuration',
};

function attempt(op: string, path: string | null): string {
  const verb = VERBS[op] ?? op;
  return path === null ? `Cannot ${verb}: ` : `Cannot ${verb} "${path}": `;
}

function reason(finding: Finding): string {
  const { code, op, version, childCount } = finding;
  switch (code) {
    case ErrorCode.NONODE:
      return op.startsWith('create') ? 'its parent does not exist' : 'it does not exist';
    case ErrorCode.NODEEXISTS:
      return 'it already exists';
    case ErrorCode.NOTEMPTY:
      if (op === 'removeRecursive') return 'the subtree is too large to delete at once';
      if (childCount === 0) return 'it has children';
      return childCount === 1 ? 'it has 1 child' : `it has ${childCount} children`;
    case ErrorCode.BADVERSION:
      return `${VERSION_NAMES[op] ?? 'its version'} is not ${version}`;
    case ErrorCode.NOCHILDRENFOREPHEMERALS:
      return 'its parent is ephemeral';
    case ErrorCode.NOAUTH:
      return 'this session lacks the permission';
    case ErrorCode.CLOSING:
      return 'the client is closed';
    case ErrorCode.CONNECTIONLOSS:
      return finding.wasSent
        ? 'the connection was lost before the reply arrived'
        : 'no server could be reached';
    default:
      return lowerFirst(errorMessage(code));
  }
}

function outcomeOf(code: ZooKeeperErrorCode): ErrorOutcome {
  const outcome = errorOutcome(ErrorCode[code]);
  return outcome === 'applied' ? 'unknown' : outcome;
}

export function lowerFirst(text: string): string {
  return text.charAt(0).toLowerCase() + text.slice(1);
}
