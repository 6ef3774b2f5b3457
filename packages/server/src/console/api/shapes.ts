/**
 * Defines the requests and replies that the web console's page and server exchange. They are
 * internal, and may change in any release. All 64-bit numbers are sent as strings, because a JSON
 * number would round them.
 */

import type { Finding } from '../../remote/findings.ts';
import type { MemoryAccount } from '../../remote/member-timing.ts';

export type { Finding };

export type Compression = 'none' | 'gzip' | 'zlib';

/** A znode's data in the form in which it is edited. Binary data is hexadecimal. */
export interface Draft {
  readonly form: 'null' | 'text' | 'json' | 'binary';
  readonly text: string;
  readonly compression: Compression;
  /** The stored text ends its lines with CR LF. `text` has only LF. */
  readonly isCrlf: boolean;
}

export interface Value extends Draft {
  readonly storedBytes: number;
  /** Why compressed data is shown as it is stored, or null. */
  readonly refusal: string | null;
}

/** `id` is null unless the visitor is an administrator. */
export interface SessionName {
  readonly alias: string;
  readonly id: string | null;
}

export interface ZnodeStat {
  readonly czxid: string;
  readonly mzxid: string;
  readonly pzxid: string;
  readonly ctimeMs: number;
  readonly mtimeMs: number;
  readonly version: number;
  readonly aversion: number;
  readonly dataBytes: number;
  readonly childCount: number;
  readonly owner: SessionName | null;
}

export interface ZnodeHead {
  readonly stat: ZnodeStat;
  /** Entries as `scheme:id:cdrwa`. */
  readonly acl: readonly string[];
  readonly may: Readonly<Record<'write' | 'create' | 'admin', boolean>>;
}

export interface ChildRow {
  readonly name: string;
  /** Null if the visitor may not read the child. */
  readonly stat: ZnodeStat | null;
}

export interface ChildPage {
  readonly rows: readonly ChildRow[];
  /** The number of children that match the filter. */
  readonly count: number;
  readonly offset: number;
  readonly pageSize: number;
  /** The list has changed, and is too long to be read again yet. */
  readonly isStale: boolean;
  readonly isLock: boolean;
}

export interface SearchResult {
  readonly hits: readonly { readonly path: string; readonly excerpt: string | null }[];
  readonly searchedCount: number;
  readonly forbiddenCount: number;
  /** Why the result may be incomplete, other than permissions. */
  readonly notes: readonly string[];
}

export interface SubtreeUsage {
  readonly path: string;
  readonly znodeCount: number;
  readonly bytes: number;
  readonly ephemeralCount: number;
  /** The znodes that the visitor may not read. Their data and descendants are not counted. */
  readonly forbiddenCount: number;
  /** Empty if there is none. */
  readonly quota: string;
}

export interface UsageReport {
  /** The znode itself, and then its largest children. */
  readonly rows: readonly SubtreeUsage[];
  readonly notes: readonly string[];
}

export interface DeletionPlan {
  readonly count: number;
  readonly ephemeralCount: number;
  readonly examples: readonly string[];
  /** Identifies the counted znodes. */
  readonly fingerprint: string;
}

/** What an import or a restore does to one znode. */
export interface PlannedZnode {
  readonly path: string;
  /** `counter`: only its sequence counter changes. */
  readonly effect: 'overwrite' | 'counter' | 'create';
  readonly before: HistoricZnode | null;
  readonly after: HistoricZnode;
  readonly isDataNew: boolean;
  readonly isAclNew: boolean;
  /** The digest users who get another password. */
  readonly changedPasswords: readonly string[];
  /** The visitor will lack the read or the admin permission. */
  readonly isLockOut: boolean;
  readonly counterIncrease: number;
}

export interface CopyPreview {
  /** All znodes that are written, overwritten ones first. Empty in the reply to a confirmation. */
  readonly znodes: readonly PlannedZnode[];
  readonly sameCount: number;
  /** Identifies the plan. */
  readonly fingerprint: string;
}

/** The mean time of a write that a member's client sends. The stages add up to the total. */
export interface WriteLatency {
  readonly queueMs: number;
  readonly syncMs: number;
  /** The wait for the disks of the followers that the quorum needs, after the leader's sync. */
  readonly followerSyncMs: number;
  readonly quorumMs: number;
  readonly applyMs: number;
  readonly totalMs: number;
}

