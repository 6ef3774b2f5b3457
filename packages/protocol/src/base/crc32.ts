/**
 * Computes CRC-32 (IEEE 802.3, reflected, as in gzip) for tree digests and Zabra's own auxiliary
 * files. The algorithm is slicing-by-8, which uses eight tables of 256 words to process eight bytes
 * per step. Long ranges use the runtime's native implementation if there is one.
 */

const POLYNOMIAL = 0xedb88320;
const TABLE_WORDS = 256;

const tables = makeTables();

/** Node's implementation, which takes whole arrays. */
type NativeCrc32 = (bytes: Uint8Array, seed: number) => number;

/** Below this many bytes, the view and the call cost more than the native code saves. */
const NATIVE_BYTES_MIN = 128;

const native: NativeCrc32 | null = findNative();

/** `seed` is the CRC of the preceding bytes, or 0. The result is a uint32. */
export function crc32(bytes: Uint8Array, start: number, end: number, seed = 0): number {
  if (native !== null && end - start >= NATIVE_BYTES_MIN) {
    return native(bytes.subarray(start, end), seed);
  }
  return crc32Portable(bytes, start, end, seed);
}

/** Plain JavaScript implementation, for short ranges and for runtimes without a native one. */
export function crc32Portable(bytes: Uint8Array, start: number, end: number, seed = 0): number {
  const t = tables;
  let crc = ~seed;
  let index = start | 0;
  for (const unrolledEnd = (end - 7) | 0; index < unrolledEnd; index = (index + 8) | 0) {
    const x = crc;
    crc =
      (t[0x700 + ((x ^ (bytes[index] as number)) & 0xff)] as number) ^
      (t[0x600 + (((x >>> 8) ^ (bytes[index + 1] as number)) & 0xff)] as number) ^
      (t[0x500 + (((x >>> 16) ^ (bytes[index + 2] as number)) & 0xff)] as number) ^
      (t[0x400 + ((x >>> 24) ^ (bytes[index + 3] as number))] as number) ^
      (t[0x300 + (bytes[index + 4] as number)] as number) ^
      (t[0x200 + (bytes[index + 5] as number)] as number) ^
      (t[0x100 + (bytes[index + 6] as number)] as number) ^
      (t[bytes[index + 7] as number] as number);
  }
  for (; index < end; index = (index + 1) | 0) {
    crc = (crc >>> 8) ^ (t[(crc ^ (bytes[index] as number)) & 0xff] as number);
  }
  return ~crc >>> 0;
}

/** Like `crc32Portable`, but faster, because it reads four bytes at a time. */
export function crc32OfView(view: DataView, start: number, end: number, seed = 0): number {
  const t = tables;
  let crc = ~seed;
  let index = start | 0;
  for (const unrolledEnd = (end - 7) | 0; index < unrolledEnd; index = (index + 8) | 0) {
    const x = crc ^ view.getInt32(index, true);
    const y = view.getInt32(index + 4, true);
    crc =
      (t[0x700 + (x & 0xff)] as number) ^
      (t[0x600 + ((x >>> 8) & 0xff)] as number) ^
      (t[0x500 + ((x >>> 16) & 0xff)] as number) ^
      (t[0x400 + (x >>> 24)] as number) ^
      (t[0x300 + (y & 0xff)] as number) ^
      (t[0x200 + ((y >>> 8) & 0xff)] as number) ^
      (t[0x100 + ((y >>> 16) & 0xff)] as number) ^
      (t[y >>> 24] as number);
  }
  if (index + 4 <= end) {
    const x = crc ^ view.getInt32(index, true);
    crc =
      (t[0x300 + (x & 0xff)] as number) ^
      (t[0x200 + ((x >>> 8) & 0xff)] as number) ^
      (t[0x100 + ((x >>> 16) & 0xff)] as number) ^
      (t[x >>> 24] as number);
    index += 4;
  }
  for (; index < end; index = (index + 1) | 0) {
    crc = (crc >>> 8) ^ (t[(crc ^ view.getUint8(index)) & 0xff] as number);
  }
  return ~crc >>> 0;
}

/** Table k starts at k * 256 and gives the effect of a byte that is followed by k more bytes. */
function makeTables(): Int32Array {
  const made = new Int32Array(8 * TABLE_WORDS);
  for (let byte = 0; byte < TABLE_WORDS; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? POLYNOMIAL : 0);
    made[byte] = crc;
  }
  for (let index = TABLE_WORDS; index < made.length; index++) {
    const shorter = made[index - TABLE_WORDS] as number;
    made[index] = (shorter >>> 8) ^ (made[shorter & 0xff] as number);
  }
  return made;
}

/**
 * Node's zlib has the same function and is five times as fast. This layer may not import built-in
 * modules, so it looks zlib up at run time. Both implementations must agree on a test input.
 */
function findNative(): NativeCrc32 | null {
  // oxlint-disable-next-line no-restricted-globals -- only to detect a faster implementation
  const scope = globalThis as {
    process?: { getBuiltinModule?: (id: string) => { crc32?: NativeCrc32 } | undefined };
  };
  const found = scope.process?.getBuiltinModule?.('zlib')?.crc32;
  if (found === undefined) return null;
  const probe = Uint8Array.of(1, 2, 3, 250, 251, 252);
  const split = found(probe.subarray(3), found(probe.subarray(0, 3), 0));
  return split === crc32Portable(probe, 0, probe.length) ? found : null;
}
