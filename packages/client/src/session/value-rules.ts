/**
 * Defines rules that validate arguments at run time, because JavaScript callers can pass any value.
 * A rule is a function that takes a value and the value's name. The rule returns "" if the value is
 * valid, and an error message otherwise. Rules for lists and objects are built from other rules. A
 * rule may have a `convert` function that runs before validation, for example to turn "3" into 3.
 */

import { toArray, toBytes, toFlag, toInt, toLimit, toNumber, toText } from './conversions.ts';
import { misspelling } from './misspellings.ts';

/** Returns the problem, such as `version is NaN, expected a whole number`, or an empty string. */
export interface Rule {
  (value: unknown, name: string): string;
  readonly convert?: (value: unknown) => unknown;
}

/** A rule for each field, so that none is forgotten. */
export type FieldRules<Fields> = { readonly [Name in keyof Fields]-?: Rule };

/** Names of objects whose fields appear in messages without a prefix. */
export const OPTIONS = 'options';
export const OPERATION = 'operation';

export const INT_MAX = 2 ** 31 - 1;
/** Maximum number of characters that a message quotes. */
const SHOWN_MAX = 80;

export const TEXT = rule('a string', isText);
export const FLAG = converting(
  toFlag,
  rule('true or false', (value) => typeof value === 'boolean'),
);
/** A signed 32-bit integer. Versions wrap to negative values after the maximum. */
export const INT = converting(toInt, whole(-INT_MAX - 1, INT_MAX));
export const MORE_THAN_0 = converting(
  toNumber,
  rule('more than 0', (value) => typeof value === 'number' && value > 0),
);
/** A size limit, in bytes. */
export const BYTES_MAX = converting(
  toLimit,
  rule('a whole number above 0', (value) => {
    return value === Number.POSITIVE_INFINITY || (Number.isSafeInteger(value) && Number(value) > 0);
  }),
);

const ARRAY = rule('an array', Array.isArray);
const OBJECT = rule('an object', isObject);

/** Rules for values that must not appear in messages: passwords, keys and data. */
export const SECRET_TEXT = converting(toText, rule('a string', isText, typeText));
export const SECRET_BYTES = converting(toBytes, rule('a Uint8Array', isBytes, typeText));
export const SECRET = converting(
  toBytes,
  rule('a string or a Uint8Array', (value) => isText(value) || isBytes(value), typeText),
);
export const DATA = rule(
  'a string, a Uint8Array or null',
  (value) => value === null || isText(value) || isBytes(value),
  typeText,
);

/** `wanted` describes the values that `accepts` allows. */
export function rule(
  wanted: string,
  accepts: (value: unknown) => boolean,
  show: (value: unknown) => string = valueText,
): Rule {
  return (value, name) => (accepts(value) ? '' : `${name} is ${show(value)}, expected ${wanted}`);
}

/** The same rule with another conversion. */
export function converting(conversion: (value: unknown) => unknown, given: Rule): Rule {
  return Object.assign((value: unknown, name: string) => given(value, name), {
    convert: conversion,
  });
}

/** Applies the rule's conversion, if it has one. Does not validate the result. */
export function convert<Value>(given: Rule, value: Value): Value {
  return given.convert === undefined ? value : (given.convert(value) as Value);
}

export function whole(min: number, max: number): Rule {
  const inRange = rule(`a whole number from ${min} to ${max}`, (value) => {
    return Number.isInteger(value) && Number(value) >= min && Number(value) <= max;
  });
  return converting(toNumber, inRange);
}

export function oneOf(words: readonly string[]): Rule {
  const wanted = words.map((word) => `"${word}"`).join(', ');
  return rule(`one of ${wanted}`, (value) => words.some((word) => word === value));
}

/** Undefined and null both mean "not given". */
export function optional(given: Rule): Rule {
  return converting(
    (value) => (value === undefined || value === null ? undefined : convert(given, value)),
    (value, name) => (value === undefined ? '' : given(value, name)),
  );
}

export function orNull(given: Rule): Rule {
  return converting(
    (value) => (value === null ? null : convert(given, value)),
    (value, name) => (value === null ? '' : given(value, name)),
  );
}

export function listOf(item: Rule): Rule {
  const convertItems = (value: unknown) => {
    const items = toArray(value);
    return Array.isArray(items) ? items.map((one) => convert(item, one)) : value;
  };
  return converting(convertItems, (value, name) => {
    let fault = ARRAY(value, name);
    const items = fault === '' ? (value as readonly unknown[]) : [];
    for (let at = 0; at < items.length && fault === ''; at++) {
      fault = item(items[at], `${name}[${at}]`);
    }
    return fault;
  });
}

