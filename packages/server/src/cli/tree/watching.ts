/**
 * `zabra tree watch` prints the changes in a subtree. `zabra tree watchers` prints the clients that
 * watch the subtree.
 */

import process from 'node:process';
import { askWord } from '../../remote/four-letter-word.ts';
import { findAddresses } from '../../remote/member-search.ts';
import { addressOf } from '../../remote/members.ts';
import { type SessionFlags, wordTlsOf } from '../../remote/session.ts';
import { parseCons } from '../../remote/word-lists.ts';
import { fail } from '../terminal/exit.ts';
import { columns } from '../terminal/table.ts';
import { parseLocation } from './location.ts';
import type { Print, Target } from './writing.ts';

const ASK_MS_MAX = 5000;

/** Runs until the process is interrupted. */
export async function watch({ tree, root }: Target, print: Print): Promise<void> {
  const events = await tree.client.addWatch(root, { recursive: true });
  for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => void events.close());
  const stopListening = tree.client.onState((state, reason) => {
    // Changes during a disconnection are not reported.
    if (state === 'CONNECTING' && reason !== '') process.stderr.write(`Not connected: ${reason}\n`);
  });
  process.stderr.write(`Watching "${root}" and its descendants; press Ctrl-C to stop\n`);
  for await (const { type, path, zxid } of events) {
    const when = zxid < 0n ? '' : `  0x${zxid.toString(16)}`;
    print(`${new Date().toISOString()}  ${type.replace('Node', '').padEnd(15)}  ${path}${when}\n`);
  }
  stopListening();
}

/** Each member has its own watches, so all are queried. */
export async function printWatchers(
  text: string,
  flags: SessionFlags,
  print: Print,
): Promise<void> {
  const { servers, path } = parseLocation(text);
  if (servers === '') throw new Error(`Cannot list the watchers of "${text}": it is a file`);
  const tls = wordTlsOf(flags);
  const rows: string[][] = [];
  for (const member of await findAddresses(servers, flags)) {
    const ask = (word: string): Promise<string> => {
      return askWord(member.host, member.port, word, ASK_MS_MAX, tls);
    };
    const [cons, wchp] = await Promise.all([ask('cons'), ask('wchp')]).catch((error: Error) => {
      // Continue with the other members, which can still report their watchers.
      fail(error.message);
      return ['', ''];
    });
    if (`${cons}${wchp}`.includes('is not executed')) {
      const wanted = 'add wchp,cons to 4lw.commands.whitelist in its zoo.cfg';
      throw new Error(`Cannot list the watchers on ${addressOf(member)}: ${wanted}`);
    }
    const clients = new Map(parseCons(cons).map(({ id, address }) => [id, address]));
    for (const { at, session } of watchesOf(wchp)) {
      if (at !== path && !at.startsWith(path === '/' ? '/' : `${path}/`)) continue;
      rows.push([at, clients.get(session) ?? '-', session, addressOf(member)]);
    }
  }
  print(columns([['path', 'client', 'session', 'member'], ...rows.toSorted()]));
}

/** Parses `wchp`: each path is on its own line, followed by its sessions, indented by a tab. */
function* watchesOf(wchp: string): Generator<{ readonly at: string; readonly session: string }> {
  let at = '';
  for (const line of wchp.split('\n')) {
    if (line.startsWith('/')) at = line;
    else if (line.startsWith('\t')) yield { at, session: line.trim() };
  }
}
