/** Maps each API route of the web console to its implementation. */

import type { Access } from './access/access.ts';
import type { Visitors } from './access/visitors.ts';
import type { Fields } from './api/fields.ts';
import type { Job } from './api/job.ts';
import { Refusal } from './api/refusal.ts';
import type { Api, ChangeFilter, ConsoleInfo, Draft, RouteName } from './api/shapes.ts';
import { busiest } from './clients/busiest.ts';
import { ClientDirectory } from './clients/client-directory.ts';
import { Locks } from './clients/locks.ts';
import { endSessionOf } from './clients/session-ending.ts';
import { describeSession, listSessions } from './clients/sessions.ts';
import type { Monitor } from './ensemble/monitor.ts';
import type { History } from './history/history.ts';
import { ChildLists } from './znodes/child-lists.ts';
import { deleteSubtree, planDeletion } from './znodes/deletion.ts';
import { createZnode, type Seen, writeAcl, writeValue } from './znodes/editing.ts';
import { exportSubtree } from './znodes/exporting.ts';
import { importSubtree } from './znodes/importing.ts';
import type { NewAcl } from './znodes/new-acl.ts';
import { headOf, readValue } from './znodes/reading.ts';
import { search } from './znodes/search.ts';
import { measureUsage } from './znodes/usage.ts';

export interface Services {
  readonly info: Omit<ConsoleInfo, 'user'>;
  readonly visitors: Visitors;
  readonly monitor: Monitor;
  readonly history: History | null;
}

export interface Call {
  readonly fields: Fields;
  readonly job: Job;
  /** Identifies the user; empty if not signed in. */
  readonly key: string;
}

type Reply<Name extends RouteName> = Api[Name][1] extends null ? void : Api[Name][1];
type Routes<Names extends RouteName, Argument> = {
  readonly [Name in Names]: (call: Argument) => Promise<Reply<Name>>;
};
/** Routes that work without a ZooKeeper server. */
type OpenName = 'info' | 'ensemble' | 'sign-in' | 'sign-out';
type VisitorRoutes = Routes<Exclude<RouteName, OpenName>, Call & { readonly access: Access }>;

const EDITS: readonly string[] = [
  'create',
  'write',
  'set-acl',
  'plan-deletion',
  'delete',
  'import',
  'restore',
  'undo',
  'end-session',
] satisfies RouteName[];
/** Routes that read a whole subtree or the whole history. */
const LONG: readonly string[] = [
  'search',
  'usage',
  'plan-deletion',
  'delete',
  'export',
  'import',
  'history',
  'restore',
  'undo',
] satisfies RouteName[];
const LONG_COUNT_MAX = 3;

export class Router {
  readonly #services: Services;
  readonly #open: Routes<OpenName, Call>;
  readonly #guarded: VisitorRoutes;
  #longCount = 0;

