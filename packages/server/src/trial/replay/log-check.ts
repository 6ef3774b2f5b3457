/**
 * LogCheck: moves the state through Apache's log. It lets Zabra validate each write and compares
 * the resulting transaction with Apache's. It then applies Apache's transaction, so that one
 * difference does not cause others, and compares the digests of the trees.
 */

import { isDeepStrictEqual } from 'node:util';
import * as wire from '@zabra/protocol';
import { ErrorCode, JuteReader, JuteWriter, OpCode } from '@zabra/protocol';
import { hex } from '../../offline/archive/manifest.ts';
import type { ApplyResult } from '../../ops/base/apply-result.ts';
import { NodeKind, nodeKind } from '../../ops/base/owner.ts';
import { CurrentRequest, type OpRequest } from '../../ops/base/request.ts';
import { SUPER_SCHEME } from '../../ops/identity/auth.ts';
import { decodeRequest, normalized, pathsOf } from '../recording/decoding.ts';
import { EXPLANATIONS, explain, type ManualEntry } from './explanations.ts';
import type { LoggedHistory, LoggedTxn } from './logged-history.ts';
import type { DifferenceText, Results } from './results.ts';
import {
  isOverwrittenPart,
  readTxnContent,
  refusalOf,
  type TxnContent,
  writeRequestFor,
} from './txn-content.ts';
import type { ValueText } from './value-text.ts';

/** Two transactions for the same request. */
export interface TxnDisagreement {
  readonly apache: TxnContent;
  readonly zabra: TxnContent;
  readonly paths: readonly string[];
  readonly explanation: ManualEntry | null;
}

/** The log does not say who wrote, and Apache has already checked the permissions. */
const SUPER_USER = [{ scheme: SUPER_SCHEME, id: '' }];
const TYPE_OFFSET = 28;
/** Curator's PersistentTtlNode keeps a container alive with a child of this name. */
const TOUCH_SUFFIX = '/touch';
const TOUCHED_MAX = 10_000;

export class LogCheck {
  readonly history: LoggedHistory;
  /** The time of the first and the last transaction in ms since 1970; null without any. */
  firstTimeMs: number | null = null;
  lastTimeMs: number | null = null;
  /** The header of the transaction that is being applied, or else of the last one. */
  current: wire.TxnHeader | null = null;
  /** Called after each transaction, and after the state has jumped over a gap. */
  onApplied: () => void = () => undefined;
  onJump: () => void = () => undefined;
  readonly #results: Results;
  readonly #text: ValueText;
  readonly #reader = new JuteReader(Number.MAX_SAFE_INTEGER);
  readonly #request = new CurrentRequest();
  readonly #body = new JuteWriter();
  readonly #entry = new JuteWriter();
  /** Containers whose `touch` child has just expired. */
  readonly #touched = new Set<string>();

  constructor(history: LoggedHistory, results: Results, text: ValueText) {
    this.history = history;
    this.#results = results;
    this.#text = text;
  }

  /** Checks and applies all transactions up to this zxid, as far as the files have them. */
  advanceTo(zxid: number): void {
    const { history } = this;
    while (history.state.lastProcessedZxid < zxid) {
      const txn = history.peek();
      if (txn === null) {
        if (!history.resume()) return;
        this.onJump();
      } else if (txn.header.zxid > zxid) return;
      else this.#check(txn);
    }
  }

  /** Lets Zabra validate the request. Returns null if it would log the same as Apache. */
  compare(txn: LoggedTxn, request: OpRequest, isExpired: boolean): TxnDisagreement | null {
    const { state, isBefore39 } = this.history;
    const entry = this.#entry;
    entry.reset();
    const sessionError = isExpired ? ErrorCode.SESSIONEXPIRED : ErrorCode.OK;
    state.prepare(request, sessionError, txn.header.zxid, txn.header.timeMs, entry);
    state.discardPending();
    const { buffer, start, end } = txn;
    if (wire.bytesEqual(entry.buffer, 0, entry.position, buffer, start, end)) return null;
    const apache = this.#contentOf(buffer, start, end);
    const zabra = this.#contentOf(entry.buffer, 0, entry.position);
    const isSame = (alsoSorted: string): boolean =>
      isDeepStrictEqual(normalized(apache, alsoSorted), normalized(zabra, alsoSorted));
    if (isSame('') || isListOptional(apache, zabra)) return null;
    const { opcode } = request;
    const paths = pathsOf(opcode, request.buffer.subarray(request.start, request.end));
    const codes = { apacheCode: refusalOf(apache), zabraCode: refusalOf(zabra) };
    const explanation = isSame('acl')
      ? EXPLANATIONS.aclOrder
      : explain({ opcode, paths, ...codes, apacheReplyBytes: 0 }, state.database, isBefore39);
    return { apache, zabra, paths, explanation };
  }

