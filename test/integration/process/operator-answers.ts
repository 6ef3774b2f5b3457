/**
 * Collects a server's responses to every four-letter word and AdminServer command in each role.
 * Measured values are replaced by their type, so that equivalent servers give equal results.
 */

import { connect, WatchStream } from '@zabra/client';
import { TestEnsemble } from './ensemble.ts';
import { askWord } from './four-letter-word.ts';
import type { ServerKind } from './server-process.ts';

const WORDS =
  'conf cons dirs dump envi gtmk hash isro lead mntr obsr ruok srvr stat wchc wchp wchs crst ' +
  'srst nope';
const COMMANDS =
  'configuration conf connections cons dirs dump environment get_trace_mask hash ' +
  'initial_configuration is_read_only last_snapshot leader monitor observers ruok server_stats ' +
  'stats set_trace_mask set_trace_mask?traceMask=a set_trace_mask?traceMask=306 voting_view ' +
  'watch_summary watches watches_by_path zabstate nonsense stat_reset connection_stat_reset ' +
  'observer_connection_stat_reset';

interface Layout {
  readonly count: number;
  readonly observers: readonly number[];
}

/** A standalone server, and an ensemble with a leader, a follower and an observer. */
const LAYOUTS: readonly Layout[] = [
  { count: 1, observers: [] },
  { count: 3, observers: [3] },
];

/** One line per part of each response, with the roles that return it; `all` means all four. */
export async function operatorAnswers(kind: ServerKind): Promise<string[]> {
  const rolesByLine = new Map<string, string[]>();
  for (const layout of await Promise.all(LAYOUTS.map((each) => answersIn(kind, each)))) {
    for (const [role, lines] of layout) {
      for (const line of lines) rolesByLine.set(line, [...(rolesByLine.get(line) ?? []), role]);
    }
  }
  const lines = [...rolesByLine].map(([line, roles]) => {
    return `${line} (${roles.length === 4 ? 'all' : roles.toSorted().join(' ')})`;
  });
  return lines.toSorted();
}

async function answersIn(
  kind: ServerKind,
  { count, observers }: Layout,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const kinds = Array.from({ length: count }, () => kind);
  const found = new Map<string, string[]>();
  await TestEnsemble.run({ kinds, observers, withAdmin: true }, async (ensemble) => {
    await ensemble.start();
    const clients = await Promise.all(ensemble.servers.map(useServer));
    for (const [index, server] of ensemble.servers.entries()) {
      const role = (await server.mode()) ?? 'none';
      const lines: string[] = [];
      for (const word of WORDS.split(' ')) {
        const text = await askWord(server.clientPort, word);
        lines.push(...wordLines(text).map((line) => `${word}: ${line}`));
      }
      for (const command of COMMANDS.split(' ')) {
        const url = `http://127.0.0.1:${ensemble.adminPorts[index]}/commands/${command}`;
        const response = await fetch(url);
        const members = shapeOf(await response.json());
        lines.push(`/${command}: ${response.status}`);
        lines.push(...members.map((member) => `/${command}: ${member}`));
      }
      found.set(role, lines);
    }
    await Promise.all(clients.map((client) => client.close()));
  });
  return found;
}

/** A session with an ephemeral and a watch. */
async function useServer({ clientPort }: { clientPort: number }) {
  const client = await connect(`127.0.0.1:${clientPort}`, { sessionTimeoutMs: 20_000 });
  await client.create('/e-', 'x', { ephemeral: true, sequential: true });
  await client.exists('/', { watch: new WatchStream() });
  return client;
}

/** Patterns for values that differ between any two servers, each with its placeholder. */
const MEASURED: readonly (readonly [RegExp, string])[] = [
  [/\d{4}-\d\d-\d\d[T ][\d:.]+( ?UTC|Z)?/g, 'DATE'],
  [/\w{3} \w{3} \d\d \d\d:\d\d:\d\d \w+ \d{4}/g, 'DATE'],
  [/version: .*|(zk_version\t|zookeeper\.version=).*/gi, '$1VERSION'],
  [/0x[0-9a-f]+/g, 'HEX'],
  [/-?\d+\.\d+(E\d+)?/g, 'FLOAT'],
  [/-?\b\d+\b/g, 'INT'],
  [/(dataDir|dataLogDir)=.*/g, '$1=PATH'],
  [/^(.*?(?:java|os|user|host|jvm|node)\.[\w.]+=).*$/g, '$1TEXT'],
];

/** Normalizes a response: lists contain repeated lines, in no fixed order. */
function wordLines(text: string): string[] {
  const lines = text.split('\n').map((line) => {
    return MEASURED.reduce((done, [pattern, by]) => done.replaceAll(pattern, by), line);
  });
  return [...new Set(lines)].filter((line) => line !== '').toSorted();
}

const FIXED = new Set(['command', 'error', 'learner_type', 'zabstate', 'mode', 'voting']);

/** The top-level keys with their nested types. Keys that are paths or numbers collapse to `*`. */
function shapeOf(value: unknown): string[] {
  const members = Object.entries(Object(value)).map(([name, member]) => {
    return `${keyOf(name)}: ${typeOf(member, name)}`;
  });
  return [...new Set(members)].toSorted();
}

const keyOf = (name: string): string => (/^\/|^-?\d+$/.test(name) ? '*' : name);

function typeOf(value: unknown, key: string): string {
  if (Array.isArray(value)) {
    const [first] = value;
    return typeof first === 'object' ? `[${typeOf(first, '')}]` : 'list';
  }
  if (typeof value !== 'object' || value === null) {
    return value === null || FIXED.has(key) ? JSON.stringify(value) : typeof value;
  }
  return `{${shapeOf(value).join(', ')}}`;
}
