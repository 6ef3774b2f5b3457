/** Formats activity reports as the tables of `zabra top`. All functions are pure. */

import { printable } from '@zabra/protocol';
import { sizeText } from '../../host/amount-text.ts';
import type { Rates } from '../../peer/view/activity-report.ts';
import type { EnsembleActivity } from '../../remote/ensemble-activity.ts';
import { columns } from '../terminal/table.ts';

type Row = readonly [rates: Rates | null, ...cells: (string | null)[]];

export function topTables({ members, hosts, clients, paths }: EnsembleActivity): string {
  const tables = [
    table(
      ['member', 'role'],
      members.map(({ total, address, role }) => [total, address, role]),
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
  const notes = members.flatMap(({ address, reason, showsPaths }) => {
    if (reason !== null) return [`No data from ${address}: ${printable(reason)}\n`];
    const remedy = 'add topp to its 4lw.commands.whitelist; "*" does not include it';
    return showsPaths ? [] : [`Paths and users of ${address} are hidden: ${remedy}\n`];
  });
  return [...tables, notes.join('')].filter((part) => part !== '').join('\n');
}

/** The numbers come first, so that a long path does not move them. */
function table(head: readonly string[], rows: readonly Row[]): string {
  if (rows.length === 0) return '';
  const lines = rows.map(([rates, ...cells]) => [
    ...(rates === null ? ['-', '-', '-'] : rateCells(rates)),
    ...cells.map((cell) => printable(String(cell ?? '-'))),
  ]);
  return columns([['requests/s', 'in/s', 'out/s', ...head], ...lines], [0, 1, 2]);
}

function rateCells({ requests, requestBytes, replyBytes }: Rates): string[] {
  const sizes = [requestBytes, replyBytes].map((bytes) => sizeText(Math.round(bytes)));
  return [requests.toFixed(requests < 10 ? 1 : 0), ...sizes];
}
