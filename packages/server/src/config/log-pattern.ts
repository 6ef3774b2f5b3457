/**
 * Parses the log line patterns of logback and log4j, such as `%d{ISO8601} - %-5p %m%n`. Each
 * placeholder has this form, in which only the name is required:
 *
 *   '%' [ ['-'] minWidth ] [ '.' ['-'] maxWidth ] name [ '(' pattern ')' ] [ '{' options '}' ]
 *
 * Only logback has nested patterns in parentheses and backslash escapes. Parsing never fails: an
 * unsupported construct causes a warning instead.
 */

import { type DateFormat, dateFormatter, type Library } from './date-format.ts';
import { translate } from './java-pattern.ts';
import { isZone } from './time-zone.ts';

export type Conversion =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'date'; readonly format: DateFormat }
  /** `style` is the option in braces, whose meaning depends on the library. */
  | { readonly kind: 'name'; readonly library: Library; readonly style: string }
  | { readonly kind: 'myid'; readonly prefix: string; readonly otherwise: string }
  | { readonly kind: 'group'; readonly inner: Pattern; readonly color: string }
  | {
      readonly kind: 'replace';
      readonly inner: Pattern;
      readonly from: RegExp;
      readonly to: string;
    }
  | { readonly kind: 'level' | 'thread' | 'message' | 'file' | 'location' | 'elapsed' }
  | { readonly kind: 'stack' | 'no-stack' };

export interface PatternPart {
  readonly conversion: Conversion;
  /** Negative pads on the right. */
  readonly widthMin: number;
  /** Negative cuts off the end instead of the start; Infinity for no limit. */
  readonly widthMax: number;
}

export type Pattern = readonly PatternPart[];

export interface PatternContext {
  readonly library: Library;
  /** log4j's EnhancedPatternLayout, which also accepts long conversion names. */
  readonly isEnhanced?: boolean;
  /** The time zone for dates that do not specify one. */
  readonly zone: string;
  readonly property: (name: string) => string | undefined;
  readonly warn: (problem: string) => void;
}

const ISO_8601 = 'yyyy-MM-dd HH:mm:ss,SSS';
const NAMED_DATES = new Map([
  ['', ISO_8601],
  ['ISO8601', ISO_8601],
  ['ABSOLUTE', 'HH:mm:ss,SSS'],
  ['DATE', 'dd MMM yyyy HH:mm:ss,SSS'],
]);
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', _: '' };
const DEPTH_MAX = 32;

/** Conversions without options. There is no Java source, so line and method are unavailable. */
const SIMPLE_WORDS = new Map(
  Object.entries<Conversion>({
    'p le level': { kind: 'level' },
    't thread': { kind: 'thread' },
    'm msg message': { kind: 'message' },
    'F file': { kind: 'file' },
    l: { kind: 'location' },
    'r relative': { kind: 'elapsed' },
    'ex exception throwable xEx xException xThrowable rEx rootException': { kind: 'stack' },
    'nopex nopexception': { kind: 'no-stack' },
    n: { kind: 'text', text: '\n' },
    'L line': { kind: 'text', text: '0' },
    'M method': { kind: 'text', text: '?' },
    'x marker kvp': { kind: 'text', text: '' },
  }).flatMap(([words, conversion]) => words.split(' ').map((word) => [word, conversion] as const)),
);

/** The parameters of the ANSI color sequence, by conversion name. */
const COLORS = new Map([
  ['', ''],
  ['highlight', 'highlight'],
  ['gray', '1;30'],
  ...'Black Red Green Yellow Blue Magenta Cyan White'
    .split(' ')
    .flatMap((name, index) => [
      [name.toLowerCase(), `${30 + index}`] as const,
      [`bold${name}`, `1;${30 + index}`] as const,
    ]),
]);

const LONG_WORDS = 'throwable|thread|date|level|logger|class|message|method|file|line|relative';
const HEADS = {
  logback: /%(-?\d{1,4})?(?:\.(-?\d{1,9}))?([a-zA-Z]\w*|(?=\())/y,
  log4j: /%(-?\d{1,4})?(?:\.(-?\d{1,9}))?(throwable|[a-zA-Z])/y,
  enhanced: new RegExp(String.raw`%(-?\d{1,4})?(?:\.(-?\d{1,9}))?(${LONG_WORDS}|[a-zA-Z])`, 'y'),
} as const;
/** In logback a quoted option may contain commas and braces. */
const OPTION = /\s*(?:"([^"]*)"\s*|'([^']*)'\s*|([^,}]*))([,}])/y;

export function parsePattern(text: string, context: PatternContext): Pattern {
  return new PatternParser(text, context).parts(0);
}

class PatternParser {
  readonly #text: string;
  readonly #context: PatternContext;
  #index = 0;

  constructor(text: string, context: PatternContext) {
    this.#text = text;
    this.#context = context;
  }

