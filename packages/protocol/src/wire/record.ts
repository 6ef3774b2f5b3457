/**
 * Provides a way to declare a protocol record as a list of fields. The record's TypeScript type,
 * reader and writer are derived from that list. Each field costs a function call, so the server's
 * hot paths use JuteReader and JuteWriter directly instead.
 */

import type { JuteReader } from './jute-reader.ts';
import type { JuteWriter } from './jute-writer.ts';

export interface Codec<Value, Read extends Value = Value> {
  /** Encoded length of the smallest value. */
  readonly bytesMin: number;
  readonly read: (r: JuteReader) => Read;
  readonly write: (w: JuteWriter, value: Value) => void;
}

interface AnyCodec {
  readonly bytesMin: number;
  readonly read: (r: JuteReader) => unknown;
  readonly write: (w: JuteWriter, value: never) => void;
}

export type ValueOf<Of extends AnyCodec> = Parameters<Of['write']>[1];

type RecordOf<Fields extends Readonly<Record<string, AnyCodec>>> = {
  readonly [Name in keyof Fields]: ValueOf<Fields[Name]>;
};

/** Builds a record's codec from its fields, listed in wire order. */
export function record<Fields extends Readonly<Record<string, AnyCodec>>>(
  fields: Fields,
): Codec<RecordOf<Fields>> {
  const members = Object.entries(fields).map(([name, field]) => ({ name, ...field }));
  return {
    bytesMin: members.reduce((sum, { bytesMin }) => sum + bytesMin, 0),
    read: (r) => {
      const found: Record<string, unknown> = {};
      for (const { name, read } of members) found[name] = read(r);
      return found as RecordOf<Fields>;
    },
    write: (w, value) => {
      for (const { name, write } of members) write(w, value[name] as never);
    },
  };
}

/** Null, which is not the same as empty, has the count -1. */
export function vectorOrNull<T>(element: Codec<T>): Codec<readonly T[] | null, T[] | null> {
  return {
    bytesMin: 4,
    read: (r) => {
      const count = r.count(element.bytesMin);
      if (count < 0) return null;
      const found: T[] = [];
      for (let index = 0; index < count && !r.failed; index++) found.push(element.read(r));
      return found;
    },
    write: (w, values) => {
      w.int(values === null ? -1 : values.length);
      if (values !== null) for (const value of values) element.write(w, value);
    },
  };
}

/** Null reads as empty. */
export function vector<T>(element: Codec<T>): Codec<readonly T[]> {
  const { bytesMin, read, write } = vectorOrNull(element);
  return { bytesMin, read: (r) => read(r) ?? [], write };
}

/** A codec for a type that JuteReader and JuteWriter both have a method for. */
function primitive<Name extends 'bool' | 'byte' | 'int' | 'number' | 'zxid' | 'bytes' | 'string'>(
  name: Name,
  bytesMin: number,
): Codec<ReturnType<JuteReader[Name]>> {
  return {
    bytesMin,
    read: (r) => r[name]() as never,
    write: (w, value) => w[name](value as never),
  };
}

export const bool = primitive('bool', 1);
export const byte = primitive('byte', 1);
export const int = primitive('int', 4);
/** A long that is a time, a time to live or a version. */
export const long = primitive('number', 8);
export const zxid = primitive('zxid', 8);
export const data = primitive('bytes', 4);
export const textOrNull = primitive('string', 4);
/** Null reads as empty, here and in vectors. */
export const text: Codec<string> = { ...textOrNull, read: (r) => r.string() ?? '' };
export const texts = vector(text);
