/**
 * Generates JSON in the format of ZooKeeper's AdminServer (operations.md 2.2): two-space
 * indentation, spaces around colons, arrays on one line, and 64-bit integers as plain numbers. The
 * text is generated in pieces, since a list may have a line for each of a million sessions.
 */

import { printable } from '@zabra/protocol';

/** A preformatted number: an int64 or a Java double. */
export class NumberText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** An undefined entry is a yield point: work was done, but it produced no output. */
export type Entry = readonly [name: string, value: Json] | undefined;

/** The members of an object with dynamic keys, generated lazily. */
export class Entries {
  readonly entries: Iterable<Entry>;

  constructor(entries: Iterable<Entry>) {
    this.entries = entries;
  }
}

/** Array elements that are generated lazily; undefined marks a yield point. */
export class Elements {
  readonly elements: Iterable<Json | undefined>;

  constructor(elements: Iterable<Json | undefined>) {
    this.elements = elements;
  }
}

/** A value that reports an exception during printing to its owner and then rethrows it. */
export class Monitored {
  readonly value: Json;
  readonly onFailure: (error: unknown) => void;

  constructor(value: Json, onFailure: (error: unknown) => void) {
    this.value = value;
    this.onFailure = onFailure;
  }
}

export type Members = { readonly [name: string]: Json };

export type Json =
  | null
  | boolean
  | number
  | string
  | NumberText
  | Entries
  | Elements
  | Monitored
  | readonly Json[]
  | Members;

export function* jsonText(value: Json, indent = ''): Generator<string, void, void> {
  if (value === null || typeof value !== 'object') yield scalarText(value);
  else if (value instanceof NumberText) yield value.text;
  else if (value instanceof Elements) yield* listText(value.elements, indent);
  else if (value instanceof Monitored) yield* monitoredText(value, indent);
  else if (isList(value)) yield* listText(value, indent);
  else yield* objectText(value instanceof Entries ? value.entries : Object.entries(value), indent);
}

/** JSON allows C1 controls in a string, but a terminal that displays it would execute them. */
function scalarText(value: null | boolean | number | string): string {
  const text = JSON.stringify(value);
  return typeof value === 'string' ? printable(text) : text;
}

function* monitoredText(monitored: Monitored, indent: string): Generator<string, void, void> {
  try {
    yield* jsonText(monitored.value, indent);
  } catch (error) {
    monitored.onFailure(error);
    throw error;
  }
}

function isList(value: Json): value is readonly Json[] {
  return Array.isArray(value);
}

function* listText(
  elements: Iterable<Json | undefined>,
  indent: string,
): Generator<string, void, void> {
  let before = '[ ';
  for (const element of elements) {
    if (element === undefined) {
      yield '';
      continue;
    }
    yield before;
    yield* jsonText(element, indent);
    before = ', ';
  }
  yield before === '[ ' ? '[ ]' : ' ]';
}

function* objectText(entries: Iterable<Entry>, indent: string): Generator<string, void, void> {
  const deeper = `${indent}  `;
  let before = '{';
  for (const entry of entries) {
    if (entry === undefined) {
      yield '';
      continue;
    }
    const [name, value] = entry;
    yield `${before}\n${deeper}${scalarText(name)} : `;
    yield* jsonText(value, deeper);
    before = ',';
  }
  yield before === '{' ? '{ }' : `\n${indent}}`;
}
