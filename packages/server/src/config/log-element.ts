/**
 * LogElement represents one element of a `logback.xml`, or one key of a `log4j.properties` together
 * with its subkeys. It records which of its settings were read, so that the unread settings can be
 * reported as ignored.
 */

import { Level, levelNamed } from './log-plan.ts';
import { type Lookup, substitute } from './log-variables.ts';
import { flagOf } from './parse-rules.ts';

export interface RawElement {
  /** In lower case. */
  readonly name: string;
  /** For messages, such as `<file> in line 3 of "logback.xml"`. */
  readonly place: string;
  readonly attributes: ReadonlyMap<string, string>;
  readonly children: RawElement[];
  text: string;
}

/** What the configuration can ask of the process. */
export interface LogSurroundings {
  /** A system property that was set with `-D` or in zoo.cfg. */
  readonly property: Lookup;
  /** A system property that every JVM has, such as `user.home`. */
  readonly builtIn: Lookup;
  readonly environment: Lookup;
  /** The default time zone; empty for that of the machine. */
  readonly zone: string;
  readonly nowMs: number;
}

export interface ElementScope {
  readonly lookup: Lookup;
  /** What an undefined variable is replaced by. */
  readonly undefinedAs: (name: string) => string;
  readonly warn: (message: string) => void;
}

const SIZE_UNITS: Readonly<Record<string, number>> = { k: 2 ** 10, m: 2 ** 20, g: 2 ** 30 };

export class LogElement {
  readonly raw: RawElement;
  readonly #scope: ElementScope;
  readonly #children: readonly LogElement[];
  readonly #readAttributes = new Set<string>();
  #state: 'unread' | 'read' | 'closed' = 'unread';

  constructor(raw: RawElement, scope: ElementScope) {
    this.raw = raw;
    this.#scope = scope;
    this.#children = raw.children.map((child) => new LogElement(child, scope));
  }

  /** With variables replaced. */
  get text(): string {
    return this.#resolve(this.raw.text).trim();
  }

  /** For patterns and filters, in which white space at the end counts. */
  exactText(library: 'log4j' | 'logback'): string {
    return this.#resolve(library === 'logback' ? this.raw.text.trim() : this.raw.text);
  }

  attribute(name: string): string | undefined {
    this.#readAttributes.add(name);
    const value = this.raw.attributes.get(name);
    return value === undefined ? undefined : this.#resolve(value).trim();
  }

  /** The children of that name, or all of them; they count as read. */
  children(name?: string): LogElement[] {
    const named = this.#children.filter(({ raw }) => name === undefined || raw.name === name);
    for (const child of named) if (child.#state === 'unread') child.#state = 'read';
    return named;
  }

  /** The elements of these names at any depth, in order; only they count as read. */
  descendants(names: readonly string[]): LogElement[] {
    return this.#children.flatMap((child) => {
      if (!names.includes(child.raw.name)) return child.descendants(names);
      if (child.#state === 'unread') child.#state = 'read';
      return [child];
    });
  }

  /** Of several with the same name the last one counts. */
  child(name: string): LogElement | undefined {
    const named = this.children(name);
    for (const earlier of named.slice(0, -1)) earlier.ignore('it is set again later');
    return named.at(-1);
  }

  /** `instead` says what happens if the value is invalid; then the result is null. */
  #parsed<T>(
    name: string,
    parse: (text: string) => T | undefined,
    expected: string,
    instead: string,
  ): T | null | undefined {
    const child = this.child(name);
    if (child === undefined) return undefined;
    const { text } = child;
    const value = parse(text);
    if (value === undefined) child.ignore(`it is "${text}", expected ${expected}; ${instead}`);
    return value ?? null;
  }

  flag(name: string, otherwise: boolean): boolean {
    return this.#parsed(name, flagOf, 'true or false', `using ${otherwise}`) ?? otherwise;
  }

  /** A number that limits what is kept. */
  count(name: string): number | null | undefined {
    const parse = (text: string) => (/^\d{1,10}$/.test(text) ? Number(text) : undefined);
    return this.#parsed(name, parse, 'a whole number', 'this limit does not apply');
  }

  bytes(name: string, bytesMin: number): number | null | undefined {
    const parse = (text: string): number | undefined => {
      const [, digits, unit = ''] = /^(\d{1,15})\s*([kmg]?)b?s?$/.exec(text.toLowerCase()) ?? [];
      const bytes = Number(digits) * (SIZE_UNITS[unit] ?? 1);
      return bytes >= bytesMin ? bytes : undefined;
    };
    return this.#parsed(name, parse, 'a size such as 10MB', 'this limit does not apply');
  }

  level(name: string): number | undefined {
    return this.#parsed(name, levelNamed, 'a level', 'the default applies') ?? undefined;
  }

  /** Logback has no level FATAL, and takes every word that it does not know for DEBUG. */
  logbackLevel(word: string): number {
    const level = levelNamed(word);
    if (level !== undefined && level !== Level.FATAL) return level;
    this.warn(`the level "${word}" is unknown; using DEBUG, as logback does`);
    return Level.DEBUG;
  }

  /** Accepts an option without a warning if it asks for what the server does anyway. */
  allow(name: string, values: RegExp): void {
    const child = this.child(name);
    if (child !== undefined && !values.test(child.text)) child.ignore();
  }

  warn(problem: string): void {
    this.#scope.warn(`Logging configuration: ${this.raw.place}: ${problem}`);
  }

  /** One warning for this element, and none for what is inside it. */
  ignore(reason = 'it is not supported'): void {
    this.#state = 'closed';
    this.#scope.warn(`Logging configuration: ignoring ${this.raw.place}: ${reason}`);
  }

  /** No warning for what is inside this element. */
  close(): void {
    this.#state = 'closed';
  }

  /** Undoes `close`. */
  reopen(): void {
    this.#state = 'read';
  }

  reportUnread(): void {
    if (this.#state === 'closed') return;
    for (const name of this.raw.attributes.keys()) {
      if (this.#readAttributes.has(name) || /^(?:xmlns|xsi:)/.test(name)) continue;
      this.warn(`the attribute "${name}" is ignored`);
    }
    for (const child of this.#children) {
      if (child.#state === 'unread') child.ignore();
      else child.reportUnread();
    }
  }

  #resolve(text: string): string {
    const { lookup, undefinedAs } = this.#scope;
    try {
      return substitute(text, lookup, (name) => {
        this.warn(`the variable "${name}" is not defined; using "${undefinedAs(name)}"`);
        return undefinedAs(name);
      });
    } catch (error) {
      this.warn(`${(error as Error).message}; using the text as it is written`);
      return text;
    }
  }
}
