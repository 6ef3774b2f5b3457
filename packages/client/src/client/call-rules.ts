/**
 * Defines the validation rules for the arguments and options of each client method. The rules
 * tolerate a value of the wrong type if its meaning is clear, such as the string "3" for a version.
 * They reject values that would make the call do something unintended. Paths are validated
 * separately, in `arguments.ts`.
 */

import type { Acl } from '@zabra/protocol';
import { toFlag, toNumber, toText } from '../session/conversions.ts';
import { NODES_MAX } from '../session/keeper-requests.ts';
import {
  BYTES_MAX,
  convert,
  converting,
  DATA,
  type FieldRules,
  FLAG,
  fieldsOf,
  INT,
  INT_MAX,
  isFunction,
  isObject,
  listOf,
  MORE_THAN_0,
  oneOf,
  operation,
  optional,
  orNull,
  type Rule,
  record,
  rule,
  SECRET,
  SECRET_BYTES,
  SECRET_TEXT,
  TEXT,
  whole,
} from '../session/value-rules.ts';
import type * as options from './client-options.ts';
import { refusingForeignModes } from './foreign-modes.ts';
import type * as operations from './operations.ts';
import type { WatchStream } from './watch-stream.ts';

/** Longest time to live, ms: 40 bits of it are stored. */
const TTL_MAX_MS = 2 ** 40 - 1;

export const SIGNAL = rule('an AbortSignal', (value) => {
  const { aborted, addEventListener, throwIfAborted } = fieldsOf<AbortSignal>(value);
  return typeof aborted === 'boolean' && isFunction(addEventListener) && isFunction(throwIfAborted);
});

/** Also accepts a WatchStream from another copy of this package. */
export const WATCH = rule('a function or a WatchStream', (value) => {
  const { onWatchEvent, onEnd, end } = fieldsOf<WatchStream>(value);
  return isFunction(value) || [onWatchEvent, onEnd, end].every(isFunction);
});

export const ACL = listOf(record<Acl>({ scheme: TEXT, id: orNull(TEXT), perms: INT }));

const CALL: FieldRules<options.CallOptions> = { signal: orFalsy(SIGNAL) };
const READ: FieldRules<options.ReadOptions> = { ...CALL, watch: orFalsy(WATCH) };
const VERSION = { version: optional(INT) };
const MODE: FieldRules<options.CreateMode> = {
  ephemeral: optional(FLAG),
  sequential: optional(FLAG),
  container: optional(FLAG),
  ttlMs: optional(whole(1, TTL_MAX_MS)),
};
/** `createIfNotExists` rejects these options: ignoring them would create another kind of znode. */
const NO_MODE = {
  sequential: unsupported(),
  container: unsupported(),
  ttlMs: unsupported(),
};
const NODES = { nodesMax: optional(NODES_MAX) };
const KIND = { kind: optional(oneOf(['all', 'persistent', 'ephemeral'])) };
const WATCH_TYPE = {
  type: optional(oneOf(['children', 'data', 'persistent', 'persistent-recursive', 'any'])),
};

const TLS_VERSION = optional(oneOf(['TLSv1', 'TLSv1.1', 'TLSv1.2', 'TLSv1.3']));

const TLS = record<options.TlsOptions>({
  ca: optional(SECRET),
  allowPartialTrustChain: optional(FLAG),
  cert: optional(SECRET),
  key: optional(SECRET),
  passphrase: optional(SECRET_TEXT),
  serverName: optional(TEXT),
  verifyHostname: optional(FLAG),
  // As in Node, only `false` itself turns verification off.
  verifyServer: optional(converting((value) => value !== false, FLAG)),
  minVersion: TLS_VERSION,
  maxVersion: TLS_VERSION,
  ciphers: optional(TEXT),
});

/** Only `false` and `null` select plain text: an empty variable must not. */
const TLS_OR_FLAG = converting(
  (value) => (isObject(value) ? convert(TLS, value) : value && toFlag(value)),
  (value, name) => (typeof value === 'object' ? TLS : FLAG)(value, name),
);

const SESSION_ID = rule('the sessionId of a client, a bigint', (value) => {
  return typeof value === 'bigint' && value >= -(2n ** 63n) && value < 2n ** 64n;
});

const IDENTITIES = optional(
  listOf(record<options.Identity>({ scheme: TEXT, auth: orNull(SECRET) })),
);

