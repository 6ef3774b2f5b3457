/**
 * Type-level checks for backward compatibility. The export lists in `golden/exports` use them to
 * compare the current types with the released declarations.
 */

/** For types that programs only read: every released member must still exist. */
export type Has<Now, Then> = [Now] extends [Then] ? true : false;

/** For types that programs also construct: old values stay valid, optional fields included. */
export type Same<Now, Then> = [Now, Then, NameIn<Then>] extends [Then, Now, NameIn<Now>]
  ? true
  : false;

type NameIn<T> = T extends unknown ? keyof T : never;

/** Requires every check to be true; the compiler reports the first that is not. */
export type All<Kept extends Readonly<Record<string, true>>> = Kept;
