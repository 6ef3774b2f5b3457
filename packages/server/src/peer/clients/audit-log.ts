/**
 * Logs one line for each change requested by a client of this server (operations.md 6.3;
 * ZooKeeper's `AuditHelper`). Tools parse these lines, so the keys, their order and the tab
 * separators match ZooKeeper's. Values are escaped and truncated, so that a client cannot forge a
 * field or a line.
 */

import {
  type Acl,
  ErrorCode,
  int64Hex,
  JuteReader,
  OpCode,
  Perms,
  printable,
  readCreateRequest,
  readMultiRequest,
  readPathRequest,
  readSetACLRequest,
  truncated,
} from '@zabra/protocol';
import type { ApplyResult } from '../../ops/base/apply-result.ts';
import type { ServerContext } from '../context/server-context.ts';
import { REPEATED_USER_LENGTH_MAX, VALUE_LENGTH_MAX } from '../context/text-limits.ts';
import type { ClientConnection, PendingRequest } from './client-connection.ts';
import type { ClientService } from './client-service.ts';

type Server = Pick<ServerContext, 'config' | 'loader' | 'logWhole' | 'state'>;

export const AUDIT_SOURCE = 'Slf4jAuditLogger';

/** Indexed by the flags of a create. */
const ZNODE_TYPES = [
  'persistent',
  'ephemeral',
  'persistent_sequential',
  'ephemeral_sequential',
  'container',
  'persistent_with_ttl',
  'persistent_sequential_with_ttl',
];

const PERMISSIONS = [
  ['c', Perms.CREATE],
  ['d', Perms.DELETE],
  ['r', Perms.READ],
  ['w', Perms.WRITE],
  ['a', Perms.ADMIN],
] as const;

interface Change {
  readonly operation: string;
  readonly znode?: string | null;
  readonly znode_type?: string | undefined;
  readonly acl?: string;
  /** The session that a command is about. */
  readonly target?: string;
}

type Author = Pick<PendingRequest, 'connection' | 'identities' | 'sessionHi' | 'sessionLo'>;

type Entry = Change & Readonly<Record<string, unknown>>;

/** `invoked`: this server does not learn the result. */
type Outcome = 'success' | 'failure' | 'invoked';

/** Logs the start or stop of the server, or a reload that no client has asked for. */
export function auditServer(
  user: string,
  operation: 'serverStart' | 'serverStop' | 'reload',
  result: Outcome,
): string {
  return `user=${printable(user)}\toperation=${operation}\tresult=${result}`;
}

export class AuditLog {
  readonly #service: Pick<ClientService, 'isPaused'>;
  readonly #server: Server;
  readonly #reader: JuteReader;
  readonly #inFlight = new Set<PendingRequest>();
  /** The lines of transactions that were applied between two roles, until `confirm`. */
  readonly #unconfirmed: [Entry, Outcome][] = [];

  constructor(server: Server, service: Pick<ClientService, 'isPaused'>) {
    this.#service = service;
    this.#server = server;
    this.#reader = new JuteReader(server.config.juteMaxBufferBytes);
    this.onConfigured();
  }

  /** If true, request bodies must be kept, because a failure is logged from its request. */
  get isOn(): boolean {
    return this.#server.config.auditEnabled;
  }

  /** Call when `isOn` may have changed. */
  onConfigured(): void {
    const { state, loader } = this.#server;
    const onGone = (hi: number, lo: number, path: string): void => {
      // Transactions replayed at startup were logged when they were first applied.
      if (!loader.isLoading) this.#onEphemeralGone(`0x${int64Hex(hi, lo)}`, path);
    };
    state.database.onEphemeralGone = this.isOn ? onGone : null;
  }

  /** Logs a super user's command, or its refusal. */
  onCommand(connection: ClientConnection, change: Change, outcome: Outcome): void {
    const { hi: sessionHi = 0, lo: sessionLo = 0 } = connection.session ?? {};
    const { identities } = connection;
    this.#writeAll({ connection, identities, sessionHi, sessionLo }, [change], outcome);
  }

  /** Called when a write is submitted for ordering. */
  onSubmitted(pending: PendingRequest): void {
    if (pending.opcode !== OpCode.createSession) this.#inFlight.add(pending);
  }

  /** Called for a write that was never ordered and will not be resubmitted. */
  onWithdrawn(pending: PendingRequest): void {
    this.#inFlight.delete(pending);
  }

