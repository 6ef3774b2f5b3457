/**
 * Converts between the stored bytes of a znode and the text that the web console shows and edits.
 * JSON is handled as text, so large numbers are never rounded.
 */

import { isUtf8 } from 'node:buffer';
import zlib from 'node:zlib';
import { sizeText } from '../../host/amount-text.ts';
import { Refusal } from '../api/refusal.ts';
import type { Compression, Draft, Value } from '../api/shapes.ts';

export const EXPANDED_BYTES_MAX = 8 << 20;
/** Control characters other than tab, line feed and carriage return. */
const NOT_TEXT = /[^\P{Cc}\t\n\r]/u;

interface Expanded {
  readonly bytes: Buffer;
  readonly compression: Compression;
  readonly refusal: string | null;
}

export function valueOf(data: Uint8Array | null): Value {
  const plain = { storedBytes: data?.length ?? 0, isCrlf: false };
  if (data === null)
    return { ...plain, form: 'null', text: '', compression: 'none', refusal: null };
  const { bytes, ...packing } = expand(data);
  const stored = isUtf8(bytes) ? bytes.toString() : null;
  const isCrlf = stored?.includes('\r') === true;
  // Treat mixed line endings as binary, because a browser's editor would normalize them.
  if (stored === null || NOT_TEXT.test(stored) || (isCrlf && /\r(?!\n)|(?<!\r)\n/.test(stored))) {
    return { ...plain, ...packing, form: 'binary', text: bytes.toString('hex') };
  }
  const text = stored.replaceAll('\r\n', '\n');
  return { ...plain, ...packing, form: isJson(text) ? 'json' : 'text', text, isCrlf };
}

export function bytesOf({ form, text, compression, isCrlf }: Draft): Buffer | null {
  if (form === 'null') return null;
  const bytes = form === 'binary' ? parseHex(text) : encode(text, isCrlf);
  if (compression === 'none') return bytes;
  if (bytes.length > EXPANDED_BYTES_MAX) {
    const limit = sizeText(EXPANDED_BYTES_MAX);
    throw new Refusal('limit', `Cannot compress the value: it is larger than ${limit}`);
  }
  return compression === 'gzip' ? zlib.gzipSync(bytes) : zlib.deflateSync(bytes);
}

/** Decompresses one valid stream within the size limit. Any other data is returned unchanged. */
export function expand(data: Uint8Array): Expanded {
  const stored = Buffer.from(data.buffer, data.byteOffset, data.length);
  const unchanged = { bytes: stored, compression: 'none', refusal: null } as const;
  const head = stored.length < 2 ? 0 : stored.readUInt16BE(0);
  const isZlib = (head & 0x8f00) === 0x0800 && head % 31 === 0;
  if (head !== 0x1f8b && !isZlib) return unchanged;
  const compression = isZlib ? 'zlib' : 'gzip';
  try {
    const options = { info: true, maxOutputLength: EXPANDED_BYTES_MAX };
    const { buffer, engine } = zlib.unzipSync(stored, options) as unknown as {
      readonly buffer: Buffer;
      readonly engine: zlib.Unzip;
    };
    const isWhole = engine.bytesWritten === stored.length;
    return isWhole ? { bytes: buffer, compression, refusal: null } : unchanged;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_BUFFER_TOO_LARGE') return unchanged;
    const reason = `it expands to more than ${sizeText(EXPANDED_BYTES_MAX)}`;
    const remedy = 'Use "zabra tree get" to save the compressed bytes';
    return {
      ...unchanged,
      refusal: `Cannot decompress this ${compression} value: ${reason}. ${remedy}`,
    };
  }
}

function isJson(text: string): boolean {
  if (!/^\s*[[{]/.test(text)) return false;
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function encode(text: string, isCrlf: boolean): Buffer {
  if (/\p{Cs}/u.test(text)) {
    throw new Refusal('invalid', 'Cannot save the text: it has an unpaired Unicode surrogate');
  }
  return Buffer.from(isCrlf ? text.replaceAll(/\r?\n/g, '\r\n') : text);
}

function parseHex(text: string): Buffer {
  const digits = text.replaceAll(/\s/g, '');
  if (digits.length % 2 === 0 && !/[^0-9a-f]/i.test(digits)) return Buffer.from(digits, 'hex');
  throw new Refusal('invalid', 'Cannot save the value: expected pairs of hexadecimal digits');
}
