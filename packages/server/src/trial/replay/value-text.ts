/**
 * Describes decoded requests, answers and their differences in one line each. The text has no
 * control characters and no passwords or hashes, and has znode data only on request.
 */

import { isDeepStrictEqual } from 'node:util';
import { errorName, printable, utf8Decode, zxidToHex } from '@zabra/protocol';
import { counted } from '../../host/amount-text.ts';
import { isNamedByCredential } from '../recording/acl-secrets.ts';

const ITEMS_MAX = 8;
const TEXT_LENGTH_MAX = 300;
const LINE_LENGTH_MAX = 2000;
/** A hash follows the user's name in an ACL, or by mistake the password, whatever the scheme. */
const SECRET = /:.*/s;

export class ValueText {
  readonly #showsData: boolean;

  constructor(showsData: boolean) {
    this.#showsData = showsData;
  }

  of(value: unknown): string {
    return printable(this.#text(value, ''), LINE_LENGTH_MAX);
  }

  /** One line for each field in which two normalized values differ. */
  differences(apache: unknown, zabra: unknown): string[] {
    const lines = this.#differences(apache, zabra, '').take(ITEMS_MAX);
    return [...lines].map((line) => printable(line, LINE_LENGTH_MAX));
  }

  *#differences(apache: unknown, zabra: unknown, name: string): Generator<string, void, void> {
    if (isDeepStrictEqual(apache, zabra)) return;
    const key = name.slice(name.lastIndexOf('.') + 1);
    if (isNames(apache) && isNames(zabra)) {
      const only = (own: string[], other: string[]): string =>
        this.#text([...new Set(own).difference(new Set(other))], key);
      yield `${name}: only Apache has ${only(apache, zabra)}, only Zabra ${only(zabra, apache)}`;
    } else if (isRecord(apache) && isRecord(zabra)) {
      for (const field of new Set([...Object.keys(apache), ...Object.keys(zabra)])) {
        yield* this.#differences(apache[field], zabra[field], name ? `${name}.${field}` : field);
        // The other fields follow from these two.
        const isKind = field === 'result' || field === 'type';
        if (isKind && apache[field] !== zabra[field]) return;
      }
    } else {
      const [first, second] = [this.#text(apache, key), this.#text(zabra, key)];
      yield first === second
        ? `${name}: the contents differ`
        : `${name}: Apache ${first}, Zabra ${second}`;
    }
  }

  #text(value: unknown, key: string): string {
    if (value instanceof Uint8Array) return this.#dataText(value);
    if (typeof value === 'string') {
      if (key === 'result' || key === 'type') return value;
      return quoted(withoutSecret(value, key));
    }
    if (typeof value === 'number') {
      if (key === 'err') return errorName(value);
      return /zxid$/i.test(key) ? `0x${zxidToHex(value)}` : String(value);
    }
    if (Array.isArray(value)) {
      const items = value.slice(0, ITEMS_MAX).map((item) => this.#text(item, key));
      if (value.length > ITEMS_MAX) items.push(`and ${value.length - ITEMS_MAX} more`);
      return `[${items.join(', ')}]`;
    }
    if (!isRecord(value)) return String(value ?? 'none');
    const fields = Object.entries(value).map(([name, of]) => `${name}: ${this.#text(of, name)}`);
    return `{${fields.join(', ')}}`;
  }

  #dataText(bytes: Uint8Array): string {
    const size = `(${counted(bytes.length, 'byte')})`;
    if (!this.#showsData) return size;
    return `${quoted(utf8Decode(bytes, 0, Math.min(bytes.length, 4 * TEXT_LENGTH_MAX)))} ${size}`;
  }
}

function withoutSecret(text: string, key: string): string {
  if (key === 'user') return '(hidden)';
  if (key !== 'id' && key !== 'scheme') return text;
  const name = text.replace(SECRET, '');
  if (name === text) return text;
  return isNamedByCredential(text) ? '(hidden)' : `${name}:(hidden)`;
}

function quoted(text: string): string {
  return `"${printable(text, TEXT_LENGTH_MAX)}"`;
}

function isNames(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !(value instanceof Uint8Array);
}
