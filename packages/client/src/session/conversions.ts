/**
 * Converts loosely typed values whose meaning is clear, such as `"3"` for a version or `1` for a
 * flag. A value that cannot be converted is returned unchanged, so that a rule in `value-rules.ts`
 * can reject it.
 */

/** Truthy in JavaScript, but the caller most likely means false. */
const SPELLS_FALSE = /^\s*(?:false|no|off|0|null|undefined)\s*$/i;
const UINT_MAX = 2 ** 32 - 1;

export function toNumber(value: unknown): unknown {
  const isNumeric = typeof value === 'bigint' || (typeof value === 'string' && value.trim() !== '');
  return isNumeric && !Number.isNaN(Number(value)) ? Number(value) : value;
}

/** Wraps as versions do: 2147483648 becomes -2147483648. Never wraps to -1, which means "any". */
export function toInt(value: unknown): unknown {
  const number = toNumber(value);
  const wraps = Number.isInteger(number) && Number(number) >= 2 ** 31 && Number(number) < UINT_MAX;
  return wraps ? Number(number) | 0 : number;
}

/** Converts a length limit. NaN becomes Infinity, because no length compares greater than NaN. */
export function toLimit(value: unknown): unknown {
  const number = toNumber(value);
  if (typeof number !== 'number') return value;
  return number <= Number.MAX_SAFE_INTEGER ? Math.floor(number) : Number.POSITIVE_INFINITY;
}

export function toFlag(value: unknown): unknown {
  return typeof value === 'string' && SPELLS_FALSE.test(value) ? value : Boolean(value);
}

/** For user names and passwords, which configuration formats often parse as numbers. */
export function toText(value: unknown): unknown {
  const isBuffer = ArrayBuffer.isView(value) && value.constructor.name === 'Buffer';
  return isBuffer || Number.isFinite(value) || typeof value === 'bigint' ? String(value) : value;
}

export function toBytes(value: unknown): unknown {
  if (value instanceof Uint8Array) return value;
  if (value instanceof ArrayBuffer) return new Uint8Array(value);
  if (ArrayBuffer.isView(value)) {
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  }
  return Array.isArray(value) && value.every(isByte) ? Uint8Array.from(value) : value;
}

/** Converts a Set or another iterable object to an array. */
export function toArray(value: unknown): unknown {
  const isIterable = typeof value === 'object' && value !== null && Symbol.iterator in value;
  return isIterable && !Array.isArray(value) ? Array.from(value as Iterable<unknown>) : value;
}

function isByte(value: unknown): boolean {
  return typeof value === 'number' && (value & 0xff) === value;
}