  constructor(services: Services) {
    this.#services = services;
    this.#open = openRoutes(services);
    const lists = new ChildLists();
    this.#guarded = {
      ...treeRoutes(lists),
      ...clientRoutes(new ClientDirectory(services.monitor), lists, services.visitors),
      ...historyRoutes(services.history),
    };
  }

  get names(): readonly string[] {
    return Object.keys({ ...this.#open, ...this.#guarded });
  }

  async answer(name: string, call: Call): Promise<unknown> {
    if (!this.names.includes(name)) throw new Refusal('missing', 'Unknown API endpoint');
    if (name in this.#open) return await this.#open[name as OpenName](call);
    const { info, visitors } = this.#services;
    if (EDITS.includes(name) && !info.allowsEdits) {
      throw new Refusal('forbidden', 'This console is read-only. Start it with --allow-edits');
    }
    const weight = Number(LONG.includes(name));
    if (weight > 0 && this.#longCount >= LONG_COUNT_MAX) {
      const reason = `${LONG_COUNT_MAX} long operations are in progress`;
      throw new Refusal('busy', `Cannot start this operation: ${reason}. Try again later`);
    }
    this.#longCount += weight;
    try {
      const access = await visitors.access(call.key);
      return await this.#guarded[name as keyof VisitorRoutes]({ ...call, access });
    } finally {
      this.#longCount -= weight;
    }
  }
}

function openRoutes({ info, visitors, monitor }: Services): Routes<OpenName, Call> {
  return {
    info: async ({ key }) => ({ ...info, user: visitors.userOf(key) }),
    ensemble: () => monitor.state(),
    'sign-in': async ({ fields, key }) => {
      const scheme = fields.choice('scheme', ['digest', 'sasl']);
      const login = { scheme, user: fields.text('user'), password: fields.text('password') };
      const newKey = await visitors.signIn(login);
      visitors.signOut(key);
      return { key: newKey };
    },
    'sign-out': async ({ key }) => visitors.signOut(key),
  };
}

function treeRoutes(lists: ChildLists) {
  return {
    head: async ({ access, fields }) =>
      headOf(access, fields.path, await access.require(fields.path)),
    value: ({ access, fields }) => readValue(access, fields.path),
    children: ({ access, fields }) => {
      const at = fields.has('around') ? fields.text('around') : fields.integer('offset');
      return lists.page(access, fields.path, fields.text('filter'), at);
    },
    search: ({ access, fields, job }) => {
      const query = { text: fields.text('text'), inValues: fields.flag('inValues') };
      return search(access, { path: fields.path, ...query }, job);
    },
    usage: ({ access, fields, job }) => measureUsage(access, fields.path, job),
    create: ({ access, fields }) =>
      createZnode(access, fields.path, draftOf(fields), aclOf(fields)),
    write: ({ access, fields }) => writeValue(access, seenOf(fields), draftOf(fields)),
    'set-acl': ({ access, fields }) => writeAcl(access, seenOf(fields), aclOf(fields)),
    'plan-deletion': ({ access, fields, job }) => planDeletion(access, fields.path, job),
    delete: ({ access, fields, job }) =>
      deleteSubtree(access, fields.path, fields.text('fingerprint'), job),
    export: async ({ access, fields, job }) => ({
      yaml: await exportSubtree(access, fields.path, job),
    }),
    import: ({ access, fields, job }) => {
      const file = Buffer.from(fields.text('base64'), 'base64');
      const confirmed = fields.text('confirmed');
      return importSubtree(access, { path: fields.path, file, confirmed }, job);
    },
  } satisfies Partial<VisitorRoutes>;
}

function clientRoutes(directory: ClientDirectory, lists: ChildLists, visitors: Visitors) {
  const locks = new Locks(directory, lists);
  return {
    activity: ({ access, fields }) =>
      busiest(
        access,
        directory,
        fields.choice('order', ['requests', 'bytes']),
        visitors.sessionIds,
      ),
    sessions: ({ access, fields }) => listSessions(access, directory, fields.text('filter')),
    session: ({ access, fields }) => describeSession(access, directory, fields.text('alias')),
    'end-session': ({ access, fields }) => endSessionOf(access, directory, fields.text('alias')),
    locks: ({ access }) => locks.all(access),
    lock: ({ access, fields }) => locks.one(access, fields.path),
  } satisfies Partial<VisitorRoutes>;
}

function historyRoutes(history: History | null) {
  const required = (): History => {
    if (history !== null) return history;
    throw new Refusal('missing', 'History is not enabled. Start the console with --history');
  };
  return {
    history: ({ access, fields, job }) => {
      const request = { cursor: fields.text('until'), isOne: fields.flag('isOne') };
      return required().changes(access, fields.path, { ...request, filter: filterOf(fields) }, job);
    },
    undo: ({ access, fields, job }) =>
      required().undo(access, fields.path, fields.text('cursor'), job),
    restore: ({ access, fields, job }) => {
      const what = { beforeZxid: fields.text('beforeZxid'), deleter: fields.text('deleter') };
      const pause = fields.has('pauseMs') && { pauseMs: fields.integer('pauseMs') };
      const request = { path: fields.path, confirmed: fields.text('confirmed'), ...what, ...pause };
      return required().restore(access, request, job);
    },
  } satisfies Partial<VisitorRoutes>;
}

function filterOf(fields: Fields): ChangeFilter {
  const kinds = ['created', 'changed', 'acl', 'deleted'] as const;
  return {
    ...(fields.has('kind') && { kind: fields.choice('kind', kinds) }),
    ...(fields.has('fromMs') && { fromMs: fields.integer('fromMs') }),
    ...(fields.has('toMs') && { toMs: fields.integer('toMs') }),
  };
}

function draftOf(fields: Fields): Draft {
  return {
    form: fields.choice('form', ['null', 'text', 'json', 'binary']),
    text: fields.text('text'),
    compression: fields.choice('compression', ['none', 'gzip', 'zlib']),
    isCrlf: fields.flag('isCrlf'),
  };
}

function aclOf(fields: Fields): NewAcl {
  const isLockOutAccepted = fields.has('isLockOutAccepted') && fields.flag('isLockOutAccepted');
  return { words: fields.texts('acl'), isLockOutAccepted };
}

function seenOf(fields: Fields): Seen {
  return { path: fields.path, czxid: fields.text('czxid'), version: fields.integer('version') };
}
