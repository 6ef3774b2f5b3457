/**
 * ShellFailure: a failed command, with the output and exit code of ZooKeeper's shell (operations.md
 * 4.4 and 4.5). The messages match the original, because scripts search for them.
 */

import { isZooKeeperError, type ZooKeeperError, type ZooKeeperErrorCode } from '@zabra/client';

export const EXIT_OK = 0;
export const EXIT_FAILURE = 1;
export const EXIT_UNKNOWN_COMMAND = 127;

export class ShellFailure extends Error {
  override readonly name = 'ShellFailure';
  readonly exitCode: number;

  constructor(message: string, exitCode = EXIT_FAILURE) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** Uses the wording of the option parser of ZooKeeper's shell. */
export function cliFailure(kind: string, reason: string): ShellFailure {
  return new ShellFailure(`org.apache.commons.cli.${kind}Exception: ${reason}`);
}

/** Returns the error with which a call is refused, or null if it succeeds. */
export async function refusalOf(call: Promise<unknown>): Promise<ZooKeeperError | null> {
  try {
    await call;
    return null;
  } catch (error) {
    if (isZooKeeperError(error)) return error;
    throw error;
  }
}

/** The names that follow `KeeperErrorCode = `. Codes that servers never send are omitted. */
const CODE_NAMES: Readonly<Partial<Record<ZooKeeperErrorCode, string>>> = {
  SYSTEMERROR: 'SystemError',
  RUNTIMEINCONSISTENCY: 'RuntimeInconsistency',
  DATAINCONSISTENCY: 'DataInconsistency',
  CONNECTIONLOSS: 'ConnectionLoss',
  MARSHALLINGERROR: 'MarshallingError',
  UNIMPLEMENTED: 'Unimplemented',
  OPERATIONTIMEOUT: 'OperationTimeout',
  BADARGUMENTS: 'BadArguments',
  NEWCONFIGNOQUORUM: 'NewConfigNoQuorum',
  RECONFIGINPROGRESS: 'ReconfigInProgress',
  APIERROR: 'APIError',
  NONODE: 'NoNode',
  NOAUTH: 'NoAuth',
  BADVERSION: 'BadVersion',
  NOCHILDRENFOREPHEMERALS: 'NoChildrenForEphemerals',
  NODEEXISTS: 'NodeExists',
  NOTEMPTY: 'Directory not empty',
  SESSIONEXPIRED: 'Session expired',
  INVALIDACL: 'InvalidACL',
  AUTHFAILED: 'AuthFailed',
  SESSIONMOVED: 'Session moved',
  NOTREADONLY: 'Not a read-only call',
  EPHEMERALONLOCALSESSION: 'Ephemeral node on local session',
  NOWATCHER: 'No such watcher',
  RECONFIGDISABLED: 'Reconfig is disabled',
  SESSIONCLOSEDREQUIRESASLAUTH: 'Session closed because client failed to authenticate',
  QUOTAEXCEEDED: 'Quota has exceeded',
  THROTTLEDOP: 'Op throttled due to high load',
  // ZooKeeper's shell reports a call on a closed session as a session expiry.
  CLOSING: 'Session expired',
};

/** Errors that have a specific message, to which the path is appended. */
const LINES: Readonly<Partial<Record<ZooKeeperErrorCode, string>>> = {
  NONODE: 'Node does not exist: ',
  NODEEXISTS: 'Node already exists: ',
  NOTEMPTY: 'Node not empty: ',
  NOCHILDRENFOREPHEMERALS: 'Ephemerals cannot have children: ',
  NOTREADONLY: 'Not a read-only call: ',
  INVALIDACL: 'Acl is not valid : ',
  NOAUTH: 'Insufficient permission : ',
  BADARGUMENTS: 'Arguments are not valid : ',
  BADVERSION: 'version No is not valid : ',
  QUOTAEXCEEDED: 'Quota has exceeded : ',
};

const WHOLE_LINES: Readonly<Partial<Record<ZooKeeperErrorCode, string>>> = {
  RECONFIGINPROGRESS:
    'Another reconfiguration is in progress -- concurrent reconfigs not supported (yet)',
  NEWCONFIGNOQUORUM:
    'No quorum of new config is connected and up-to-date with the leader of last commmitted ' +
    'config - try invoking reconfiguration after new servers are connected and synced',
};

/** `KeeperErrorCode = NoAuth for /a`, without the path where there is none. */
export function keeperLine(code: ZooKeeperErrorCode, path: string | null): string {
  const name = CODE_NAMES[code] ?? code;
  return `KeeperErrorCode = ${name}${path === null ? '' : ` for ${path}`}`;
}

/** Formats any error of a command. A missing path is printed as `null`. */
export function failureLine(error: unknown): string {
  if (!isZooKeeperError(error)) return error instanceof Error ? error.message : String(error);
  const { code, path } = error;
  const line = LINES[code];
  if (line !== undefined) return `${line}${path}`;
  return WHOLE_LINES[code] ?? keeperLine(code, path);
}

/** A second line that names the limit that a request has reached; null for other errors. */
export function limitLine(error: unknown): string | null {
  if (isZooKeeperError(error) && error.code === 'SYSTEMERROR') {
    return 'The servers are probably out of memory or disk space. Check with "zabra status"';
  }
  if (!isZooKeeperError(error)) return null;
  const found = /the ([a-z ]+ has \d+ bytes, the limit is \d+) \(re\w+BytesMax\)$/.exec(
    error.message,
  );
  if (found === null) return null;
  return `The ${found[1]}. To raise the limit, add -Djute.maxbuffer=BYTES to CLIENT_JVMFLAGS`;
}

export function exitCodeOf(error: unknown): number {
  return error instanceof ShellFailure ? error.exitCode : EXIT_FAILURE;
}