export interface MemberRow {
  readonly address: string;
  readonly sid: number | null;
  readonly version: string | null;
  readonly role: string | null;
  readonly state: 'serving' | 'not serving' | 'down' | 'unreachable' | 'unknown';
  readonly reason: string;
  readonly zxid: string;
  readonly lag: string;
  readonly clientCount: number | null;
  readonly znodeCount: number | null;
  readonly watchCount: number | null;
  readonly dataBytes: number | null;
  readonly memoryRatio: number | null;
  readonly diskHeadroomBytes: number | null;
  readonly latency: WriteLatency | null;
  /** The time of one sync of the member's own log. */
  readonly syncMs: number | null;
  readonly pauseMs: number | null;
  readonly busyRatio: number | null;
  /** A learner's link to the member that serves it. */
  readonly link: { readonly to: string; readonly roundTripMs: number } | null;
  readonly accounts: readonly MemoryAccount[];
  readonly evictedCount: number | null;
}

/** Null stands for a value that no member reported. */
export interface Sample {
  readonly timeMs: number;
  readonly requests: number | null;
  readonly writes: number | null;
  readonly clients: number | null;
  readonly znodes: number | null;
  /** Of the slowest member. */
  readonly latencyMs: number | null;
  /** By address. */
  readonly members: Readonly<
    Record<string, Readonly<Record<'requests' | 'clients' | 'latencyMs' | 'syncMs', number | null>>>
  >;
}

export interface TimelineEvent {
  readonly timeMs: number;
  readonly member: string;
  readonly level: 'info' | 'warn' | 'error';
  readonly text: string;
  /** True if the member recorded the event; false if the console detected it by polling. */
  readonly isReported: boolean;
  /** The member became the leader. */
  readonly isElection: boolean;
}

export interface EnsembleState {
  readonly members: readonly MemberRow[];
  readonly faults: readonly string[];
  readonly warnings: readonly string[];
  readonly findings: readonly Finding[];
  readonly notes: readonly string[];
  readonly samples: readonly Sample[];
  /** Newest first. */
  readonly timeline: readonly TimelineEvent[];
}

export interface Connection {
  readonly session: SessionName;
  /** Null while the session is not connected, or if `cons` is not enabled. */
  readonly address: string | null;
  readonly member: string | null;
}

export interface SessionRow extends Connection {
  readonly sinceMs: number | null;
  readonly timeoutMs: number | null;
  readonly requestCount: number | null;
  readonly ephemeralCount: number | null;
}

export interface PathList {
  readonly paths: readonly string[];
  /** The total, including entries that are not listed. */
  readonly count: number;
  readonly note: string | null;
}

export interface Contender {
  readonly name: string;
  readonly isHolder: boolean;
  readonly isShared: boolean;
  /** Null if the visitor may not read its znode. */
  readonly details: (Connection & { readonly sinceMs: number; readonly label: string }) | null;
}

export interface Lock {
  readonly path: string;
  readonly count: number;
  /** The first contenders, in order. */
  readonly contenders: readonly Contender[];
}

export interface BusyRow {
  readonly operation: string;
  /** Null if it is hidden or unknown. */
  readonly path: string | null;
  readonly requests: number;
  readonly bytes: number;
}

export interface Activity {
  readonly clients: readonly (BusyRow & {
    readonly address: string;
    readonly user: string | null;
    /** It is a session of this console. That is known only if `cons` is enabled. */
    readonly isConsole: boolean;
  })[];
  readonly paths: readonly BusyRow[];
  readonly notes: readonly string[];
}

export interface HistoricZnode {
  /** Null if it is too large for a list. */
  readonly value: Value | null;
  readonly acl: readonly string[];
}

export interface HistoryRow {
  /** The position of this change in the history. */
  readonly cursor: string;
  readonly zxid: string;
  readonly timeMs: number;
  readonly path: string;
  readonly kind: 'created' | 'changed' | 'acl' | 'deleted';
  readonly session: SessionName;
  /** From the audit log. */
  readonly user: string | null;
  readonly before: HistoricZnode | null;
  readonly after: HistoricZnode | null;
  readonly isEphemeral: boolean;
  /** For a deletion, the number of znodes below it that the same session had just deleted. */
  readonly belowCount: number;
  /** The digest users whose password has changed. */
  readonly changedPasswords: readonly string[];
  /** Why the visitor cannot undo the change now, or null. */
  readonly whyFinal: string | null;
  /** What the visitor could no longer do after an undo, or null. */
  readonly lostByUndo: string | null;
}

