/**
 * Parses the entries of a `zabra tree export` file with a full YAML library. This is needed for
 * entries that the fast parser in `entry-text.ts` cannot read, such as those written by hand or by
 * earlier releases.
 */

import type { DocumentOptions, ParseOptions, SchemaOptions } from 'yaml';
import { isMap, isScalar, parseDocument, type ScalarTag } from 'yaml';
import { decodeBase64, ENTRY_START, type Entry, type Value } from './entry-text.ts';

/** Throws an error that names the line containing `offset`. */
export type Fail = (offset: number, reason: string) => never;

/** Replaces the library's binary tag, which silently skips invalid base64 characters. */
const BINARY: ScalarTag = {
  tag: 'tag:yaml.org,2002:binary',
  default: false,
  resolve(text, onError) {
    return decodeBase64(text) ?? onError('the text after !!binary is not base64');
  },
};

/** All scalars are read as literal strings, except null and binary data. */
const YAML: DocumentOptions & ParseOptions & SchemaOptions = {
  schema: 'failsafe',
  customTags: ['null', BINARY],
  uniqueKeys: false,
  prettyErrors: false,
};

export function readYaml(text: string, fail: Fail): readonly Entry[] {
  const document = parseDocument(text, YAML);
  const [fault] = [...document.errors, ...document.warnings];
  if (fault !== undefined) fail(offsetOfFault(text) ?? fault.pos[0], fault.message);
  const { contents } = document;
  if (contents === null) return [];
  if (!isMap(contents)) return fail(contents.range[0], 'expected "/path: data"');
  return contents.items.map(({ key, value }) => {
    const offset = key.range?.[0] ?? 0;
    if (!isScalar(key) || typeof key.value !== 'string') return fail(offset, 'expected a path');
    const isEmpty = value === null || (isScalar(value) && value.value === null && !value.source);
    try {
      const read: unknown = isEmpty ? undefined : value.toJS(document, { mapAsMap: true });
      if (isMap(value) && (read as Map<string, unknown>).size < value.items.length) {
        throw new Error(`"${key.value}" has a field twice`);
      }
      return { path: key.value, value: read as Value, offset };
    } catch (error) {
      return fail(offset, (error as Error).message);
    }
  });
}

/** An unclosed quote is reported at the end of the text, so locate the entry that contains it. */
function offsetOfFault(text: string): number | null {
  let offset = 0;
  for (const entry of text.split(ENTRY_START)) {
    if (parseDocument(entry, YAML).errors.length > 0) return offset;
    offset += entry.length;
  }
  return null;
}