  /** Applies the transaction from `peek`, and compares the digests. */
  apply(txn: LoggedTxn): ApplyResult {
    const { history } = this;
    const { state } = history;
    const { header, buffer, start, end } = txn;
    const { mismatchCount, isMismatching } = state.agreement;
    const isExact = header.zxid > history.exactZxid;
    this.current = header;
    const result = isExact ? state.apply(buffer, start, end) : state.replay(buffer, start, end);
    if (result.isMalformed) {
      const what = `the transaction ${hex(header.zxid)} is not a valid ${wire.opName(header.type)}`;
      throw new Error(`Cannot replay the log: ${what}. Use the files of another member`);
    }
    for (const [index, part] of result.subResults.entries()) {
      if (isOverwrittenPart(part.code)) result.subResults[index] = { ...part, code: ErrorCode.OK };
    }
    history.take();
    this.firstTimeMs ??= header.timeMs;
    this.lastTimeMs = header.timeMs;
    const { agreement } = state;
    if (!isExact) this.#results.onSkipped('digests', 'inexact');
    else if (agreement.agreed.zxid === header.zxid) this.#results.onEqual('digests');
    else if (agreement.mismatchCount === mismatchCount) {
      this.#results.onSkipped('digests', 'noDigest');
    } else if (isMismatching) this.#results.onSkipped('digests', 'afterMismatch');
    else this.#onMismatch(txn);
    this.onApplied();
    return result;
  }

  /** Describes a difference between transactions. */
  describe({
    apache,
    zabra,
  }: TxnDisagreement): Pick<DifferenceText, 'apache' | 'zabra' | 'fields'> {
    const [first, second] = [normalized(apache), normalized(zabra)];
    const text = this.#text;
    return {
      apache: `logged ${text.of(first)}`,
      zabra: `would log ${text.of(second)}`,
      fields: text.differences(first, second),
    };
  }

  #check(txn: LoggedTxn): void {
    const { header } = txn;
    const content = this.#contentOf(txn.buffer, txn.start, txn.end);
    const body = this.#body;
    body.reset();
    const opcode = writeRequestFor(body, content, true);
    if (header.zxid <= this.history.exactZxid) this.#results.onSkipped('writes', 'inexact');
    else if (opcode === null) {
      this.#results.onSkipped('writes', content.type === 'reconfig' ? 'reconfig' : 'refused');
    } else {
      // Apache logs a create2 under its own opcode.
      const sent = header.type === OpCode.create2 ? header.type : opcode;
      const { clientHi, clientLo, cxid } = header;
      this.#request.set(clientHi, clientLo, cxid, sent, body.buffer, 0, body.position, SUPER_USER);
      this.#checkWrite(txn, content);
    }
    this.apply(txn);
  }

  #checkWrite(txn: LoggedTxn, content: TxnContent): void {
    const request = this.#request;
    const found = this.compare(txn, request, false);
    const describeRequest = (): string => {
      const value = decodeRequest(request.opcode, this.#body.toBytes());
      return `${wire.opName(request.opcode)} ${this.#text.of(value)}`;
    };
    if (found !== null) {
      this.#results.onDifferent('writes', found.explanation, () => {
        return { ...positionOf(txn), request: describeRequest(), ...this.describe(found) };
      });
    } else if (content.type === 'deleteContainer' && this.#wouldKeep(content.path)) {
      this.#results.onDifferent('writes', EXPLANATIONS.keptContainer, () => {
        const answers = { apache: 'deleted the container', zabra: 'would keep it', fields: [] };
        return { ...positionOf(txn), request: describeRequest(), ...answers };
      });
    } else this.#results.onEqual('writes');
  }

  /** The rule of `peer/leader/node-reaper`, for a znode that Apache's cleanup is deleting. */
  #wouldKeep(path: string): boolean {
    const { nodes } = this.history.state.database.tree;
    const ref = nodes.find(path);
    if (nodeKind(nodes.ownerHi(ref), nodes.ownerLo(ref)) === NodeKind.CONTAINER) {
      const wasTouched = this.#touched.delete(path);
      return !wasTouched && (nodes.version(ref) !== 0 || nodes.aversion(ref) !== 0);
    }
    if (this.#touched.size >= TOUCHED_MAX) this.#touched.clear();
    if (path.endsWith(TOUCH_SUFFIX)) this.#touched.add(wire.parentPath(path));
    return false;
  }

  #onMismatch(txn: LoggedTxn): void {
    const { state } = this.history;
    const { gap } = state.agreement;
    if (gap !== null) {
      this.#results.onSkipped('digests', 'before');
      const missing = `transactions between ${hex(gap.afterZxid)} and ${hex(gap.beforeZxid)}`;
      this.history.onGap(`the digests show that ${missing} are missing`);
      return;
    }
    this.#results.onDifferent('digests', null, () => {
      const request = this.#text.of(this.#contentOf(txn.buffer, txn.start, txn.end));
      const logged = wire.readTxnDigest(this.#reader);
      const { hi, lo } = state.digest();
      return {
        ...positionOf(txn),
        request,
        apache: `digest 0x${wire.int64Hex(logged?.digestHi ?? 0, logged?.digestLo ?? 0)}`,
        zabra: `digest 0x${wire.int64Hex(hi | 0, lo | 0)}`,
        fields: [],
      };
    });
  }

  /** Leaves the reader at the digest. */
  #contentOf(buffer: Uint8Array, start: number, end: number): TxnContent {
    const r = this.#reader.reset(buffer, start + TYPE_OFFSET, end);
    return readTxnContent(r.int(), r);
  }
}

/** The list of ephemerals in a closeSession depends on a setting. The digest covers them. */
function isListOptional(apache: TxnContent, zabra: TxnContent): boolean {
  if (apache.type !== 'closeSession' || zabra.type !== 'closeSession') return false;
  return apache.paths === null || zabra.paths === null;
}

function positionOf({ header: { zxid, clientHi, clientLo } }: LoggedTxn) {
  return {
    zxid: hex(zxid),
    session: `0x${wire.int64Hex(clientHi, clientLo)}`,
    requestNumber: null,
  };
}
