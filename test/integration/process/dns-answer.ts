/** Answers DNS queries for IPv4 addresses and aliases, for the DNS servers of the tests. */

import { isIPv4 } from 'node:net';

const TTL_S = 5;

/** Fields of the header of a message, RFC 1035 4.1.1. */
const HEADER_BYTES = 12;
const AUTHORITATIVE_ANSWER = 0x8580;
const NO_SUCH_NAME = 3;
const TYPE_A = 1;
const TYPE_CNAME = 5;

interface Question {
  readonly name: string;
  readonly type: number;
  /** Where the question ends in its message. */
  readonly end: number;
}

/** The addresses of each name, or the name of which it is an alias. */
export type Names = Map<string, string[]>;

/** The one question of a message; names in questions are never compressed. */
function questionOf(message: Buffer): Question {
  const labels: string[] = [];
  let at = HEADER_BYTES;
  for (let length = message[at] ?? 0; length > 0; length = message[at] ?? 0) {
    labels.push(message.toString('latin1', at + 1, at + 1 + length));
    at += 1 + length;
  }
  const name = labels.join('.').toLowerCase();
  return { name, type: message.readUInt16BE(at + 1), end: at + 5 };
}

const typeOf = (value: string): number => (isIPv4(value) ? TYPE_A : TYPE_CNAME);

/** A record that points at the name of the question. */
function record(value: string): Buffer {
  const parts = value.split('.');
  const data = isIPv4(value)
    ? parts.map(Number)
    : [...parts, ''].flatMap((label) => [label.length, ...Buffer.from(label)]);
  const head = Buffer.alloc(12);
  head.writeUInt16BE(0xc000 + HEADER_BYTES, 0);
  head.writeUInt16BE(typeOf(value), 2);
  head.writeUInt16BE(1, 4);
  head.writeUInt32BE(TTL_S, 6);
  head.writeUInt16BE(data.length, 10);
  return Buffer.concat([head, Buffer.from(data)]);
}

/** An existing name gets an empty answer for other query types, as opposed to NXDOMAIN. */
export function answer(message: Buffer, names: Names): Buffer {
  const { name, type, end } = questionOf(message);
  const found = names.get(name);
  const values = (found ?? []).filter((value) => typeOf(value) === type);
  const header = Buffer.alloc(HEADER_BYTES);
  message.copy(header, 0, 0, 2);
  header.writeUInt16BE(AUTHORITATIVE_ANSWER | (found === undefined ? NO_SUCH_NAME : 0), 2);
  header.writeUInt16BE(1, 4);
  header.writeUInt16BE(values.length, 6);
  return Buffer.concat([header, message.subarray(HEADER_BYTES, end), ...values.map(record)]);
}
