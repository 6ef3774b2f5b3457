/** Formats activity reports as the tables of `zabra top`. All functions are pure. */

import { printable } from '@zabra/protocol';
import { sizeText } from '../../host/amount-text.ts';
import type { Rates } from '../../peer/view/activity-report.ts';
import type { EnsembleActivity } from '../../remote/ensemble-activity.ts';
import { columns } from '../terminal/table.ts';

type Row = readonly [rates: Partial<Rates>, ...cells: (string | null)[]];

export function topTables({ members, hosts, clients, paths }: EnsembleActivity): string {
  const tables = [
    table(
      ['member', 'role'],
      members.map((row) => [row.total ?? row, row.address, row.role]),
    ),
    table(
      ['host'],
      hosts.map((row) => [row, row.host]),
    ),
    table(
      ['client', 'member', 'user', 'mostly', 'path'],
      clients.map((row) => [row, row.address, row.member, row.user, row.operation, row.path]),
    ),
    table(
      ['operation', 'path'],
      paths.map((row) => [row, row.operation, row.path]),
    ),
  ];
  const silent = members.filter(({ reason }) => reason !== null);
  const hiding = members.filter(({ reason, showsPaths }) => reason === null && !showsPaths);
  const notes = [...new Set(silent.map(({ reason }) => reason))].map((reason) => {
    const same = silent.filter((one) => one.reason === reason);
    const what = same.some(({ requests }) => requests !== undefined) ? 'Only totals' : 'No data';
    return `${what} from ${addresses(same)}: ${printable(reason ?? '')}\n`;
  });
  if (hiding.length > 0) {
    const remedy = 'add topp to 4lw.commands.whitelist; "*" does not include it';
    notes.push(`Paths and users of ${addresses(hiding)} are hidden: ${remedy}\n`);
  }
  return [...tables, notes.join('')].filter((part) => part !== '').join('\n');
}

function addresses(members: EnsembleActivity['members']): string {
  return members.map(({ address }) => address).join(', ');
}

/** The numbers come first, so that a long path does not move them. */
function table(head: readonly string[], rows: readonly Row[]): string {
  if (rows.length === 0) return '';
  const lines = rows.map(([rates, ...cells]) => [
    ...rateCells(rates),
    ...cells.map((cell) => printable(String(cell ?? '-'))),
  ]);
  return columns([['requests/s', 'in/s', 'out/s', ...head], ...lines], [0, 1, 2]);
}

function rateCells({ requests, requestBytes, replyBytes }: Partial<Rates>): string[] {
  const sizes = [requestBytes, replyBytes].map((bytes) => {
    return bytes === undefined ? '-' : sizeText(Math.round(bytes));
  });
  return [requests?.toFixed(requests < 10 ? 1 : 0) ?? '-', ...sizes];
}
