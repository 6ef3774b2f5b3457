/**
 * Generates the tables of docs/reference/configuration.md from the key registry. The meaning and
 * unit of a key exist only in that document: they are empty for a new key, and its author must fill
 * them in.
 */

import { ACCEPTED_KEYS, type AcceptedKey } from './accepted-keys.ts';
import { type ConfigKey, KEYS, OWN_PREFIX } from './server-keys.ts';

/** Generates one table for each `<!-- table: name -->` marker in the text of the document. */
export function keyTables(document: string): ReadonlyMap<string, string> {
  const rows: readonly ConfigKey<unknown>[] = Object.values(KEYS);
  const isOwn = ({ key }: ConfigKey<unknown>) => key?.startsWith(OWN_PREFIX) ?? false;
  const accepted = (effect: AcceptedKey['effect']) =>
    ACCEPTED_KEYS.filter((row) => row.effect === effect).map(acceptedLine);
  const acceptedHead = ['| key | property | rule | why |', '| --- | --- | --- | --- |'];
  const triggerHead = ['| setting | property | rule | why |', '| --- | --- | --- | --- |'];
  const usedHead = [
    '| key | property | default | unit | rule | meaning |',
    '| --- | --- | --- | --- | --- | --- |',
  ];
  const usedLines = (of: readonly ConfigKey<unknown>[]) => of.map((row) => usedLine(row, document));
  const table = (head: readonly string[], lines: readonly string[]) =>
    [...head, ...lines].join('\n');
  return new Map([
    ['own', table(usedHead, usedLines(rows.filter(isOwn)))],
    ['used', table(usedHead, usedLines(rows.filter((row) => !isOwn(row))))],
    ['refused', table(triggerHead, accepted('refuse'))],
    ['warned', table(triggerHead, accepted('warn'))],
    ['accepted', table(acceptedHead, accepted('none'))],
  ]);
}

function usedLine({ key, property, rule }: ConfigKey<unknown>, document: string): string {
  // No default is shown for a yes/no key.
  const fallback = rule.code === 'y' ? '' : code(String(rule.fallback ?? ''));
  const names = `| ${code(key)} | ${propertyCell(key, property)} |`;
  const written = document.split('\n').find((line) => line.startsWith(names)) ?? '';
  const [, , , , unit = '', , meaning = ''] = written.split(/(?<!\\)\|/).map((cell) => cell.trim());
  return `${names} ${[fallback, unit, code(rule.code), meaning].join(' | ')} |`;
}

function acceptedLine({ key, property, rule, effect, trigger, meaning }: AcceptedKey): string {
  const name = key ?? property ?? '';
  const setting = effect === 'none' ? name : `${name}=${trigger === '*' ? '...' : trigger}`;
  const cells = [code(setting), propertyCell(key, property), code(rule.code), meaning];
  return `| ${cells.join(' | ')} |`;
}

function propertyCell(key: string | null, property: string | null): string {
  if (property === null) return '';
  if (property === `zookeeper.${key}`) return '`zookeeper.` + key';
  return property === key ? 'same' : code(property);
}

function code(text: string | null): string {
  return text === null || text === '' ? '' : `\`${text}\``;
}
