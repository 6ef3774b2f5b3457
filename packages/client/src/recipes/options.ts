/**
 * Refuses misspelt options of recipes. An ignored `znodes` would make two clients use different
 * names on one path, so that they no longer exclude each other.
 */

import { misuse } from '../client/errors.ts';
import { misspelling } from '../session/misspellings.ts';

/** By option: the values that would have had an effect. Others belong to the application. */
const EFFECTIVE: Readonly<Record<string, (value: unknown) => boolean>> = {
  znodes: (value) => value === 'kazoo',
  form: (value) => value === 'int' || value === 'text',
  signal: (value) => value instanceof AbortSignal,
};

/** @throws BADARGUMENTS */
export function checkSpelling(recipe: string, options: object): void {
  for (const [field, value] of Object.entries(options)) {
    for (const [name, hasEffect] of Object.entries(EFFECTIVE)) {
      if (name in options || !hasEffect(value) || misspelling(field, name) === 'no') continue;
      throw misuse(recipe, `there is no option "${field}", use "${name}"`);
    }
  }
}
