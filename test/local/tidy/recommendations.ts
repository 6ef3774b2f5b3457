/**
 * The behaviors of Apache's server that client-protocol.md advises against copying, because they
 * are unsafe or pointless, each with Zabra's behavior and its test. `tidy.test.ts` checks that the
 * tests exist and that docs/internals/compatibility.md has the rows.
 */

export interface Recommendation {
  /** Section of client-protocol.md. */
  readonly section: string;
  /** What Apache's server does. */
  readonly theirs: string;
  readonly ours: string;
  /** File and name of a test. */
  readonly test: readonly [path: string, name: string];
}

const OPS = 'packages/server/src/ops';
const PEER = 'packages/server/src/peer';

export const RECOMMENDATIONS: readonly Recommendation[] = [
  {
    section: '1',
    theirs: 'writes characters beyond U+FFFF as two surrogates of three bytes each',
    ours: 'writes UTF-8',
    test: [`${OPS}/reads.test.ts`, 'getACL writes any character of an id as UTF-8'],
  },
  {
    section: '2.1',
    theirs: "derives session IDs from the machine's uptime",
    ours: 'derives them from the wall clock, so that they do not repeat after a reboot',
    test: [
      `${PEER}/clients/handshake.test.ts`,
      'gets an id based on the wall clock, which a reboot does not reset',
    ],
  },
  {
    section: '6',
    theirs: 'lets replies to auth overtake others',
    ours: 'keeps all replies of a connection in order',
    test: [
      `${PEER}/clients/requests.test.ts`,
      'answers reads, pings, auth, syncs and refusals in order after slow writes',
    ],
  },
  {
    section: '7.2',
    theirs: 'echoes the null path of a sync',
    ours: 'refuses it with -5',
    test: [`${PEER}/clients/reply-forms.test.ts`, 'trap 54: sync accepts any path except null'],
  },
  {
    section: '7.6',
    theirs: 'repeats the sequence number 2147483647, and gives pipelined creates negative ones',
    ours: 'refuses sequential creates with -8 once the counter reaches that value',
    test: [
      `${OPS}/sequence.test.ts`,
      'trap 25: an exhausted sequence counter repeats no number, and pzxid stops advancing',
    ],
  },
  {
    section: '8.1',
    theirs: 'crashes on a createTTL without TTL flags and with a negative ttl',
    ours: 'refuses every createTTL without TTL flags with -8',
    test: [
      `${OPS}/create.test.ts`,
      'trap 28: createTTL without TTL flags and with a negative ttl is not logged',
    ],
  },
  {
    section: '8.6',
    theirs: 'lets clients delete any empty znode with deleteContainer',
    ours: 'refuses the request with -6; its own cleanup deletes only containers and TTL znodes',
    test: [`${OPS}/delete.test.ts`, 'deleteContainer deletes only empty containers and TTL znodes'],
  },
  {
    section: '14',
    theirs: 'before 3.10, crashes at the next write under a quota whose usage text is malformed',
    ours: 'refuses malformed quota text with -8',
    test: [
      `${OPS}/quota.test.ts`,
      'quota limits and usage that are unparsable or have no target path are refused',
    ],
  },
  {
    section: '16',
    theirs: 'sends a bare ReplyHeader when it cannot create a session in read-only mode',
    ours: 'closes the connection',
    test: [
      `${PEER}/clients/read-only-service.test.ts`,
      'without local sessions, accepts an unknown session on trust but creates none',
    ],
  },
  {
    section: '18',
    theirs: "keeps the server's watch when one watcher of a client is removed",
    ours: 'removes the watch on the server with the last watcher of its path and type',
    test: [
      'packages/client/src/session/session-watches.test.ts',
      'RemoveWatchesRequest is sent only for the last watcher of its path and type',
    ],
  },
  {
    section: '21, trap 29 and 30',
    theirs: 'accepts deleteContainer and createSession from clients',
    ours: 'treats both as unknown operations',
    test: [
      `${PEER}/clients/requests.test.ts`,
      'trap 30: createSession after the handshake gets no second ConnectResponse',
    ],
  },
  {
    section: '21, trap 33',
    theirs: 'keeps two pending records for the root, so a create may miss a preceding setACL',
    ours: 'keeps one',
    test: [
      `${OPS}/replicated-state.test.ts`,
      'trap 33: a write is validated against the in-flight writes of all sessions',
    ],
  },
];

/** The table rows for docs/internals/compatibility.md. */
export function recommendationRows(): string {
  const rows = RECOMMENDATIONS.map(({ section, theirs, ours }) => {
    return `| ${section} | ${theirs} | ${ours} |`;
  });
  return ['| section | Apache | Zabra |', '| --- | --- | --- |', ...rows].join('\n');
}
