/**
 * Represents signed 64-bit values, such as session IDs, ephemeral owners and digests, as two int32
 * halves (hi, lo). Two small integers are cheaper than a BigInt, and these values need no
 * arithmetic. The file also converts such a pair to and from text, numbers and BigInt.
 */

export interface Int64 {
  readonly hi: number;
  readonly lo: number;
}

export function int64Equal(aHi: number, aLo: number, bHi: number, bLo: number): boolean {
  return aHi === bHi && aLo === bLo;
}

/** Unsigned lower-case hex without leading zeros or prefix, as Java's `Long.toHexString`. */
export function int64Hex(hi: number, lo: number): string {
  const low = (lo >>> 0).toString(16);
  return hi === 0 ? low : (hi >>> 0).toString(16) + low.padStart(8, '0');
}

/** Reads 1 to 16 hex digits, with or without `0x`; null when malformed. */
export function int64FromHex(text: string): Int64 | null {
  const match = /^(?:0x)?([0-9a-fA-F]{1,16})$/.exec(text);
  if (match === null) return null;
  const padded = (match[1] as string).padStart(16, '0');
  return {
    hi: Number.parseInt(padded.slice(0, 8), 16) | 0,
    lo: Number.parseInt(padded.slice(8), 16) | 0,
  };
}

export function int64ToBigInt(hi: number, lo: number): bigint {
  return (BigInt(hi) << 32n) | BigInt(lo >>> 0);
}

/** Keeps the low 64 bits of a bigint of any size. */
export function int64FromBigInt(value: bigint): Int64 {
  return {
    hi: Number(BigInt.asIntN(32, value >> 32n)),
    lo: Number(BigInt.asIntN(32, value)),
  };
}

/** Formats the signed value in decimal. */
export function int64Decimal(hi: number, lo: number): string {
  return int64ToBigInt(hi, lo).toString();
}

/**
 * Converts a long that holds a time, a TTL or a count. The result is exact for safe integers and
 * saturates beyond them. Unlike for zxids, negative values are preserved.
 */
export function int64ToNumber(hi: number, lo: number): number {
  const value = hi * 0x100000000 + (lo >>> 0);
  if (value > Number.MAX_SAFE_INTEGER) return Number.MAX_SAFE_INTEGER;
  return value < -Number.MAX_SAFE_INTEGER ? -Number.MAX_SAFE_INTEGER : value;
}

/** High int32 of a safe integer of either sign. */
export function numberHi(value: number): number {
  return Math.floor(value / 0x100000000) | 0;
}

/** Low int32 of a safe integer of either sign. */
export function numberLo(value: number): number {
  return value | 0;
}