/**
 * An object with these fields. Other fields belong to the application and are ignored, unless one
 * is a misspelling of a field that is absent. The conversion returns a copy.
 */
export function record<Fields>(rules: FieldRules<Fields>): Rule {
  const fields = Object.entries<Rule>(rules);
  const convertFields = (value: unknown) => {
    if (!isObject(value) || isPromise(value)) return value;
    const copy: Record<string, unknown> = Object.assign({}, value);
    // Read by name, since a field may be inherited or a getter.
    for (const [field, ofField] of fields) {
      const given = value[field];
      if (given !== undefined) copy[field] = convert(ofField, given);
    }
    return copy;
  };
  return converting(convertFields, (value, name) => {
    if (!isObject(value)) return OBJECT(value, name);
    if (isPromise(value)) return `${name} is a Promise, await it first`;
    const prefix = name === OPTIONS || name === OPERATION ? '' : `${name}.`;
    for (const field of Object.keys(value)) {
      const meant = Object.hasOwn(rules, field) ? null : intendedField(value, field, fields);
      if (meant !== null)
        return `there is no option "${prefix}${field}", expected "${prefix}${meant}"`;
    }
    for (const [field, ofField] of fields) {
      const fault = ofField(value[field], prefix + field);
      if (fault !== '') return fault;
    }
    return '';
  });
}

/** Returns the absent field that `unknown` misspells, unless its value equals the default. */
function intendedField(
  values: Readonly<Record<string, unknown>>,
  unknown: string,
  fields: readonly (readonly [string, Rule])[],
): string | null {
  for (const [field, ofField] of fields) {
    const verdict = values[field] === undefined ? misspelling(unknown, field) : 'no';
    if (verdict === 'no') continue;
    const value = convert(ofField, values[unknown]);
    // Only the `verify…` flags are true by default.
    const isDefault = value === undefined || value === field.startsWith('verify');
    // A rule without a conversion is for a field that is required or not supported.
    if (isDefault || ofField.convert === undefined) continue;
    if (ofField(value, field) === '') return field;
    // Report a definite misspelling even if its value is invalid, unless the value means "none".
    if (verdict === 'certain' && value !== 0 && value !== -1 && value !== '') return field;
  }
  return null;
}

/** A rule for an object whose `op` field selects which of the rules applies. */
export function operation(rules: Readonly<Record<string, Rule>>): Rule {
  const named = oneOf(Object.keys(rules));
  const unknown: Rule = (value, name) =>
    OBJECT(value, name) || named(fieldsOf<{ op: string }>(value).op, 'op');
  const ruleOf = (value: unknown): Rule => {
    const { op } = fieldsOf<{ op: string }>(value);
    return (typeof op === 'string' && Object.hasOwn(rules, op) ? rules[op] : undefined) ?? unknown;
  };
  return converting(
    (value) => convert(ruleOf(value), value),
    (value, name) => ruleOf(value)(value, name),
  );
}

/** Returns the fields of a value that may not be an object. */
export function fieldsOf<Fields>(value: unknown): { readonly [Name in keyof Fields]?: unknown } {
  return value ?? {};
}

export function isFunction(value: unknown): boolean {
  return typeof value === 'function';
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isPromise(value: Readonly<Record<string, unknown>>): boolean {
  return Object.prototype.toString.call(value) === '[object Promise]';
}

function isText(value: unknown): boolean {
  return typeof value === 'string';
}

/** Also recognizes arrays from another realm, unlike `instanceof`. */
export function isBytes(value: unknown): boolean {
  if (value instanceof Uint8Array) return true;
  return (
    ArrayBuffer.isView(value) && Object.prototype.toString.call(value) === '[object Uint8Array]'
  );
}

/** Formats a value for a message. */
function valueText(value: unknown): string {
  switch (typeof value) {
    case 'string':
      return value.length > SHOWN_MAX
        ? `a string of ${value.length} characters`
        : JSON.stringify(value);
    case 'bigint':
      return `${value}n`;
    case 'function':
      return 'a function';
    case 'object':
      return value === null ? 'null' : objectText(value);
    default:
      return String(value);
  }
}

function objectText(value: object): string {
  const name: unknown = Array.isArray(value) ? 'array' : value.constructor?.name;
  if (typeof name !== 'string' || name === '' || name === 'Object') return 'an object';
  return `${/^[aeiou]/i.test(name) ? 'an' : 'a'} ${name}`;
}

function typeText(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'an array' : `of type ${typeof value}`;
}