/** Deletions in a subtree that a restore leaves out, because a long pause followed them. */
export interface EarlierDeletions {
  readonly count: number;
  /** The latest such pause. */
  readonly pauseMs: number;
}

/** Both ends of the period are included. */
export interface ChangeFilter {
  readonly kind?: HistoryRow['kind'];
  readonly fromMs?: number;
  readonly toMs?: number;
}

export interface HistoryPage {
  /** Newest first. */
  readonly rows: readonly HistoryRow[];
  /** The cursor of the next page, or null. */
  readonly older: string | null;
  /** The times of the first and the last transaction in the log; null if it is empty. */
  readonly span: readonly [number, number] | null;
  /** The ensemble's transactions that the log lacks. Across epochs, the count is a minimum. */
  readonly behind: { readonly count: number; readonly isExact: boolean } | null;
  readonly hasAuditLog: boolean;
  readonly notes: readonly string[];
}

export interface ConsoleInfo {
  readonly servers: string;
  readonly version: string;
  readonly allowsEdits: boolean;
  readonly hasHistory: boolean;
  readonly user: string | null;
}

type Nothing = Record<string, never>;
type At<More = unknown> = { readonly path: string } & More;
/** The znode version that the visitor saw. A write is refused if the znode has changed since. */
type Seen = { readonly czxid: string; readonly version: number };
/** The fingerprint of the plan to carry out; empty for a preview. */
type Copying = { readonly confirmed: string };
type TypedAcl = { readonly acl: readonly string[]; readonly isLockOutAccepted?: boolean };
type Login = { readonly scheme: string; readonly user: string; readonly password: string };

/** The request and the reply of each route. */
export interface Api {
  info: [Nothing, ConsoleInfo];
  'sign-in': [Login, { readonly key: string }];
  'sign-out': [Nothing, null];
  ensemble: [Nothing, EnsembleState];
  head: [At, ZnodeHead];
  value: [At, ZnodeHead & { readonly value: Value }];
  /** With `around`, returns the page that has the child of this name instead. */
  children: [
    At<{ readonly filter: string; readonly offset: number; readonly around?: string }>,
    ChildPage,
  ];
  search: [At<{ readonly text: string; readonly inValues: boolean }>, SearchResult];
  usage: [At, UsageReport];
  create: [At<Draft & TypedAcl>, null];
  write: [At<Draft & Seen>, null];
  'set-acl': [At<Seen & TypedAcl>, null];
  'plan-deletion': [At, DeletionPlan];
  delete: [At<{ readonly fingerprint: string }>, null];
  export: [At, { readonly yaml: string }];
  import: [At<Copying & { readonly base64: string }>, CopyPreview];
  activity: [{ readonly order: 'requests' | 'bytes' }, Activity];
  sessions: [
    { readonly filter: string },
    { readonly rows: readonly SessionRow[]; readonly count: number; readonly notes: string[] },
  ];
  session: [{ readonly alias: string }, { readonly ephemerals: PathList; watches: PathList }];
  'end-session': [{ readonly alias: string }, null];
  locks: [Nothing, { readonly locks: readonly Lock[]; readonly notes: readonly string[] }];
  lock: [At, Lock];
  history: [At<ChangeFilter & { readonly until: string; readonly isOne: boolean }>, HistoryPage];
  /** Reverts the change at `cursor` in the history of `path`. */
  undo: [At<{ readonly cursor: string }>, null];
  /**
   * With an empty `deleter`, restores the state before the transaction. Otherwise it undoes the
   * recursive deletion that ended with that transaction, by one session (its alias) or by `all`.
   * `pauseMs` is the longest pause within that deletion.
   */
  restore: [
    At<
      Copying & { readonly beforeZxid: string; readonly deleter: string; readonly pauseMs?: number }
    >,
    CopyPreview & {
      readonly earlier: EarlierDeletions | null;
      readonly otherCount: number;
      readonly mayBeIncomplete: boolean;
      readonly perishableCount: number;
    },
  ];
}

export type RouteName = keyof Api;

export type ErrorKind =
  | 'invalid'
  | 'token'
  | 'signed-out'
  | 'forbidden'
  | 'missing'
  | 'conflict'
  /** The request must be repeated with a confirmation. */
  | 'lock-out'
  | 'limit'
  | 'busy'
  | 'unavailable'
  | 'failed';

/** A reply consists of lines of JSON: any number of progress reports, then a result or an error. */
export type ReplyLine<Result> =
  | { readonly progress: string }
  | { readonly result: Result }
  | { readonly error: string; readonly kind: ErrorKind };
