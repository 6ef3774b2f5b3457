/**
 * Defines the maximum length of client-supplied text, such as paths, in reports and logs. Lengths
 * are in UTF-16 code units. Longer text is cut off and marked as truncated.
 * docs/reference/authentication.md lists these limits.
 */

/** A path in `wchc`, `wchp`, `dump` and their AdminServer commands; a value of an audit line. */
export const VALUE_LENGTH_MAX = 16_384;
/** How many bytes of a watched path are decoded for those reports. */
export const VALUE_BYTES_MAX = bytesBeyond(VALUE_LENGTH_MAX);
/** A log message. */
export const MESSAGE_LENGTH_MAX = 16_384;
/** A namespace in the name or label of a metric. */
export const NAMESPACE_LENGTH_MAX = 128;
/** An authentication scheme in a log message. */
export const SCHEME_LENGTH_MAX = 128;
/** The `user` field in all audit lines of a request but the first. */
export const REPEATED_USER_LENGTH_MAX = 512;

/** A UTF-8 byte count that always decodes to more than `length` units, all but the last intact. */
export function bytesBeyond(length: number): number {
  return 3 * length + 4;
}
