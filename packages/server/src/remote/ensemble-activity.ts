/**
 * Merges the activity reports of all members. `zabra top` prints the result as tables or as JSON.
 */

import {
  type ClientRow,
  groupsOf,
  type HostRow,
  type Order,
  type PathRow,
  type Rates,
  sortedBy,
} from '../peer/view/activity-report.ts';
import type { MemberActivity } from './member-activity.ts';

export interface MemberRow extends Omit<MemberActivity, 'report'> {
  readonly showsPaths: boolean;
  /** Null without a report. */
  readonly total: Rates | null;
}

export interface EnsembleActivity {
  readonly members: readonly MemberRow[];
  readonly hosts: readonly HostRow[];
  readonly clients: readonly (ClientRow & { readonly member: string })[];
  readonly paths: readonly PathRow[];
}

export function mergeActivity(
  members: readonly MemberActivity[],
  order: Order,
  rowsMax: number,
): EnsembleActivity {
  const busiest = <Row extends Rates>(rows: readonly Row[]): Row[] =>
    sortedBy(order, rows).slice(0, rowsMax);
  const hosts = members.flatMap(({ report }) => report?.hosts ?? []);
  const paths = members.flatMap(({ report }) => report?.paths ?? []);
  const clients = members.flatMap(({ address, report }) =>
    (report?.clients ?? []).map((client) => ({ member: address, ...client })),
  );
  return {
    members: members.map(({ report, ...member }) => {
      return { ...member, showsPaths: report?.showsPaths ?? false, total: report?.total ?? null };
    }),
    hosts: busiest(summed(hosts, ({ host }) => host)),
    clients: busiest(clients),
    paths: busiest(summed(paths, ({ operation, path }) => `${operation} ${path}`)),
  };
}

function summed<Row extends Rates>(rows: readonly Row[], keyOf: (row: Row) => string): Row[] {
  const rounded = (value: number): number => Math.round(value * 100) / 100;
  return groupsOf(rows, keyOf).map(({ first, requests, requestBytes, replyBytes }) => ({
    ...first,
    requests: rounded(requests),
    requestBytes: rounded(requestBytes),
    replyBytes: rounded(replyBytes),
  }));
}
