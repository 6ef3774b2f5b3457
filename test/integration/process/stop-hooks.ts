/**
 * Loader hooks that make the server's compiled modules report each function call to
 * `stop-recorder`. Getters are treated like fields and are not reported.
 */

import type { LoadHook } from 'node:module';

const DIST = '/packages/server/dist/';
/** Function headers as the compiler emits them, one per line. */
const FUNCTION = /^(?:export )?(?:async )?function\*? [\w$]+\(.*\) \{$/;
const METHOD = /^\s+(?:static |async |\*)*#?([\w$]+)\(.*\) \{$/;
const WORDS = new Set(['if', 'for', 'while', 'switch', 'catch', 'function', 'constructor']);
const OPENING = '([{';
const CLOSING = ')]}';

export const load: LoadHook = async (url, context, next) => {
  const result = await next(url, context);
  const at = url.indexOf(DIST);
  if (at < 0) return result;
  const file = url.slice(at + DIST.length).replace(/\.js$/, '');
  const call = `entered(${JSON.stringify(file)})`;
  const lines = String(result.source).split('\n');
  return { ...result, source: lines.map((line) => noted(line, call)).join('\n') };
};

function noted(line: string, call: string): string {
  if (/^\s*(?:\/?\*|\/\/)/.test(line)) return line;
  const method = METHOD.exec(line)?.[1];
  if (FUNCTION.test(line) || (method !== undefined && !WORDS.has(method)))
    return `${line} ${call};`;
  return notedArrows(line, call);
}

/** `a => b` becomes `a => (entered(...), b)`, if all of `b` is on this line. */
function notedArrows(line: string, call: string): string {
  const at = line.indexOf('=> ');
  if (at < 0) return line;
  const [head, rest] = [line.slice(0, at + 3), line.slice(at + 3)];
  if (rest.startsWith('{')) return `${head}{ ${call}; ${notedArrows(rest.slice(1), call)}`;
  const end = endOfExpression(rest);
  if (end < 0) return line;
  const body = notedArrows(rest.slice(0, end), call);
  return `${head}(${call}, ${body})${notedArrows(rest.slice(end), call)}`;
}

/** Index of the comma, colon, semicolon or bracket ending the expression; -1 if on a later line. */
function endOfExpression(text: string): number {
  let depth = 0;
  let quote = '';
  /** Conditionals within the expression whose colon is still to come. */
  let conditionals = 0;
  for (let index = 0; index < text.length; index++) {
    const character = text.charAt(index);
    if (quote !== '') {
      if (character === '\\') index++;
      else if (character === quote) quote = '';
    } else if (`'"\``.includes(character)) quote = character;
    else if (OPENING.includes(character)) depth++;
    else if (CLOSING.includes(character)) {
      if (depth === 0) return index;
      depth--;
    } else if (depth === 0 && text.startsWith(' ? ', index)) conditionals++;
    else if (depth === 0 && text.startsWith(' : ', index) && conditionals-- === 0) return index;
    else if (depth === 0 && (character === ',' || character === ';')) return index;
  }
  return -1;
}
