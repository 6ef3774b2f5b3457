/**
 * Type-level checks for backward compatibility. The export lists in `golden/exports` use them to
 * compare the current types with the released declarations.
 */

/** Programs read values of the type: all that it had is there. */
export type Has<Now, Then> = [Now] extends [Then] ? true : false;

/** Programs write values of the type as well: what they wrote is still one, to the last option. */
export type Same<Now, Then> = [Now, Then, NameIn<Then>] extends [Then, Now, NameIn<Now>]
  ? true
  : false;

type NameIn<T> = T extends unknown ? keyof T : never;

/** The compiler names the first that is not true. */
export type All<Kept extends Readonly<Record<string, true>>> = Kept;
