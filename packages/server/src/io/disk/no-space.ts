/** The system's error for a disk or a quota that is full. */

export function isNoSpace(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'ENOSPC' || code === 'EDQUOT';
}

/** For a write that stopped short without an error. */
export function noSpace(detail: string): NodeJS.ErrnoException {
  return Object.assign(new Error(`ENOSPC: ${detail}`), { code: 'ENOSPC' });
}
