/**
 * The traps of the client protocol (client-protocol.md 21): rules that are easy to get wrong and
 * that some client depends on. `tidy.test.ts` checks that each has a row in
 * docs/internals/protocol.md and a test whose name starts with `trap` and its number.
 */

import type { Source } from './sources.ts';

/** Numbered from 1. Each entry states the correct behavior, not the common mistake. */
export const CLIENT_TRAPS: readonly string[] = [
  // Handshake and session.
  'the response has the readOnly byte only if the request had it',
  'a refused session has timeout 0, id 0 and a password of 16 bytes',
  'an expired session and a wrong password get the same response',
  'the old connection is closed before the password is checked',
  'a client that has seen a later zxid is disconnected without a response',
  'an expired or moved session is disconnected without a message',
  'requests of a closing session are dropped, and the connection is then closed',
  'the response has the clamped timeout, which is the one that is enforced',
  'session ids and zxids are exact 64-bit numbers, printed unsigned',
  "passwords come from Java's random generator, with the low byte of each word first",
  'an IPv4 client of a dual-stack socket has an IPv4 address',
  'data after the ConnectRequest is buffered until the session is established',
  // Frames and replies.
  'every xid is echoed, except that of a ping, which is -2',
  'a failed multi has error 0 in its header',
  'an error reply has no body',
  'addWatch succeeds with four zero bytes, other watch operations with none',
  'vectors and strings in a reply are never null, but data can be',
  'trailing bytes after a request are ignored',
  'an unknown operation closes the connection; an unsupported TTL does not',
  'a rejected write consumes a zxid',
  'the reply to a read has the last applied zxid',
  'no ordinary reply has zxid 0 or -1',
  // Tree.
  'the reported cversion counts creates and deletes; sequence suffixes count only creates',
  'any create advances the sequence; deletes and failed multis do not',
  'when the sequence is exhausted, no number is reused and pzxid stops changing',
  'versions wrap at 32 bits, and -1 means any',
  'flags 4 create a container only inside a multi',
  'createTTL without TTL flags is refused before it is logged',
  'no client may send deleteContainer',
  'no client may send createSession',
  'NOAUTH hides whether the znode exists, but NONODE for the parent takes precedence',
  'the ACL is validated before any lookup, and a trailing slash after the parent is checked',
  'a write is validated against all writes in flight',
  'permission to delete depends only on the parent',
  'setACL changes only the aversion and fires no watch',
  'perms of any value are stored',
  'a null ACL id is legal for auth and undecodable for world',
  'auth may expand to duplicate entries, and omits ip and super',
  'a wrong digest password authenticates',
  'a change in quota usage changes no Stat field except dataLength',
  'containers and TTL znodes show no owner',
  'a setData that shrinks the data may still exceed a hard quota',
  // Watches.
  'a connection gets one frame per event; a delete consumes both data and child watches',
  'watches are removed when the connection closes',
  'a read sets its watch atomically',
  'an event comes before any reply that shows its change',
  'an event is dropped without READ permission, but still consumes its watch',
  'recursive watches match ancestors by name',
  'persistent watches get no events for changes made while the client was disconnected',
  'setWatches compares mzxid for data and pzxid for children',
  'an exists watch on a missing znode is a data watch',
  'removing a persistent watch removes both its data watch and its child watch',
  'multiRead sets no watch',
  'sync accepts any non-null path',
];

export interface NamedTest {
  readonly path: string;
  readonly name: string;
}

const NAMED = /\b(?:test|it)\(\s*(['"`])(.+?)\1,/g;
const TRAP = /^trap (\d+): /;

/** Tests whose names are written out in a source. */
export function namedTests({ path, text }: Source): NamedTest[] {
  return [...text.matchAll(NAMED)].map(({ 2: name = '' }) => ({ path, name }));
}

/** The number of the trap that a test is named after, 0 for none. */
export function trapOf({ name }: NamedTest): number {
  return Number(TRAP.exec(name)?.[1] ?? 0);
}

/** The table rows for docs/internals/protocol.md: number, rule, and where it is tested. */
export function trapRows(tests: readonly NamedTest[]): string {
  const rows = CLIENT_TRAPS.map((rule, index) => {
    const paths = new Set(
      tests.filter((test) => trapOf(test) === index + 1).map(({ path }) => path),
    );
    const links = [...paths].map(
      (path) => `[${path.slice(path.lastIndexOf('/') + 1)}](../../${path})`,
    );
    return `| ${index + 1} | ${rule} | ${links.join(', ')} |`;
  });
  return ['| trap | rule | test |', '| --- | --- | --- |', ...rows].join('\n');
}
