/**
 * Copies a short range of bytes between two DataViews, four bytes at a time. The server uses this
 * to copy parts of a znode into a reply. For short ranges, it is faster than `set(subarray())`,
 * which allocates an object per call.
 */

/** Above this many bytes, the native copy is faster. */
export const WORD_COPY_BYTES_MAX = 384;

export function copyWords(
  target: DataView,
  targetOffset: number,
  source: DataView,
  sourceOffset: number,
  bytes: number,
): void {
  // Little-endian access needs no byte swap on common CPUs.
  let done = 0;
  for (const blocksEnd = (bytes - 15) | 0; done < blocksEnd; done = (done + 16) | 0) {
    const to = (targetOffset + done) | 0;
    const from = (sourceOffset + done) | 0;
    target.setInt32(to, source.getInt32(from, true), true);
    target.setInt32((to + 4) | 0, source.getInt32((from + 4) | 0, true), true);
    target.setInt32((to + 8) | 0, source.getInt32((from + 8) | 0, true), true);
    target.setInt32((to + 12) | 0, source.getInt32((from + 12) | 0, true), true);
  }
  for (const wordsEnd = (bytes - 3) | 0; done < wordsEnd; done = (done + 4) | 0) {
    target.setInt32(targetOffset + done, source.getInt32(sourceOffset + done, true), true);
  }
  for (; done < bytes; done = (done + 1) | 0) {
    target.setUint8(targetOffset + done, source.getUint8(sourceOffset + done));
  }
}
