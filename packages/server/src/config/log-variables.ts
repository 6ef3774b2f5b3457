/**
 * Expands the variables `${name}` and `${name:-default}` in a logging configuration. Names,
 * defaults and values may contain further variables. The caller decides where a name is looked up.
 */

export type Lookup = (name: string) => string | undefined;

/** A few variables that refer to each other can expand exponentially. */
const EXPANSIONS_MAX = 1000;
const CHARACTERS_MAX = 1 << 20;

/** Throws an Error for an unclosed or circular reference. */
export function substitute(
  text: string,
  lookup: Lookup,
  whenUndefined: (name: string) => string,
): string {
  let expansions = 0;
  const expand = (source: string, open: readonly string[]): string => {
    let result = '';
    let index = 0;
    for (let start = source.indexOf('${'); start >= 0; start = source.indexOf('${', index)) {
      if (++expansions > EXPANSIONS_MAX) {
        throw new Error(`it expands more than ${EXPANSIONS_MAX} variables`);
      }
      const { nameEnd, end } = boundsOf(source, start + 2);
      const name = expand(source.slice(start + 2, nameEnd), open);
      if (open.includes(name)) throw new Error(`the variable "${name}" refers to itself`);
      const value = lookup(name);
      result += source.slice(index, start);
      if (value !== undefined) result += expand(value, [...open, name]);
      else if (nameEnd < end) result += expand(source.slice(nameEnd + 2, end), open);
      else result += whenUndefined(name);
      if (result.length > CHARACTERS_MAX) {
        throw new Error(`it expands to more than ${CHARACTERS_MAX} characters`);
      }
      index = end + 1;
    }
    return result + source.slice(index);
  };
  return expand(text, []);
}

/** `end` is the index of the closing brace; `nameEnd` is that of `:-`, or `end` if absent. */
function boundsOf(text: string, start: number): { nameEnd: number; end: number } {
  let depth = 0;
  let nameEnd = -1;
  for (let index = start; index < text.length; index++) {
    if (depth === 0 && nameEnd < 0 && text.startsWith(':-', index)) nameEnd = index;
    if (text[index] === '{') depth++;
    if (text[index] === '}' && depth-- === 0) {
      return { nameEnd: nameEnd < 0 ? index : nameEnd, end: index };
    }
  }
  throw new Error('a "${" is not closed');
}
