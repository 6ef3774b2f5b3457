/** Who watches a tree, and what is to be seen there: `watch` and `watchers`. */

import process from 'node:process';
import { askWord } from '../../remote/four-letter-word.ts';
import { addressOf, findMembers } from '../../remote/members.ts';
import { type SessionFlags, wordTlsOf } from '../../remote/session.ts';
import { columns } from '../terminal/table.ts';
import { parsePlace } from './place.ts';
import type { Say, Target } from './writing.ts';

const ASK_MS_MAX = 5000;

/** Until the process is told to end. */
export async function watch({ tree, root }: Target, say: Say): Promise<void> {
  const events = await tree.client.addWatch(root, { recursive: true });
  for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => void events.close());
  const stopListening = tree.client.onState((state, reason) => {
    // Of what changes meanwhile nobody tells.
    if (state === 'CONNECTING' && reason !== '') process.stderr.write(`Not connected: ${reason}\n`);
  });
  process.stderr.write(`Watching "${root}" and what is below it; Ctrl-C ends\n`);
  for await (const { type, path, zxid } of events) {
    const when = zxid < 0n ? '' : `  0x${zxid.toString(16)}`;
    say(`${new Date().toISOString()}  ${type.replace('Node', '').padEnd(15)}  ${path}${when}\n`);
  }
  stopListening();
}

/** Watches are a member's own, so each is asked. */
export async function tellWatchers(text: string, flags: SessionFlags, say: Say): Promise<void> {
  const { servers, path } = parsePlace(text);
  if (servers === '') throw new Error(`Cannot ask "${text}" who watches: it is a file`);
  const tls = wordTlsOf(flags);
  const rows: string[][] = [];
  for (const member of await findMembers(servers, flags)) {
    const ask = (word: string): Promise<string> => {
      return askWord(member.host, member.port, word, ASK_MS_MAX, tls);
    };
    const [cons, wchp] = await Promise.all([ask('cons'), ask('wchp')]).catch((error: Error) => {
      // The others know who is on them.
      process.stderr.write(`${error.message}\n`);
      process.exitCode = 1;
      return ['', ''];
    });
    if (`${cons}${wchp}`.includes('is not executed')) {
      const wanted = 'wanted 4lw.commands.whitelist=wchp,cons in its zoo.cfg';
      throw new Error(`Cannot ask ${addressOf(member)} who watches: ${wanted}`);
    }
    const clients = addressesOf(cons);
    for (const { at, session } of watchesOf(wchp)) {
      if (at !== path && !at.startsWith(path === '/' ? '/' : `${path}/`)) continue;
      rows.push([at, clients.get(session) ?? '-', session, addressOf(member)]);
    }
  }
  say(columns([['path', 'client', 'session', 'member'], ...rows.toSorted()]));
}

/** ` /127.0.0.1:43258[1](queued=0,...,sid=0x1000019250f000d,...)` */
function addressesOf(cons: string): ReadonlyMap<string, string> {
  const found = cons.matchAll(/^ \/(\S+?)\[\d+\]\(.*?\bsid=(0x[0-9a-f]+)/gm);
  return new Map([...found].map(([, address = '', session = '']) => [session, address]));
}

/** A path in a line of its own, below it the sessions behind a tab. */
function* watchesOf(wchp: string): Generator<{ readonly at: string; readonly session: string }> {
  let at = '';
  for (const line of wchp.split('\n')) {
    if (line.startsWith('/')) at = line;
    else if (line.startsWith('\t')) yield { at, session: line.trim() };
  }
}
