/**
 * Encodes and decodes multi (14) and multiRead (22), including the operations that ClickHouse
 * Keeper added. Each operation follows a MultiHeader, and a header with `done` set ends the list.
 * Like Apache ZooKeeper, the reader rejects the whole request in each of these cases:
 * - The request has an unsupported operation.
 * - The request mixes reads with writes.
 * - The final header is missing.
 *
 * Flags and ACLs are validated later, when each operation runs. See client-protocol.md 9.
 */

import type { JuteReader } from './jute-reader.ts';
import type { JuteWriter } from './jute-writer.ts';
import * as keeper from './keeper-records.ts';
import { OpCode } from './opcode.ts';
import { bool, int, record, type ValueOf } from './record.ts';
import * as requests from './requests.ts';
import * as responses from './responses.ts';

const multiHeader = record({ type: int, done: bool, err: int });
export type MultiHeader = ValueOf<typeof multiHeader>;
export const { read: readMultiHeader, write: writeMultiHeader } = multiHeader;

function body<T>(read: (r: JuteReader) => T, write: (w: JuteWriter, value: T) => void) {
  return { read, write };
}

const nothing = record({});
const create = body(requests.readCreateRequest, requests.writeCreateRequest);
const pathVersion = body(requests.readPathVersionRequest, requests.writePathVersionRequest);
const pathWatch = body(requests.readPathWatchRequest, requests.writePathWatchRequest);
const path = body(responses.readPathResponse, responses.writePathResponse);
const stat = body(responses.readStatResponse, responses.writeStatResponse);
const listWithData = body(keeper.readListWithDataResponse, keeper.writeListWithDataResponse);

/** The body of each operation that is allowed in a multi. */
const WRITES = {
  [OpCode.create]: create,
  [OpCode.create2]: create,
  [OpCode.createContainer]: create,
  [OpCode.createTTL]: body(requests.readCreateTTLRequest, requests.writeCreateTTLRequest),
  [OpCode.delete]: pathVersion,
  [OpCode.setData]: body(requests.readSetDataRequest, requests.writeSetDataRequest),
  [OpCode.check]: pathVersion,
  [OpCode.checkNotExists]: pathVersion,
  [OpCode.createIfNotExists]: create,
  [OpCode.removeRecursive]: body(
    keeper.readRemoveRecursiveRequest,
    keeper.writeRemoveRecursiveRequest,
  ),
};

/** The body of each operation that is allowed in a multiRead. */
const READS = {
  [OpCode.getData]: pathWatch,
  [OpCode.getChildren]: pathWatch,
  [OpCode.exists]: pathWatch,
  [OpCode.getChildren2]: pathWatch,
  [OpCode.filteredList]: body(keeper.readFilteredListRequest, keeper.writeFilteredListRequest),
  [OpCode.filteredListWithStatsAndData]: body(
    keeper.readListWithDataRequest,
    keeper.writeListWithDataRequest,
  ),
};

const OPS = { ...WRITES, ...READS };

const RESULTS = {
  [OpCode.create]: path,
  [OpCode.create2]: body(responses.readCreate2Response, responses.writeCreate2Response),
  [OpCode.delete]: nothing,
  [OpCode.setData]: stat,
  [OpCode.check]: nothing,
  [OpCode.getData]: body(responses.readGetDataResponse, responses.writeGetDataResponse),
  [OpCode.getChildren]: body(responses.readGetChildrenResponse, responses.writeGetChildrenResponse),
  [OpCode.checkNotExists]: nothing,
  [OpCode.createIfNotExists]: path,
  [OpCode.removeRecursive]: nothing,
  [OpCode.exists]: stat,
  /** Also the result of a filtered list. */
  [OpCode.getChildren2]: body(
    responses.readGetChildren2Response,
    responses.writeGetChildren2Response,
  ),
  [OpCode.filteredListWithStatsAndData]: listWithData,
  [OpCode.error]: body(responses.readErrorResponse, responses.writeErrorResponse),
};

type Bodies = Readonly<Record<number, { readonly read: (r: JuteReader) => object } | undefined>>;
type Ops = typeof OPS;
type Results = typeof RESULTS;

export type MultiOp = {
  [Type in keyof Ops]: { readonly type: Type; readonly request: ReturnType<Ops[Type]['read']> };
}[keyof Ops];

export type MultiResult = {
  [Type in keyof Results]: { readonly type: Type } & ReturnType<Results[Type]['read']>;
}[keyof Results];

/** The header that closes a request or reply. */
export function writeMultiEnd(w: JuteWriter): void {
  writeMultiHeader(w, { type: -1, done: true, err: -1 });
}

/** Null when the request as a whole cannot be decoded; `op` is multi or multiRead. */
export function readMultiRequest(r: JuteReader, op: number): MultiOp[] | null {
  const bodies: Bodies = op === OpCode.multiRead ? READS : WRITES;
  return readList(r, ({ type }) => {
    const request = bodies[type]?.read(r);
    return request === undefined ? null : ({ type, request } as MultiOp);
  });
}

export function writeMultiRequest(w: JuteWriter, ops: readonly MultiOp[]): void {
  for (const { type, request } of ops) {
    writeMultiHeader(w, { type, done: false, err: -1 });
    OPS[type].write(w, request as never);
  }
  writeMultiEnd(w);
}

/**
 * Returns null if malformed. Failed results have the type `OpCode.error`, with err 0 for an
 * operation that was not applied. In ClickHouse Keeper, a failed result may keep its operation's
 * type, and then has no body.
 */
export function readMultiResponse(r: JuteReader): MultiResult[] | null {
  const bodies: Bodies = RESULTS;
  return readList(r, ({ type, err }) => {
    if (err !== 0 && type !== OpCode.error) return { type: OpCode.error, err };
    const result = bodies[type]?.read(r);
    return result === undefined ? null : ({ type, ...result } as MultiResult);
  });
}

export function writeMultiResponse(w: JuteWriter, results: readonly MultiResult[]): void {
  for (const result of results) writeMultiResult(w, result);
  writeMultiEnd(w);
}

/** Writes one result with its header, for a server that writes results incrementally. */
export function writeMultiResult(w: JuteWriter, result: MultiResult): void {
  const { type } = result;
  writeMultiHeader(w, { type, done: false, err: type === OpCode.error ? result.err : 0 });
  RESULTS[type].write(w, result as never);
}

/** Returns null unless the whole list can be decoded, up to the header with `done`. */
function readList<T>(r: JuteReader, readOne: (header: MultiHeader) => T | null): T[] | null {
  const found: T[] = [];
  while (r.remaining() >= multiHeader.bytesMin) {
    const header = readMultiHeader(r);
    if (header.done) return found;
    const one = readOne(header);
    if (one === null || r.failed) return null;
    found.push(one);
  }
  return null;
}
