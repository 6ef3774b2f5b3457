/**
 * Indents JSON text without converting it to values, so that numbers, escapes and repeated keys are
 * preserved exactly.
 */

const DEPTH_MAX = 100;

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