  /** Called when a write has been applied or has failed. */
  onApplied(pending: PendingRequest, result: ApplyResult): void {
    // A write is logged if the log was on when it was submitted.
    if (this.#inFlight.size === 0 || !this.#inFlight.delete(pending)) return;
    const outcome = result.code === ErrorCode.OK ? 'success' : 'failure';
    this.#writeAll(pending, this.#changes(pending, result), outcome);
  }

  /** Logs the tentative results, which are now committed. */
  confirm(): void {
    for (const [entry, outcome] of this.#unconfirmed.splice(0)) this.#write(entry, outcome);
  }

  /** Logs in-flight writes now: the next leader may commit them without knowing the requester. */
  onRoleEnded(): void {
    for (const [entry] of this.#unconfirmed.splice(0)) this.#write(entry, 'invoked');
    for (const pending of this.#inFlight) {
      const isMulti = pending.opcode === OpCode.multi;
      const changes = isMulti ? this.#ofRequested(pending) : this.#ofOne(pending, null);
      this.#writeAll(pending, changes, 'invoked');
    }
    this.#inFlight.clear();
  }

  #writeAll(pending: Author, changes: readonly Change[], outcome: Outcome): void {
    const { connection, identities, sessionHi, sessionLo } = pending;
    const { providers } = this.#server.state.database;
    const who = { session: `0x${int64Hex(sessionHi, sessionLo)}`, ip: connection.remoteHost };
    let user = identities.map((one) => providers.userName(providers.loggable(one))).join(',');
    for (const [index, change] of changes.entries()) {
      // Truncate the identities after the first line: a multi can have tens of thousands of lines.
      if (index === 1) user = truncated(printable(user), REPEATED_USER_LENGTH_MAX);
      this.#write({ ...who, user, ...change }, outcome);
    }
  }

  #changes(pending: PendingRequest, result: ApplyResult): Change[] {
    const isMulti = pending.opcode === OpCode.multi;
    if (result.code !== ErrorCode.OK) {
      return isMulti ? [{ operation: 'multiOperation' }] : this.#ofOne(pending, null);
    }
    // Keeper's operations may be logged as a multi, too.
    if (result.type !== OpCode.multi) return this.#ofOne(pending, result.path);
    return this.#ofParts(pending, result);
  }

  /** Logs the deletion of an ephemeral whose session has ended. */
  #onEphemeralGone(session: string, znode: string): void {
    const operation = 'ephemeralZNodeDeletionOnSessionCloseOrExpire';
    this.#write({ session, user: this.#server.config.userName, operation, znode }, 'success');
  }

  #ofOne({ opcode, buffer, start, end }: PendingRequest, path: string | null): Change[] {
    const r = this.#reader.reset(buffer, start, end);
    switch (opcode) {
      case OpCode.create:
      case OpCode.create2:
      case OpCode.createContainer:
      case OpCode.createIfNotExists:
      case OpCode.createTTL: {
        const request = readCreateRequest(r);
        const type = ZNODE_TYPES[request.flags];
        return [{ operation: 'create', znode: path ?? request.path, znode_type: type }];
      }
      case OpCode.delete:
      case OpCode.deleteContainer:
      case OpCode.removeRecursive:
        return [{ operation: 'delete', znode: readPathRequest(r).path }];
      case OpCode.setData:
        return [{ operation: 'setData', znode: readPathRequest(r).path }];
      case OpCode.setACL: {
        const { path: znode, acl } = readSetACLRequest(r);
        const text = (acl ?? []).map((entry) => this.#aclText(entry)).join('');
        return [{ operation: 'setAcl', znode, acl: text }];
      }
      case OpCode.reconfig:
        return [{ operation: 'reconfig', ...(path === null ? {} : { znode: path }) }];
      default:
        return [];
    }
  }

  /** A line for each change that a multi asks for. */
  #ofRequested({ opcode, buffer, start, end }: PendingRequest): Change[] {
    const ops = readMultiRequest(this.#reader.reset(buffer, start, end), opcode) ?? [];
    return ops.flatMap(({ type, request }): Change[] => {
      const znode = request.path;
      if ('flags' in request)
        return [{ operation: 'create', znode, znode_type: ZNODE_TYPES[request.flags] }];
      if (type === OpCode.setData) return [{ operation: 'setData', znode }];
      const isDelete = type === OpCode.delete || type === OpCode.removeRecursive;
      return isDelete ? [{ operation: 'delete', znode }] : [];
    });
  }

  /** A line for each change that a multi has made. */
  #ofParts({ opcode, buffer, start, end }: PendingRequest, { subResults }: ApplyResult): Change[] {
    const r = this.#reader.reset(buffer, start, end);
    const ops = opcode === OpCode.multi ? (readMultiRequest(r, opcode) ?? []) : [];
    let at = 0;
    return subResults.flatMap(({ type, path: znode }): Change[] => {
      const op = ops[at];
      // Each operation has one result, except removeRecursive: one per znode, its root last.
      const hasMore =
        op?.type === OpCode.removeRecursive && type === OpCode.delete && znode !== op.request.path;
      if (!hasMore) at++;
      if (type === OpCode.delete) return [{ operation: 'delete', znode }];
      if (type === OpCode.setData) return [{ operation: 'setData', znode }];
      // An operation that had nothing to change also produces a check.
      if (type === OpCode.check) return [];
      const flags = op !== undefined && 'flags' in op.request ? op.request.flags : -1;
      return [{ operation: 'create', znode, znode_type: ZNODE_TYPES[flags] }];
    });
  }

  #write(entry: Entry, outcome: Outcome): void {
    if (this.#service.isPaused) {
      this.#unconfirmed.push([entry, outcome]);
      return;
    }
    const order = ['session', 'user', 'ip', 'operation', 'znode', 'znode_type', 'acl', 'target'];
    const parts = order.flatMap((key) => {
      const value = entry[key];
      return value === undefined || value === null
        ? []
        : [`${key}=${printable(String(value), VALUE_LENGTH_MAX)}`];
    });
    const text = [...parts, `result=${outcome}`].join('\t');
    this.#server.logWhole(outcome === 'failure' ? 'error' : 'info', AUDIT_SOURCE, text);
  }

  #aclText({ perms, scheme, id }: Acl): string {
    const letters = PERMISSIONS.flatMap(([letter, bit]) => ((perms & bit) === 0 ? [] : [letter]));
    const { providers } = this.#server.state.database;
    const shown = providers.loggable({ scheme: scheme ?? '', id: id ?? '' });
    return `${scheme}:${shown.id}:${letters.join('')}`;
  }
}
