/**
 * Defines the error that a checker throws when a property does not hold. The error names the
 * property and describes what was observed. A violation always ends the simulation run; nothing is
 * retried.
 */

export class Violation extends Error {
  override readonly name = 'Violation';
  /** The name of the property, as used in documents and tests. */
  readonly property: string;

  constructor(property: string, found: string) {
    super(`${property}: ${found}`);
    this.property = property;
  }
}

/** The observation; a function defers building the text until it is needed. */
export type Found = string | (() => string);

export function expectThat(condition: unknown, property: string, found: Found): asserts condition {
  if (!condition) throw new Violation(property, typeof found === 'string' ? found : found());
}
