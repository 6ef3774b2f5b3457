/** Reads the fields of a request to the console, and refuses those that have the wrong type. */

import { validatePath } from '@zabra/protocol';
import { Refusal } from './refusal.ts';

export class Fields {
  readonly #values: Readonly<Record<string, unknown>>;

  constructor(json: string) {
    try {
      this.#values = { ...JSON.parse(json) };
    } catch {
      throw new Refusal('invalid', 'Cannot read the request: it is not JSON');
    }
  }

  has(name: string): boolean {
    return this.#values[name] !== undefined;
  }

  text(name: string): string {
    const value = this.#values[name];
    return typeof value === 'string' ? value : refuse(name, 'text');
  }

  texts(name: string): readonly string[] {
    const value = this.#values[name];
    const isList = Array.isArray(value) && value.every((one) => typeof one === 'string');
    return isList ? value : refuse(name, 'a list of strings');
  }

  flag(name: string): boolean {
    const value = this.#values[name];
    return typeof value === 'boolean' ? value : refuse(name, 'true or false');
  }

  integer(name: string): number {
    const value = this.#values[name];
    return Number.isSafeInteger(value) ? (value as number) : refuse(name, 'a whole number');
  }

  choice<const Choice extends string>(name: string, choices: readonly Choice[]): Choice {
    return choices.find((one) => one === this.#values[name]) ?? refuse(name, choices.join(' or '));
  }

  get path(): string {
    const path = this.text('path');
    const reason = validatePath(path);
    if (reason === null) return path;
    throw new Refusal('invalid', `Cannot use the path "${path}": ${reason}`);
  }
}

function refuse(name: string, expected: string): never {
  throw new Refusal('invalid', `Cannot read the request: the field "${name}" must be ${expected}`);
}