  /** Parses to the end of the text or, within a group, to its closing parenthesis. */
  parts(depth: number): Pattern {
    const parts: PatternPart[] = [];
    const { library, isEnhanced, warn } = this.#context;
    while (this.#index < this.#text.length) {
      if (depth > 0 && this.#take(/\)/y) !== null) return parts;
      const head = this.#take(HEADS[isEnhanced === true ? 'enhanced' : library]);
      if (head === null) {
        const conversion = { kind: 'text', text: this.#literal() } as const;
        parts.push({ conversion, widthMin: 0, widthMax: Infinity });
        continue;
      }
      const [, widthMin = 0, widthMax = Infinity, word = ''] = head;
      const conversion = this.#conversion(word, depth);
      parts.push({ conversion, widthMin: Number(widthMin), widthMax: Number(widthMax) });
    }
    if (depth > 0) warn('a parenthesis is not closed');
    return parts;
  }

  #take(token: RegExp): RegExpExecArray | null {
    token.lastIndex = this.#index;
    const match = token.exec(this.#text);
    if (match !== null) this.#index = token.lastIndex;
    return match;
  }

  #literal(): string {
    const isLogback = this.#context.library === 'logback';
    const [, escaped] = this.#take(isLogback ? /\\([^])/y : /%(%)/y) ?? [];
    if (escaped !== undefined) return ESCAPES[escaped] ?? escaped;
    const [text = ''] = this.#take(/[^][^%\\)]*/y) ?? [];
    if (text.startsWith('%')) this.#context.warn('a "%" is not followed by a conversion word');
    return text;
  }

  #options(word: string): string[] {
    const options: string[] = [];
    if (this.#context.library === 'log4j') {
      if (!/^(?:[cCdX]|throwable|date|logger|class)$/.test(word)) return options;
      const [, first, second] = this.#take(/\{([^}]*)\}(?:\{([^}]*)\})?/y) ?? [];
      return [first, second].filter((option) => option !== undefined);
    }
    if (this.#take(/\{(?=[^]*\})/y) === null) return options;
    for (let match = this.#take(OPTION); match !== null; match = this.#take(OPTION)) {
      options.push(match[1] ?? match[2] ?? match[3]?.trim() ?? '');
      if (match[4] === '}') break;
    }
    return options;
  }

  #conversion(word: string, depth: number): Conversion {
    const { library, property } = this.#context;
    const isSimple = SIMPLE_WORDS.has(word) || library === 'log4j';
    if (!isSimple && depth < DEPTH_MAX && this.#take(/\(/y) !== null) {
      return this.#group(word, this.parts(depth + 1), this.#options(word));
    }
    const options = this.#options(word);
    const [option = ''] = options;
    if (/^(?:d|date)$/.test(word)) return { kind: 'date', format: this.#dateFormat(options) };
    if (/^(?:c|lo|logger|C|class)$/.test(word)) {
      const isKnown = (library === 'log4j' ? /^(?:-?\d+|\d\.)?$/ : /^\d*$/).test(option);
      if (!isKnown) this.#context.warn(`the option "${option}" of %${word} is not supported`);
      return { kind: 'name', library, style: isKnown ? option : '' };
    }
    if (/^(?:X|mdc)$/.test(word)) {
      // ZooKeeper puts only the server ID into the mapped diagnostic context (MDC).
      const [key = '', otherwise = ''] = option.split(':-');
      if (key !== '' && key !== 'myid') return { kind: 'text', text: otherwise };
      return { kind: 'myid', prefix: key === '' ? 'myid=' : '', otherwise };
    }
    if (/^(?:cn|contextName|property)$/.test(word)) {
      return { kind: 'text', text: property(word === 'property' ? option : 'CONTEXT_NAME') ?? '' };
    }
    const simple = SIMPLE_WORDS.get(word);
    if (simple === undefined) this.#context.warn(`%${word} is not supported and prints nothing`);
    else if (option !== '') this.#context.warn(`the option "${option}" of %${word} is ignored`);
    return simple ?? { kind: 'text', text: '' };
  }

  #group(word: string, inner: Pattern, [from = '', to = '']: readonly string[]): Conversion {
    const color = COLORS.get(word);
    if (color !== undefined) return { kind: 'group', inner, color };
    if (word !== 'replace') {
      this.#context.warn(`%${word} is not supported and leaves its contents unchanged`);
      return { kind: 'group', inner, color: '' };
    }
    try {
      const [, flags = '', source = ''] = /^(?:\(\?([ims]+)\))?([^]*)$/.exec(from) ?? [];
      const replacement = to.replace(/\\([^])|\$0/g, (_, sign?: string) => {
        return sign === undefined ? '$&' : sign.replace('$', '$$$$');
      });
      return {
        kind: 'replace',
        inner,
        from: new RegExp(translate(source), `gu${flags}`),
        to: replacement,
      };
    } catch {
      // Do not print the original text, because the expression may be meant to redact it.
      this.#context.warn(`the expression "${from}" is not supported, so %replace prints "?"`);
      return { kind: 'text', text: '?' };
    }
  }

  #dateFormat(options: readonly string[]): DateFormat {
    const { library, warn } = this.#context;
    const [first = '', ...rest] = options;
    // In `%d{HH:mm:ss,SSS}` the milliseconds look like a second option.
    const written = rest[0]?.startsWith('SSS') ? `${first},${rest.shift()}` : first;
    const [zone = this.#context.zone, locale = 'en'] = rest;
    if (!isZone(zone)) warn(`the time zone "${zone}" is unknown`);
    if (!/^en\b/.test(locale)) warn(`the locale "${locale}" is ignored`);
    const pattern = NAMED_DATES.get(written.toUpperCase()) ?? written;
    const format = { library, pattern, zone: isZone(zone) ? zone : this.#context.zone };
    try {
      dateFormatter(format);
      return format;
    } catch (error) {
      warn(`${(error as Error).message}, so the date is written as ISO8601`);
      return { ...format, pattern: ISO_8601 };
    }
  }
}
