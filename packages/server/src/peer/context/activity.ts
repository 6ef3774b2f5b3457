/**
 * Samples the requests of this server's clients, so that `zabra top` can show the busiest clients
 * and paths (ADR 35). Samples are collected in windows of two seconds, and only the last complete
 * window is reported.
 */

import { type Id, OpCode, REQUEST_HEADER_BYTES, utf8Decode } from '@zabra/protocol';
import type { OpRequest } from '../../ops/base/request.ts';
import { intAt } from './namespace-bytes.ts';
import { Sampler } from './sampler.ts';

export const WINDOW_MS = 2000;
/** For sampling, a request counts once, plus once for each 4 KiB of its size. */
const UNIT_SHIFT = 12;
/** Longer paths are truncated. */
const PATH_BYTES_MAX = 256;
const LENGTH_BYTES = 4;
const MULTI_HEADER_BYTES = 9;
const SLASH = 0x2f;

export interface ActivitySource {
  readonly remoteHost: string;
  readonly remotePort: number;
  readonly identities: readonly Id[];
}

/** The numbers are estimates for all the requests that the sample stands for. */
export interface Sample extends ActivitySource {
  readonly opcode: number;
  /** Empty if the request has no path. */
  readonly path: string;
  readonly requests: number;
  readonly requestBytes: number;
  readonly replyBytes: number;
}

export interface ActivityWindow {
  /** 0 before the first window is complete. */
  readonly durationMs: number;
  readonly samples: readonly Sample[];
}

/** These operations count towards the parent, because child names are often unique. */
const OF_CHILDREN: ReadonlySet<number> = new Set([
  OpCode.create,
  OpCode.create2,
  OpCode.createContainer,
  OpCode.createTTL,
  OpCode.createIfNotExists,
  OpCode.delete,
]);

/** Operations with a path. Other request bodies, which include credentials, are never read. */
const WITH_PATH: ReadonlySet<number> = new Set([
  ...OF_CHILDREN,
  OpCode.exists,
  OpCode.getData,
  OpCode.setData,
  OpCode.getACL,
  OpCode.setACL,
  OpCode.getChildren,
  OpCode.getChildren2,
  OpCode.getAllChildrenNumber,
  OpCode.getEphemerals,
  OpCode.sync,
  OpCode.check,
  OpCode.addWatch,
  OpCode.checkWatches,
  OpCode.removeWatches,
  OpCode.filteredList,
  OpCode.checkNotExists,
  OpCode.removeRecursive,
]);

export class Activity {
  last: ActivityWindow = { durationMs: 0, samples: [] };
  readonly #requests = new Sampler(1);
  readonly #replies = new Sampler(2);
  #samples: Sample[] = [];
  #startMs = -1;

  onRequest(source: ActivitySource, request: OpRequest): void {
    const bytes = LENGTH_BYTES + REQUEST_HEADER_BYTES + request.end - request.start;
    const weight = this.#requests.weigh(1 + (bytes >>> UNIT_SHIFT));
    if (weight > 0) this.#add(source, request, weight, weight * bytes, 0);
  }

  /** A read was answered with a frame of `bytes`. */
  onReply(source: ActivitySource, request: OpRequest, bytes: number): void {
    const weight = this.#replies.weigh(1 + (bytes >>> UNIT_SHIFT));
    if (weight > 0) this.#add(source, request, 0, 0, weight * bytes);
  }

  /** Once a turn. */
  tick(nowMs: number): void {
    if (this.#startMs < 0) this.#startMs = nowMs;
    if (nowMs - this.#startMs < WINDOW_MS) return;
    this.last = { durationMs: nowMs - this.#startMs, samples: this.#samples };
    this.#samples = [];
    this.#startMs = nowMs;
    this.#requests.reset();
    this.#replies.reset();
  }

  #add(
    { remoteHost, remotePort, identities }: ActivitySource,
    request: OpRequest,
    requests: number,
    requestBytes: number,
    replyBytes: number,
  ): void {
    const { opcode, buffer, start, end } = request;
    const isMulti = opcode === OpCode.multi || opcode === OpCode.multiRead;
    // A multi counts towards the path of its first operation.
    const path = isMulti
      ? pathOf(intAt(buffer, start), buffer, start + MULTI_HEADER_BYTES, end)
      : pathOf(opcode, buffer, start, end);
    this.#samples.push({
      remoteHost,
      remotePort,
      identities,
      opcode,
      path,
      requests,
      requestBytes,
      replyBytes,
    });
  }
}

/** The request is not validated yet. */
function pathOf(opcode: number, buffer: Uint8Array, start: number, end: number): string {
  const first = start + LENGTH_BYTES;
  if (!WITH_PATH.has(opcode) || first >= end || buffer[first] !== SLASH) return '';
  const length = intAt(buffer, start);
  if (length <= 0 || length > end - first) return '';
  const path = utf8Decode(buffer, first, first + Math.min(length, PATH_BYTES_MAX));
  if (length > PATH_BYTES_MAX) return `${path}...`;
  return OF_CHILDREN.has(opcode) ? `${path.slice(0, path.lastIndexOf('/'))}/*` : path;
}
