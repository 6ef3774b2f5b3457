/**
 * RequestWriter encodes a request, and rejects it if a value has the wrong type. This is the last
 * check before the request is sent. The plain jute encoder does not check types, and would send a
 * version of NaN as 0, for example.
 */

import { JuteWriter } from '@zabra/protocol';
import { toNumber } from './conversions.ts';
import { convert, FLAG, INT, isBytes, type Rule, rule, SECRET_BYTES, TEXT } from './value-rules.ts';

const LONG = rule('a whole number', Number.isSafeInteger);

/** Thrown for a value that is invalid for its field. */
export class Misfit extends Error {
  override readonly name = 'Misfit';
  readonly value: unknown;
  readonly #rule: Rule;

  constructor(value: unknown, broken: Rule) {
    super(broken(value, 'a value'));
    this.value = value;
    this.#rule = broken;
  }

  /** Describes the problem, using the given field name. */
  faultOf(name: string): string {
    return this.#rule(this.value, name);
  }
}

export class RequestWriter extends JuteWriter {
  override int(given: number): void {
    const value = convert(INT, given);
    if ((value | 0) !== value) throw new Misfit(value, INT);
    super.int(value);
  }

  override number(given: number): void {
    const value = toNumber(given) as number;
    if (!Number.isSafeInteger(value)) throw new Misfit(value, LONG);
    super.number(value);
  }

  override bool(given: boolean): void {
    const value = convert(FLAG, given);
    if (typeof value !== 'boolean') throw new Misfit(value, FLAG);
    super.bool(value);
  }

  override string(text: string | null): void {
    if (text !== null && typeof text !== 'string') throw new Misfit(text, TEXT);
    super.string(text);
  }

  override bytes(bytes: Uint8Array | null): void {
    if (bytes !== null && !isBytes(bytes)) throw new Misfit(bytes, SECRET_BYTES);
    super.bytes(bytes);
  }
}
