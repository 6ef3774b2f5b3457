/**
 * The events of the recipes' contract (docs/reference/recipes.md). Each is injected into one
 * request.
 */

import { deleteRecursive, ensurePath, type ZooKeeperError } from '@zabra/client';
import type { Request } from '@zabra/client/session';
import { ErrorCode } from '@zabra/protocol';
import { passes } from './recipe-drill.ts';
import { type RecipeWorld, SESSION_MS, type User } from './recipe-world.ts';

export interface Stage {
  readonly world: RecipeWorld;
  readonly subject: User;
  readonly admin: User;
  readonly path: string;
  readonly abort: () => void;
  /** Registers an action that the case awaits before it checks for leaks. */
  readonly later: (action: () => Promise<unknown>) => void;
}

export interface ContractEvent {
  readonly name: string;
  /** The errors, by code or name, that the subject may get. `unknown`: a write's lost reply. */
  readonly errors: readonly string[];
  readonly renews?: false;
  /** Znodes are deleted behind the recipe's back. */
  readonly deletes?: true;
  /** Called before the request is sent. Returning true drops the request. */
  before?(stage: Stage, request: Request): boolean | void | Promise<void>;
  /** After the request is sent. */
  during?(stage: Stage): void;
  /** Called after the reply arrives, before the recipe sees it. */
  after?(stage: Stage): void | Promise<void>;
}

type Strike = Pick<ContractEvent, 'before' | 'during' | 'after'>;

const EXPIRY_MS = 2.5 * SESSION_MS;
const LOST = ['HoldLostError', 'unknown'];

/** Drops requests or replies for 20 ms, then breaks the connection and keeps it down for `ms`. */
function lose({ world, subject, later }: Stage, what: 'request' | 'reply', ms: number): void {
  const { net, ensemble } = world.drill;
  const ways = (isUp: boolean) =>
    ensemble.servers.map(({ host }): [string, string] =>
      isUp ? [subject.host, host] : [host, subject.host],
    );
  for (const way of ways(what === 'request')) net.block(...way);
  later(async () => {
    await passes(20);
    for (const way of ways(what !== 'request')) net.block(...way);
    for (const connection of net.connections) {
      if (connection.dialler.host === subject.host) connection.cut(0, 0);
    }
    await passes(ms);
    net.heal();
  });
}

function around(strike: (stage: Stage) => void | Promise<void>): Record<string, Strike> {
  return { before: { before: strike }, after: { after: strike } };
}

function losing(ms: number, also: (stage: Stage) => void = () => {}): Record<string, Strike> {
  const strike = (what: 'request' | 'reply'): Strike => ({
    before: (stage) => lose(stage, what, ms),
    during: also,
  });
  return { before: strike('request'), after: strike('reply') };
}

function slowDown({ world, subject, later }: Stage): void {
  const { net, ensemble } = world.drill;
  for (const { host } of ensemble.servers) net.clog(host, subject.host, 60_000);
  later(() => passes(SESSION_MS).then(() => net.heal()));
}

async function addForeignChildren({ admin: { zk }, path }: Stage): Promise<void> {
  const names = ['notes', 'backup-0000000000'];
  for (const parent of ['', '/leases', '/entries', '/taken']) {
    if ((await zk.exists(path + parent)) === null) continue;
    for (const name of names) await ensurePath(zk, `${path}${parent}/${name}`);
  }
}

/** A recipe that creates its znodes again at once may win the race. */
async function deleteAll({ admin, path }: Stage): Promise<void> {
  await deleteRecursive(admin.zk, path).catch((error: ZooKeeperError) => {
    if (error.code !== 'NOTEMPTY') throw error;
  });
}

const TABLE: readonly (Omit<ContractEvent, keyof Strike> & { at: Record<string, Strike> })[] = [
  {
    name: 'abort',
    errors: ['AbortError'],
    at: { before: { during: ({ abort }) => abort() }, after: { after: ({ abort }) => abort() } },
  },
  {
    name: 'abort while no server answers',
    errors: ['AbortError', 'unknown'],
    at: losing(SESSION_MS / 3, ({ abort }) => abort()),
  },
  {
    name: 'close',
    errors: ['CLOSING', 'HoldLostError'],
    at: around(({ subject, later }) => later(() => subject.zk.close())),
  },
  {
    name: 'close on a slow link',
    errors: ['CLOSING', 'HoldLostError'],
    at: around((stage) => {
      slowDown(stage);
      stage.later(() => stage.subject.zk.close());
    }),
  },
  { name: 'connection loss', errors: ['unknown'], at: losing(1) },
  { name: 'expiry', renews: false, errors: [...LOST, 'SESSIONEXPIRED'], at: losing(EXPIRY_MS) },
  { name: 'expiry with renew', errors: LOST, at: losing(EXPIRY_MS) },
  {
    name: 'throttling',
    errors: [],
    at: {
      before: {
        before: (_, request) => {
          request.code = ErrorCode.THROTTLEDOP;
          return true;
        },
      },
    },
  },
  { name: 'a slow link', errors: [], at: around(slowDown) },
  { name: 'foreign children', errors: [], at: around(addForeignChildren) },
  {
    name: 'a vanished parent',
    errors: ['HoldLostError'],
    deletes: true,
    at: around(deleteAll),
  },
];

export const EVENTS: readonly ContractEvent[] = TABLE.flatMap(({ at, name, ...rest }) =>
  Object.entries(at).map(([when, strike]) => ({ ...rest, ...strike, name: `${name} ${when}` })),
);
