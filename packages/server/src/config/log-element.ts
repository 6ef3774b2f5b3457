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

/** The process environment that a logging configuration can refer to. */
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
  /** Returns the replacement for an undefined variable. */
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

  /** The element's text, with variables expanded. */
  get text(): string {
    return this.#resolve(this.raw.text).trim();
  }

  /** The text of a pattern or filter, in which trailing white space is significant. */
  exactText(library: 'log4j' | 'logback'): string {
    return this.#resolve(library === 'logback' ? this.raw.text.trim() : this.raw.text);
  }

  attribute(name: string): string | undefined {
    this.#readAttributes.add(name);
    const value = this.raw.attributes.get(name);
    return value === undefined ? undefined : this.#resolve(value).trim();
  }

  /** Returns the children with this name, or all children, and marks them as read. */
  children(name?: string): LogElement[] {
    const named = this.#children.filter(({ raw }) => name === undefined || raw.name === name);
    for (const child of named) if (child.#state === 'unread') child.#state = 'read';
    return named;
  }

  /** Returns the descendants with these names in order, and marks only those as read. */
  descendants(names: readonly string[]): LogElement[] {
    return this.#children.flatMap((child) => {
      if (!names.includes(child.raw.name)) return child.descendants(names);
      if (child.#state === 'unread') child.#state = 'read';
      return [child];
    });
  }

  /** If several children have this name, the last one wins. */
  child(name: string): LogElement | undefined {
    const named = this.children(name);
    for (const earlier of named.slice(0, -1)) earlier.ignore('it is set again later');
    return named.at(-1);
  }

  /** Returns null for an invalid value, with a warning in which `instead` names the fallback. */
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

  /** Reads a count that limits log retention. */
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

  /** Logback has no FATAL level, and treats any unknown level as DEBUG. */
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

  /** Warns that this element is ignored, and suppresses warnings about its children. */
  ignore(reason = 'it is not supported'): void {
    this.#state = 'closed';
    this.#scope.warn(`Logging configuration: ignoring ${this.raw.place}: ${reason}`);
  }

  /** Suppresses warnings about this element's children. */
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
