/**
 * Lays out JSON text without converting it to values, so that numbers, escapes and repeated keys
 * are preserved exactly.
 */

const DEPTH_MAX = 100;
const STRING = /"[^"\\]*(?:\\.[^"\\]*)*"/g;
const STRING_OR_LAYOUT = new RegExp(`${STRING.source}|[:,]|\\s+`, 'g');

/** Other text is returned unchanged. */
export function indentJson(text: string): string {
  try {
    JSON.parse(text);
  } catch {
    return text;
  }
  let depth = 0;
  let isInString = false;
  const newLine = (): string => `\n${'  '.repeat(Math.min(depth, DEPTH_MAX))}`;
  return text.replaceAll(/\\.|"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, (token) => {
    if (token === '"') isInString = !isInString;
    if (isInString || token === '"') return token;
    if (token === '{' || token === '[') depth++;
    if (token === '}' || token === ']') depth--;
    if ('{[,'.includes(token)) return token + newLine();
    if ('}]'.includes(token)) return newLine() + token;
    return token === ':' ? ': ' : token.replaceAll(/\s/g, '');
  });
}

/** Puts valid JSON on one line, with the separators and the ending that `model` has. */
export function inlineJson(text: string, model: string): string {
  const outside = model.replaceAll(STRING, '""');
  const spaced = [':', ','].filter((separator) => outside.includes(`${separator} `));
  const line = text.replaceAll(STRING_OR_LAYOUT, (token) => {
    if (token.startsWith('"')) return token;
    return spaced.includes(token) ? `${token} ` : token.trim();
  });
  return line + model.slice(model.trimEnd().length);
}