const CONNECT = record<options.ConnectOptions>({
  ...CALL,
  sessionTimeoutMs: optional(whole(1, INT_MAX)),
  connectTimeoutMs: optional(MORE_THAN_0),
  readOnly: optional(FLAG),
  renew: optional(FLAG),
  defaultAcl: optional(ACL),
  // `secret && [identity]` evaluates to an empty string if the secret is empty.
  auth: converting((value) => (value === '' ? undefined : convert(IDENTITIES, value)), IDENTITIES),
  sasl: optional(
    record<options.SaslIdentity>({ username: converting(toText, TEXT), password: SECRET_TEXT }),
  ),
  saslMechanism: optional(rule('a function', isFunction, (value) => `of type ${typeof value}`)),
  session: optional(record<options.SessionToResume>({ id: SESSION_ID, password: SECRET_BYTES })),
  requestBytesMax: optional(BYTES_MAX),
  replyBytesMax: optional(BYTES_MAX),
  tls: optional(TLS_OR_FLAG),
});

const RECONFIG = record<options.ReconfigOptions>({
  ...CALL,
  joining: optional(entries(TEXT)),
  leaving: optional(entries(converting(toBigIntText, rule('the id of a server', isServerId)))),
  members: optional(entries(TEXT)),
  version: optional(converting(toNumber, rule('a zxid, a bigint', isZxid))),
});

const SIGNAL_ONLY = orNone(record(CALL), () => true);
const VERSIONED = withVersion<options.VersionOptions>({ ...CALL, ...VERSION });

/** The option rules, by function name. */
export const OPTION_RULES = {
  connect: zeroByDefault(CONNECT),
  connected: SIGNAL_ONLY,
  create: zeroByDefault(creating<options.CreateOptions>({ ...CALL, ...MODE, acl: optional(ACL) })),
  delete: versioned(VERSIONED),
  exists: forRead(READ),
  getData: forRead(READ),
  setData: versioned(VERSIONED),
  getChildren: forRead(READ),
  getACL: SIGNAL_ONLY,
  setACL: versioned(
    converting((value) => convert(VERSIONED, toAclVersion(withStat(value))), VERSIONED),
  ),
  multi: SIGNAL_ONLY,
  multiRead: SIGNAL_ONLY,
  sync: SIGNAL_ONLY,
  addAuth: SIGNAL_ONLY,
  whoAmI: SIGNAL_ONLY,
  sendCommand: SIGNAL_ONLY,
  getEphemerals: SIGNAL_ONLY,
  getAllChildrenNumber: SIGNAL_ONLY,
  getConfig: forRead(READ),
  reconfig: RECONFIG,
  addWatch: zeroByDefault(record<options.AddWatchOptions>({ ...CALL, recursive: optional(FLAG) })),
  checkWatches: zeroByDefault(record<options.CheckWatchesOptions>({ ...CALL, ...WATCH_TYPE })),
  removeWatches: zeroByDefault(
    record<options.RemoveWatchesOptions>({
      ...READ,
      ...WATCH_TYPE,
      local: optional(FLAG),
    }),
  ),
  features: SIGNAL_ONLY,
  createIfNotExists: zeroByDefault(
    creating({ ...CALL, ...NO_MODE, ephemeral: optional(FLAG), acl: optional(ACL) }),
  ),
  removeRecursive: zeroByDefault(record<options.RemoveRecursiveOptions>({ ...CALL, ...NODES })),
  checkNotExists: versioned(VERSIONED),
  getFilteredChildren: forRead<options.ListOptions>({ ...READ, ...KIND }),
  getChildrenWithData: forRead<options.ListOptions>({ ...READ, ...KIND }),
} as const;

const ON_PATH = { op: TEXT, path: TEXT };
const NEW_ZNODE = { ...ON_PATH, data: optional(DATA), acl: optional(ACL) };

export const MULTI_OP = operation({
  create: creating<operations.CreateOp>({ ...NEW_ZNODE, ...MODE }),
  create2: creating<operations.Create2Op>({ ...NEW_ZNODE, ...MODE }),
  delete: withVersion<operations.DeleteOp>({ ...ON_PATH, ...VERSION }),
  setData: withVersion<operations.SetDataOp>({ ...ON_PATH, ...VERSION, data: DATA }),
  check: withVersion<operations.CheckOp>({ ...ON_PATH, ...VERSION }),
  checkNotExists: record<operations.CheckNotExistsOp>({ ...ON_PATH, ...VERSION }),
  createIfNotExists: creating<operations.CreateIfNotExistsOp>({
    ...NEW_ZNODE,
    ...NO_MODE,
    ephemeral: optional(FLAG),
  }),
  removeRecursive: record<operations.RemoveRecursiveOp>({ ...ON_PATH, ...NODES }),
});

