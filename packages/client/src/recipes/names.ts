/** Defines the znode names that recipes use, which match those of Curator and kazoo. */

import { randomUUID } from 'node:crypto';

/** Matches a sequence suffix. A dash is a minus sign only if it follows a `-` or `_`. */
const NUMBER = /((?:(?<=[-_])-)?\d{10})$/;
const LOCK_NAME = /(?:lock-|latch-|__READ__|__WRIT__|__r?lock__)-?\d{10}$/;
const READER_NAME = /(?:__READ__|__rlock__)-?\d{10}$/;

export const newId = (): string => randomUUID().replaceAll('-', '');
export const curatorName = (kind: string): string => `_c_${randomUUID()}-${kind}`;
export const kazooName = (kind: string): string => newId() + kind;

export const isReader = (name: string): boolean => READER_NAME.test(name);

/**
 * Whether a numbered child takes part in a lock or an election. An ephemeral with an unknown name
 * may be the lock of another library, so it counts.
 */
export function isContender(name: string, isEphemeral: boolean): boolean {
  return isEphemeral || LOCK_NAME.test(name);
}

/** Returns the sequential names, oldest first, allowing for int32 wraparound. */
export function inSequence(names: Iterable<string>): string[] {
  const numbered: [name: string, number: number][] = [];
  for (const name of names) {
    const digits = NUMBER.exec(name)?.[1];
    // A number outside the int32 range is a date or an ID, not a sequence number.
    if (digits !== undefined && Number(digits) === (Number(digits) | 0)) {
      numbered.push([name, Number(digits)]);
    }
  }
  const base = numbered.find(([name]) => LOCK_NAME.test(name))?.[1] ?? numbered[0]?.[1] ?? 0;
  return numbered
    .toSorted(([, a], [, b]) => ((a - base) | 0) - ((b - base) | 0))
    .map(([name]) => name);
}
