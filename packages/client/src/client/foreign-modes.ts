/**
 * Rejects `create` options that specify the create mode in the style of another client library,
 * such as `mode: 'EPHEMERAL'` or `flags: 1`. Ignoring such an option would silently create a
 * persistent znode. The other library's option is tolerated if the call also sets this client's
 * equivalent, such as `ephemeral: true`.
 */

import { convert, converting, isObject, type Rule } from '../session/value-rules.ts';

/** The name and the equivalent options of each mode, indexed by its number. */
const MODES: readonly (readonly [name: string, options: readonly string[]])[] = [
  ['persistent', []],
  ['ephemeral', ['ephemeral']],
  ['persistentsequential', ['sequential']],
  ['ephemeralsequential', ['ephemeral', 'sequential']],
  ['container', ['container']],
  ['persistentwithttl', ['ttlMs']],
  ['persistentsequentialwithttl', ['sequential', 'ttlMs']],
  ['sequential', ['sequential']],
];
const NUMBERED_COUNT = 7;
const FIELDS = ['mode', 'createMode', 'create_mode', 'flags', 'flag', 'type'];

/** Extends a rule for create options so that it also rejects another client's mode field. */
export function refusingForeignModes(given: Rule): Rule {
  return converting(
    (value) => convert(given, value),
    (value, name) => {
      const isMissed = (field: string): boolean =>
        isObject(value) && optionsFor(field, value[field]).some((option) => !value[option]);
      const field = FIELDS.find(isMissed);
      if (field === undefined) return given(value, name);
      return `there is no option "${field}", use ephemeral, sequential or container`;
    },
  );
}

function optionsFor(field: string, value: unknown): readonly string[] {
  // In `type`, a number or "container" is more likely application data than a create mode.
  if (field === 'type' && !/ephemeral|sequential/i.test(typeof value === 'string' ? value : '')) {
    return [];
  }
  if (typeof value === 'number') return (value < NUMBERED_COUNT && MODES[value]?.[1]) || [];
  const word = typeof value === 'string' ? value.toLowerCase().replace(/[^a-z]/g, '') : '';
  return MODES.find(([name]) => name === word)?.[1] ?? [];
}
