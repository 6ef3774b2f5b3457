/**
 * Validates the options of recipes before any request is sent, because ignoring a mistake can be
 * unsafe. For example, the `znodes` option selects how lock znodes are named. If a misspelled value
 * were ignored, two clients could use different names and both hold the same lock.
 */

import type { Acl } from '@zabra/protocol';
import { checked } from '../client/arguments.ts';
import { ACL, SIGNAL } from '../client/call-rules.ts';
import { misuse } from '../client/errors.ts';
import { toNumber } from '../session/conversions.ts';
import { misspelling } from '../session/misspellings.ts';
import { converting, oneOf, optional, rule } from '../session/value-rules.ts';

/**
 * For each option, tests whether a value would have had an effect. Other values belong to the
 * application.
 */
const EFFECTIVE: Readonly<Record<string, (value: unknown) => boolean>> = {
  znodes: (value) => typeof value === 'string' && /^(?:kazoo$|kazoo-|curator-)/.test(value),
  form: (value) => value === 'int' || value === 'text',
  signal: (value) => value instanceof AbortSignal,
  acl: (value) => Array.isArray(value) && value.length > 0 && ACL(value, '') === '',
  changes: (value) => value === true,
};

const PARTICIPANTS = converting(
  toNumber,
  rule('a number of at least 1', (value) => typeof value === 'number' && value >= 1),
);

export interface CommonOptions {
  readonly signal?: AbortSignal | undefined;
  readonly acl?: readonly Acl[] | undefined;
}

/** Returns the options that all recipes have. @throws BADARGUMENTS */
export function checkOptions(recipe: string, options: CommonOptions): CommonOptions {
  if (options instanceof AbortSignal) {
    throw misuse(recipe, 'the options are an AbortSignal; pass it as { signal }');
  }
  for (const [field, value] of Object.entries(options)) {
    for (const [name, hasEffect] of Object.entries(EFFECTIVE)) {
      if (Object.hasOwn(options, name) || !hasEffect(value)) continue;
      if (misspelling(field, name) === 'no') continue;
      throw misuse(recipe, `there is no option "${field}", use "${name}"`);
    }
  }
  return {
    signal: checked(recipe, null, optional(SIGNAL), options.signal || undefined, 'signal'),
    acl: checked(recipe, null, optional(ACL), options.acl, 'acl'),
  };
}

/** The first choice is the default. @throws BADARGUMENTS */
export function checkChoice<const Word extends string>(
  recipe: string,
  name: string,
  given: unknown,
  words: readonly [Word, ...Word[]],
): Word {
  const fault = oneOf(words)(given || words[0], name);
  if (fault !== '') throw misuse(recipe, fault);
  return (given || words[0]) as Word;
}

/** Validates a number of leases or workers. @throws BADARGUMENTS */
export function checkParticipants(recipe: string, name: string, given: number): number {
  return checked(recipe, null, PARTICIPANTS, given, name);
}
