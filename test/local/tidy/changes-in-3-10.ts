/**
 * The differences between Apache ZooKeeper 3.9.5 and 3.10.0 that are visible to clients, members or
 * operators or on disk, each with Zabra's behavior and its test. Zabra follows 3.10.0 where that is
 * safer and users of 3.9 lose nothing. `tidy.test.ts` checks that the tests exist and that
 * docs/internals/compatibility.md has the rows.
 */

export interface Change {
  readonly before: string;
  readonly since: string;
  readonly ours: string;
  /** File and name of a test. */
  readonly test: readonly [path: string, name: string];
}

const ASKED = 'test/integration/interop/changes-in-3-10.test.ts';
const CONFIG = 'packages/server/src/config';

export const CHANGES_IN_3_10: readonly Change[] = [
  {
    before: 'a client that restores its watches gets all missed events, regardless of ACLs',
    since: 'it gets no events for znodes that it may not read, as if it had stayed connected',
    ours: 'as 3.10',
    test: [ASKED, 'sends a reconnecting client no events for unreadable znodes, as does Zabra'],
  },
  {
    before:
      'quota limits and usage accept any text; malformed text blocks all writes under the path, ' +
      'or crashes the server',
    since: 'text without numbers, or a quota without a path, is refused with -8',
    ours: 'as 3.10',
    test: [ASKED, 'rejects a quota that is malformed or has no path, as does Zabra'],
  },
  {
    before: 'a version that wraps around reaches -1, which means "any version"',
    since: 'version -1 is skipped',
    ours: 'as 3.10',
    test: [ASKED, 'skips the wildcard version -1 when a version wraps around, as does Zabra'],
  },
  {
    before:
      'a write right after a setACL is checked against either ACL, depending on thread timing',
    since: 'it is checked against the new ACL',
    ours: 'as 3.10',
    test: [ASKED, 'checks a write against a pending ACL change, as Zabra always has'],
  },
  {
    before: 'a multiRead may contain any number of reads',
    since: 'more than 1000 reads (`multiRead.maxOps`) or 64 MiB of results are refused with -8',
    ours: 'as 3.9.5; `zabra.clientOutputBytesMax` bounds the answer',
    test: [ASKED, 'rejects a multiRead of more than 1000 reads, which Zabra and 3.9.5 accept'],
  },
  {
    before: 'a client can delete any empty znode with deleteContainer',
    since: 'its connection is closed without an answer',
    ours: 'returns -6, then closes the connection',
    test: [ASKED, 'disconnects on deleteContainer without a reply, while Zabra replies first'],
  },
  {
    before: 'a container that never had a child is kept',
    since: 'it is deleted after 5 minutes',
    ours: 'as 3.9.5, unless `znode.container.maxNeverUsedIntervalMs` is set',
    test: [ASKED, 'deletes containers that never had a child, which Zabra and 3.9.5 keep'],
  },
  {
    before: 'clients can log in with DIGEST-MD5 while `fips-mode` is on, which is the default',
    since: 'they cannot',
    ours: 'as 3.9.5; with an explicit `fips-mode=true`, does not start if such users exist',
    test: [ASKED, 'refuses DIGEST-MD5 logins by default, which Zabra and 3.9.5 accept'],
  },
  {
    before: 'a SASL client that requests another authorization ID is admitted under its own name',
    since: 'it is refused',
    ours: 'as 3.9.5',
    test: [
      'packages/server/src/ops/digest-md5.test.ts',
      'tokens that Apache accepts are accepted, and are answered with rspauth',
    ],
  },
  {
    before: 'a server line has one client address',
    since: 'it may have a second, for TLS clients: `server.1=host:2888:3888;2181;2182`',
    ours:
      'as 3.10; a port that a reconfiguration changes opens at the next start; a Zabra leader ' +
      'sends second addresses only if one is configured, because older members cannot parse ' +
      'them',
    test: [
      'test/integration/interop/secure-client-parts.test.ts',
      'is assigned to a Zabra member by a reconfiguration on a 3.10.0 leader',
    ],
  },
  {
    before: 'members do not verify host names in certificates while `fips-mode` is on',
    since: 'the connecting member verifies the host name (`ssl.quorum.hostnameVerification`)',
    ours: 'warns about a wrong name, and refuses it if that key is set to `true`',
    test: [
      'packages/server/src/io/tls/quorum-tls.test.ts',
      'accepts a certificate with no matching host name, and warns once on each side',
    ],
  },
  {
    before: 'members have one key store and one trust store',
    since:
      'each direction may have its own: `ssl.quorum.client.keyStore`, ' +
      '`ssl.quorum.server.trustStore`',
    ours: 'as 3.9.5; does not start with the new keys',
    test: [
      `${CONFIG}/zoo-cfg-quorum-security.test.ts`,
      'refuses client-only and server-only key stores and trust stores',
    ],
  },
  {
    before: '`autopurge.purgeInterval` is a number of hours',
    since: 'it may have a unit, as in `90m`',
    ours: 'as 3.10',
    test: [
      `${CONFIG}/parse-rules.test.ts`,
      'hours accepts a plain number of hours or a duration with a unit',
    ],
  },
  {
    before: '`mntr` does not count requests by operation',
    since: 'it has `zk_op_count_total` and 23 more such counters',
    ours: 'as 3.10',
    test: [ASKED, 'counts requests by operation, as does Zabra'],
  },
  {
    before: '`quit` exits the shell',
    since: '`exit` does too',
    ours: 'as 3.10',
    test: ['packages/server/src/cli/shell/shell-golden.test.ts', 'exit is an alias for quit'],
  },
];

/** The table rows for docs/internals/compatibility.md. */
export function changeRows(): string {
  const rows = CHANGES_IN_3_10.map(({ before, since, ours }) => {
    return `| ${before} | ${since} | ${ours} |`;
  });
  return ['| 3.9.5 | 3.10.0 | Zabra |', '| --- | --- | --- |', ...rows].join('\n');
}
