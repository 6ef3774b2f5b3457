/**
 * A differential program: the steps to run against two servers. It is plain data, so it can be
 * generated from a seed, shrunk and printed. It contains nothing specific to a server or a run: `$`
 * in a path is the run's subtree, sessions have labels, and a zxid is an offset back from the last
 * one seen.
 */

import { opName } from '@zabra/protocol';

export interface AclEntry {
  readonly perms: number;
  readonly scheme: string | null;
  readonly id: string | null;
}

/** One jute field of a request. */
export type Field =
  | { readonly t: 'int'; readonly v: number }
  | { readonly t: 'long'; readonly v: number }
  | { readonly t: 'bool'; readonly v: boolean }
  | { readonly t: 'text'; readonly v: string | null }
  | { readonly t: 'path'; readonly v: string | null }
  | { readonly t: 'paths'; readonly v: readonly string[] | null }
  /** Text, or a number of filler bytes. */
  | { readonly t: 'data'; readonly v: string | number | null }
  /** A path followed by invalid UTF-8 bytes, which are given in hex. */
  | { readonly t: 'odd-path'; readonly v: readonly [path: string, tail: string] }
  /** Any bytes in place of a field, hex. */
  | { readonly t: 'hex'; readonly v: string }
  /** Data that makes the frame `v` bytes long, when an int follows. */
  | { readonly t: 'fill'; readonly v: number }
  | { readonly t: 'acl'; readonly v: readonly AclEntry[] | null }
  /** The last zxid seen in the run, less `v`. */
  | { readonly t: 'zxid'; readonly v: number };

export interface Request {
  readonly xid: number;
  readonly opcode: number;
  readonly fields: readonly Field[];
  /** If positive, the bytes cut from the end of the body; if negative, the extra bytes added. */
  readonly cut: number;
}

export type SessionChoice =
  | { readonly kind: 'new'; readonly label: string }
  | { readonly kind: 'resume'; readonly label: string };

export type PasswordChoice = 'right' | 'wrong' | 'short' | 'null';

export interface ConnectStep {
  readonly kind: 'connect';
  readonly slot: number;
  readonly session: SessionChoice;
  readonly password: PasswordChoice;
  readonly timeoutMs: number;
  /** Subtracted from the last zxid seen. A negative value gives a future zxid. */
  readonly zxidBack: number;
  /** Null leaves the byte out. */
  readonly readOnly: boolean | null;
  /** The number of bytes cut from the end of the connect request. */
  readonly cut: number;
  /** Sent directly after the connect request, without waiting for its response. */
  readonly requests: readonly Request[];
}

/** A valid handshake, followed by the given requests. */
export function connectStep(
  slot: number,
  session: SessionChoice,
  timeoutMs: number,
  requests: readonly Request[] = [],
): ConnectStep {
  const valid = { password: 'right', zxidBack: 0, readOnly: false, cut: 0 } as const;
  return { kind: 'connect', slot, session, timeoutMs, requests, ...valid };
}

/** Requests of one connection, or reads of several at the same time. */
export interface BatchStep {
  readonly kind: 'batch';
  readonly parts: readonly { readonly slot: number; readonly requests: readonly Request[] }[];
  /** The number of socket writes that each part is split into. */
  readonly pieces: number;
}

/** The client drops its connection without closing the session. */
export interface DropStep {
  readonly kind: 'drop';
  readonly slot: number;
}

export type FrameFault = 'negative-length' | 'too-long' | 'shorter-than-a-header' | 'word';

/** Input that is not a valid request, and makes the server close the connection. */
export interface FaultStep {
  readonly kind: 'fault';
  readonly slot: number;
  readonly fault: FrameFault;
}

export type Step = ConnectStep | BatchStep | DropStep | FaultStep;
export type Program = readonly Step[];

export const SLOT_COUNT = 4;

/** Counts one operation per request, plus one if the step is not a batch. */
export function operationCount(step: Step): number {
  if (step.kind === 'connect') return 1 + step.requests.length;
  if (step.kind !== 'batch') return 1;
  return step.parts.reduce((sum, part) => sum + part.requests.length, 0);
}

export function describeRequest(request: Request): string {
  const fields = request.fields.map((field) => `${field.t} ${JSON.stringify(field.v)}`).join(', ');
  const cut = request.cut === 0 ? '' : ` cut ${request.cut}`;
  return `xid ${request.xid} ${opName(request.opcode)}(${fields})${cut}`;
}

export function describeStep(step: Step): string {
  switch (step.kind) {
    case 'connect': {
      const { session, password, timeoutMs, zxidBack, readOnly, requests } = step;
      const head =
        `slot ${step.slot} connect ${session.kind} ${session.label}, password ${password}, ` +
        `timeout ${timeoutMs}, zxid back ${zxidBack}, readOnly ${readOnly}, cut ${step.cut}`;
      return [head, ...requests.map((request) => `  ${describeRequest(request)}`)].join('\n');
    }
    case 'batch': {
      const lines = step.parts.flatMap(({ slot, requests }) => [
        `slot ${slot} sends ${requests.length} in ${step.pieces} pieces`,
        ...requests.map((request) => `  ${describeRequest(request)}`),
      ]);
      return lines.join('\n');
    }
    case 'drop':
      return `slot ${step.slot} drops its connection`;
    case 'fault':
      return `slot ${step.slot} sends ${step.fault}`;
  }
}
