/**
 * Reports the busiest hosts, clients and paths of one server, based on a sample of recent requests.
 * The four-letter words `topc` and `topp` return this report as JSON.
 *
 * The report omits session IDs, because Apache's rule for passwords makes an ID a credential.
 */

import { formatHostPort, type Id, opName, printable } from '@zabra/protocol';
import type { AuthProviders } from '../../ops/identity/auth.ts';
import type { ActivityWindow, Sample } from '../context/activity.ts';
import type { ListView } from './list-view.ts';

/** A table has this many top rows by request count, and as many by bytes. */
export const ROWS_MAX = 50;
const USER_LENGTH_MAX = 128;

/** Per second. */
export interface Rates {
  requests: number;
  requestBytes: number;
  /** Bytes of replies to reads. */
  replyBytes: number;
}

export interface HostRow extends Rates {
  readonly host: string;
}

export interface PathRow extends Rates {
  readonly operation: string;
  /** Null if paths are hidden or the operation has no path. */
  readonly path: string | null;
}

/** A client, with its most frequent operation and path. */
export interface ClientRow extends PathRow {
  readonly address: string;
  /** The client's first identity other than its address; null if none, or if paths are hidden. */
  readonly user: string | null;
}

export interface ActivityReport {
  readonly windowMs: number;
  readonly showsPaths: boolean;
  readonly total: Rates;
  readonly hosts: readonly HostRow[];
  readonly clients: readonly ClientRow[];
  readonly paths: readonly PathRow[];
}

type Providers = Pick<AuthProviders, 'loggable'>;

export type Order = 'requests' | 'bytes';

/** Every client can ask for a report at any rate, so each is computed once. */
const TEXTS = [new WeakMap<ActivityWindow, string>(), new WeakMap<ActivityWindow, string>()];

export function activityText(
  window: ActivityWindow,
  showsPaths: boolean,
  view: Pick<ListView, 'providers' | 'pathFilter'>,
): string {
  const texts = TEXTS[Number(showsPaths)];
  const showsPath = view.pathFilter();
  const known = texts?.get(window);
  if (known !== undefined) return known;
  const samples = mergedSamples(window.samples).map((one) => {
    return showsPaths && !showsPath(one.path) ? { ...one, path: '' } : one;
  });
  const report = activityReport({ ...window, samples }, showsPaths, view.providers);
  const text = `${JSON.stringify(report)}\n`;
  texts?.set(window, text);
  return text;
}

export function activityReport(
  window: ActivityWindow,
  showsPaths: boolean,
  providers: Providers,
): ActivityReport {
  const { durationMs } = window;
  const samples = mergedSamples(window.samples);
  const rates = (group: Rates): Rates => {
    const perSecond = (sum: number): number =>
      Math.round((sum * 100_000) / Math.max(1, durationMs)) / 100;
    return {
      requests: perSecond(group.requests),
      requestBytes: perSecond(group.requestBytes),
      replyBytes: perSecond(group.replyBytes),
    };
  };
  const targetKey = ({ opcode, path }: Sample): string => `${opcode} ${showsPaths ? path : ''}`;
  const target = ({ opcode, path }: Sample) => ({
    operation: opName(opcode),
    path: showsPaths && path !== '' ? printable(path) : null,
  });
  const client = (group: Group<Sample>): ClientRow => {
    const last = group.rows.at(-1) ?? group.first;
    const [busiest = group] = sortedBy('requests', groupsOf(group.rows, targetKey));
    const address = formatHostPort({ host: last.remoteHost, port: last.remotePort });
    const user = showsPaths ? userOf(last.identities, providers) : null;
    return { address, user, ...target(busiest.first), ...rates(group) };
  };
  const [total = { requests: 0, requestBytes: 0, replyBytes: 0 }] = groupsOf(samples, () => '');
  return {
    windowMs: Math.round(durationMs),
    showsPaths,
    total: rates(total),
    hosts: busiestOf(samples, ({ remoteHost }) => remoteHost).map((group) => {
      return { host: group.first.remoteHost, ...rates(group) };
    }),
    clients: busiestOf(samples, (one) => `${one.remoteHost} ${one.remotePort}`).map(client),
    paths: busiestOf(samples, targetKey).map((group) => {
      return { ...target(group.first), ...rates(group) };
    }),
  };
}

/** Most samples repeat an earlier one, so merging them shortens each later pass. */
function mergedSamples(samples: readonly Sample[]): Sample[] {
  const keyOf = (one: Sample) => `${one.remoteHost} ${one.remotePort} ${one.opcode} ${one.path}`;
  return groupsOf(samples, keyOf).map(({ first, rows, ...sums }) => {
    return { ...(rows.at(-1) ?? first), ...sums };
  });
}

/** Rows with one key, and their sums. */
export interface Group<Row> extends Rates {
  readonly first: Row;
  readonly rows: Row[];
}

export function groupsOf<Row extends Readonly<Rates>>(
  rows: readonly Row[],
  keyOf: (row: Row) => string,
): Group<Row>[] {
  const groups = new Map<string, Group<Row>>();
  for (const row of rows) {
    const key = keyOf(row);
    let group = groups.get(key);
    if (group === undefined) {
      group = { first: row, rows: [], requests: 0, requestBytes: 0, replyBytes: 0 };
      groups.set(key, group);
    }
    group.rows.push(row);
    group.requests += row.requests;
    group.requestBytes += row.requestBytes;
    group.replyBytes += row.replyBytes;
  }
  return [...groups.values()];
}

/** The busiest first. */
export function sortedBy<Row extends Rates>(order: Order, rows: readonly Row[]): Row[] {
  const load = (row: Row): number =>
    order === 'requests' ? row.requests : row.requestBytes + row.replyBytes;
  return rows.toSorted((a, b) => load(b) - load(a));
}

function busiestOf(samples: readonly Sample[], keyOf: (one: Sample) => string): Group<Sample>[] {
  const groups = groupsOf(samples, keyOf);
  const top = (order: Order): Group<Sample>[] => sortedBy(order, groups).slice(0, ROWS_MAX);
  return [...new Set([...top('requests'), ...top('bytes')])];
}

function userOf(identities: readonly Id[], providers: Providers): string | null {
  const found = identities.find(({ scheme, id }) => scheme !== 'ip' && id !== null && id !== '');
  if (found === undefined) return null;
  const { id } = providers.loggable(found);
  // The rest of a digest id is the hash of the password.
  const name = found.scheme === 'digest' ? id.split(':', 1)[0] : id;
  return printable(`${found.scheme}:${name}`, USER_LENGTH_MAX);
}
