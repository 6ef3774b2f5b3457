/** Decodes requests and replies into plain values, for comparing and showing them. */

import {
  errorName,
  isOpCode,
  JuteReader,
  OPERATION_TABLE,
  type OpName,
  opName,
  type RecordName,
  readMultiRequest,
  readMultiResponse,
  readStat,
  recordFields,
} from '@zabra/protocol';
import type { Answer } from './exchanges.ts';
import { FRAME_BYTES_MAX } from './recording-format.ts';

export function decodeRequest(opcode: number, body: Uint8Array): object {
  return decode(opcode, body, 'request');
}

/** Clients ignore the body of an error reply. */
export function decodeAnswer(opcode: number, { err, body }: Answer): object {
  return { result: errorName(err), ...(err === 0 ? decode(opcode, body, 'reply') : {}) };
}

/** The paths that a request names. */
export function pathsOf(opcode: number, body: Uint8Array): string[] {
  const { path, parts = [] } = decodeRequest(opcode, body) as {
    readonly path?: string | null;
    readonly parts?: readonly { readonly path: string | null }[];
  };
  return [path, ...parts.map((part) => part.path)].filter((one) => typeof one === 'string');
}

function decode(opcode: number, body: Uint8Array, side: 'request' | 'reply'): object {
  if (!isOpCode(opcode)) return { undecodable: body };
  const name = OPERATION_TABLE[opName(opcode) as OpName][side];
  const r = new JuteReader(FRAME_BYTES_MAX).reset(body, 0, body.length);
  let value: object | null = {};
  if (name === 'multi') value = readMulti(r, opcode, side);
  else if (name !== 'none') value = readRecord(r, name);
  if (value === null || r.failed) return { undecodable: body };
  return r.remaining() === 0 ? value : { ...value, trailing: body.subarray(r.position) };
}

function readMulti(r: JuteReader, opcode: number, side: 'request' | 'reply'): object | null {
  const parts =
    side === 'reply'
      ? readMultiResponse(r)
      : readMultiRequest(r, opcode)?.map(({ type, request }) => ({ type, ...request }));
  return parts ? { parts: parts.map((part) => ({ ...part, type: opName(part.type) })) } : null;
}

function readRecord(r: JuteReader, record: RecordName): object {
  return Object.fromEntries(recordFields(record).map(({ type, name }) => [name, read(r, type)]));
}

function read(r: JuteReader, type: string): unknown {
  switch (type) {
    case 'byte':
      return r.byte();
    case 'int':
      return r.int();
    case 'long':
      return r.number();
    case 'boolean':
      return r.bool();
    case 'ustring':
      return r.string();
    case 'buffer':
      return r.bytes();
    case 'Stat':
      return readStat(r);
    default:
      return type.startsWith('vector<')
        ? readVector(r, type.slice('vector<'.length, -1))
        : readRecord(r, type as RecordName);
  }
}

function readVector(r: JuteReader, type: string): unknown[] | null {
  const count = r.count(1);
  return count < 0 ? null : Array.from({ length: count }, () => read(r, type));
}

/** Lists whose order the protocol leaves open. Apache returns them in the order of a hash table. */
const UNORDERED: ReadonlySet<string> = new Set(['children', 'ephemerals', 'paths', 'clientInfo']);

/** Returns the value with its unordered lists sorted, and also the lists named `alsoSorted`. */
export function normalized(value: unknown, alsoSorted = '', key = ''): unknown {
  if (typeof value !== 'object' || value === null) return value;
  // Deep comparison tells a Buffer from a Uint8Array.
  if (value instanceof Uint8Array) return Buffer.from(value.buffer, value.byteOffset, value.length);
  if (!Array.isArray(value)) {
    const entries = Object.entries(value);
    return Object.fromEntries(
      entries.map(([name, of]) => [name, normalized(of, alsoSorted, name)]),
    );
  }
  const items = value.map((item) => normalized(item, alsoSorted));
  if (!UNORDERED.has(key) && (key === '' || key !== alsoSorted)) return items;
  if (typeof items[0] === 'string') return items.sort();
  return items.sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1));
}
