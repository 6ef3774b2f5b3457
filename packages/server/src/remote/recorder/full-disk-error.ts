/** Finds the error about a full disk in a server's output. */

const FULL_DISK = /\b(?:ENOSPC|EDQUOT)\b/;
/** The error is in the log and on stderr, and either line may be read last. */
const PREFIX = /^(?:.*?@\d+\] - )?(?:[\w ]+, exiting(?: abnormally)?: )?/;

export function fullDiskError(lines: readonly string[]): string | undefined {
  return lines.findLast((line) => FULL_DISK.test(line))?.replace(PREFIX, '');
}
