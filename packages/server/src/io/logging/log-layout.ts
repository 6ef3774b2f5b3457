/**
 * Builds layouts, which are functions that format a log event as a line. Each layout is built for
 * one logger, so that the logger's name is abbreviated once and not for every line.
 */

import { dateFormatter, type Library } from '../../config/date-format.ts';
import type { Conversion, Pattern, PatternPart } from '../../config/log-pattern.ts';
import { safeMessage, safeThread, stackText, type TracedEvent } from './log-lines.ts';

export type Render = (event: TracedEvent, wallMs: number) => string;

export interface LayoutContext {
  /** The logger's unabbreviated name. */
  readonly logger: string;
  readonly isAudit: boolean;
  /** Empty for a server that has no `myid`. */
  readonly myid: string;
  readonly startMs: number;
}

const LEVEL_NAMES = { debug: 'DEBUG', info: 'INFO', warn: 'WARN', error: 'ERROR' } as const;
const HIGHLIGHTS = { debug: '39', info: '34', warn: '31', error: '1;31' } as const;

/** A stack trace follows the line, unless the pattern places or suppresses it. */
export function patternLayout(pattern: Pattern, context: LayoutContext): Render {
  const render = sequence(pattern, context);
  if (mentionsStack(pattern)) return render;
  return (event, wallMs) => render(event, wallMs) + stackText(event);
}

function mentionsStack(pattern: Pattern): boolean {
  return pattern.some(({ conversion }) => {
    if ('inner' in conversion) return mentionsStack(conversion.inner);
    return conversion.kind === 'stack' || conversion.kind === 'no-stack';
  });
}

function sequence(pattern: Pattern, context: LayoutContext): Render {
  const renders = pattern.map((part) => fitted(part, converter(part.conversion, context)));
  return (event, wallMs) => {
    let line = '';
    for (const render of renders) line += render(event, wallMs);
    return line;
  };
}

function fitted({ widthMin, widthMax }: PatternPart, render: Render): Render {
  if (widthMin === 0 && widthMax === Infinity) return render;
  const limit = Math.abs(widthMax);
  return (event, wallMs) => {
    const text = render(event, wallMs);
    if (text.length > limit) {
      return widthMax < 0 ? text.slice(0, limit) : text.slice(text.length - limit);
    }
    return widthMin < 0 ? text.padEnd(-widthMin) : text.padStart(widthMin);
  };
}

function constant(text: string): Render {
  return () => text;
}

function converter(conversion: Conversion, context: LayoutContext): Render {
  const { logger, isAudit, myid, startMs } = context;
  const file = `${logger.slice(logger.lastIndexOf('.') + 1)}.java`;
  switch (conversion.kind) {
    case 'text':
      return constant(conversion.text);
    case 'date': {
      const format = dateFormatter(conversion.format);
      return (_, wallMs) => format(wallMs);
    }
    case 'name':
      return constant(abbreviated(logger, conversion.library, conversion.style));
    case 'myid':
      return constant(myid === '' ? conversion.otherwise : conversion.prefix + myid);
    case 'level':
      return ({ level }) => LEVEL_NAMES[level];
    case 'thread':
      return ({ thread }) => safeThread(thread);
    case 'message':
      return ({ message }) => safeMessage(message, isAudit);
    case 'file':
      return constant(file);
    case 'location':
      return constant(`${logger}.?(${file}:0)`);
    case 'elapsed':
      return (_, wallMs) => String(wallMs - startMs);
    case 'stack':
      return stackText;
    case 'no-stack':
      return constant('');
    case 'replace': {
      const inner = sequence(conversion.inner, context);
      return (event, wallMs) => inner(event, wallMs).replace(conversion.from, conversion.to);
    }
    case 'group':
      return colored(sequence(conversion.inner, context), conversion.color);
  }
}

function colored(inner: Render, color: string): Render {
  if (color === '') return inner;
  return (event, wallMs) => {
    const code = color === 'highlight' ? HIGHLIGHTS[event.level] : color;
    return `\u001b[${code}m${inner(event, wallMs)}\u001b[0;39m`;
  };
}

/** Abbreviates a logger name. A number is a target length (logback) or a segment count (log4j). */
function abbreviated(name: string, library: Library, style: string): string {
  if (style === '') return name;
  const segments = name.split('.');
  const number = Number.parseInt(style, 10);
  const last = segments.length - 1;
  if (style.endsWith('.')) {
    return segments.map((one, index) => (index < last ? one.slice(0, number) : one)).join('.');
  }
  if (library === 'log4j') return segments.slice(-number).join('.') || name;
  if (number === 0) return segments[last] ?? name;
  if (name.length < number) return name;
  for (let index = 0; index < last; index++) {
    segments[index] = segments[index]?.charAt(0) ?? '';
    if (segments.join('.').length <= number) break;
  }
  return segments.join('.');
}