const READ_OF_PATH = { ...ON_PATH, watch: unsupported() };

export const READ_OP = operation({
  getData: record(READ_OF_PATH),
  getChildren: record(READ_OF_PATH),
  exists: record(READ_OF_PATH),
  getFilteredChildren: record<operations.ListOp>({ ...READ_OF_PATH, ...KIND }),
  getChildrenWithData: record<operations.ListOp>({ ...READ_OF_PATH, ...KIND }),
});

function creating<Fields>(rules: FieldRules<Fields>): Rule {
  return refusingForeignModes(record(rules));
}

/** Accepts the result of a read, or its Stat, instead of `{ version }`. */
function withVersion<Fields>(rules: FieldRules<Fields>): Rule {
  const given = record(rules);
  return converting((value) => convert(given, withStat(value)), given);
}

function withStat(value: unknown): unknown {
  if (!isObject(value) || (value['version'] ?? null) !== null) return value;
  const { stat, signal } = value;
  return isObject(stat) && stat['czxid'] !== undefined
    ? { ...stat, ...value, signal, version: stat['version'] }
    : value;
}

/** Accepts an array of entries or a single string. */
function entries(entry: Rule): Rule {
  const text = rule('a string or an array', (value) => typeof value === 'string');
  const list = listOf(entry);
  return converting(
    (value) => convert(list, value),
    (value, name) => (Array.isArray(value) ? list : text)(value, name),
  );
}

/** Optional, and absent if falsy, as in `watch: isWatching && callback`. */
function orFalsy(given: Rule): Rule {
  return converting((value) => value || undefined, optional(given));
}

/** Rejects a field that other calls support, because ignoring it would surprise the caller. */
function unsupported(): Rule {
  return (value, name) => (value ? `${name} is not supported here` : '');
}

/**
 * Treats a placeholder as empty options: null, the `false` or `''` from `condition && { … }`, or
 * another primitive value for which `meansNothing` is true.
 */
function orNone(given: Rule, meansNothing: (value: unknown) => boolean): Rule {
  return converting((value) => {
    const isPrimitive = value !== undefined && typeof value !== 'object' && !isFunction(value);
    const isBlank = value === null || value === false || value === '';
    return isBlank || (isPrimitive && meansNothing(toNumber(value))) ? {} : convert(given, value);
  }, given);
}

/** Other clients take `true` here for a watch. A number is the index that `map` passes. */
function forRead<Fields>(rules: FieldRules<Fields>): Rule {
  const given = record(rules);
  const isStream = (value: unknown) => isObject(value) && WATCH(value, '') === '';
  const refusingStreams = converting(
    (value) => (isStream(value) ? value : convert(given, value)),
    (value, name) =>
      isStream(value) ? `${name} is a WatchStream, use { watch }` : given(value, name),
  );
  return orNone(refusingStreams, (value) => typeof value === 'number');
}

/** Other clients take a version here, where -1 is "any". */
function versioned(given: Rule): Rule {
  return orNone(given, (value) => value === -1);
}

/** Other clients take a mode, a limit or a timeout here, where 0 is the default. */
function zeroByDefault(given: Rule): Rule {
  return orNone(given, (value) => typeof value === 'number' && !(value > 0));
}

/** `setACL` compares the version of the ACL, which a Stat has in `aversion`. */
function toAclVersion(value: unknown): unknown {
  if (!isObject(value) || value['aversion'] === undefined) return value;
  const { signal, version, aversion, czxid } = value;
  const usesAversion = (version ?? null) === null || (czxid !== undefined && version !== -1);
  return usesAversion ? { ...value, signal, version: aversion } : value;
}

function toBigIntText(value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value;
}

function isServerId(value: unknown): boolean {
  return typeof value === 'string' || Number.isInteger(value);
}

function isZxid(value: unknown): boolean {
  return Number.isSafeInteger(value) && Number(value) >= -1;
}
