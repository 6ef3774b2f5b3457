/**
 * The differences between Apache ZooKeeper 3.9.5 and 3.10.0 that are visible to clients, members or
 * operators or on disk, each with Zabra's behavior and its test. Zabra follows 3.10.0 where that is
 * safer and users of 3.9 lose nothing. `tidy.test.ts` checks that the tests exist and that
 * docs/compatibility.md has the rows.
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
    test: [ASKED, 'tells a client that comes back nothing of what it may not read, and so do we'],
  },
  {
    before:
      'quota limits and usage accept any text; malformed text blocks all writes under the path, ' +
      'or crashes the server',
    since: 'text without numbers, or a quota without a path, is refused with -8',
    ours: 'as 3.10',
    test: [ASKED, 'refuses a quota that nobody could read, or of no path, and so do we'],
  },
  {
    before: 'a version that wraps around reaches -1, which means "any version"',
    since: 'version -1 is skipped',
    ours: 'as 3.10',
    test: [ASKED, 'leaves out the version that means any, and so do we'],
  },
  {
    before:
      'a write right after a setACL is checked against either ACL, depending on thread timing',
    since: 'it is checked against the new ACL',
    ours: 'as 3.10',
    test: [ASKED, 'judges a write by an ACL that is on its way, as we always did'],
  },
  {
    before: 'a multiRead may contain any number of reads',
    since: 'more than 1000 reads (`multiRead.maxOps`) or 64 MiB of results are refused with -8',
    ours: 'as 3.9.5; `zabra.clientOutputBytesMax` bounds the answer',
    test: [ASKED, 'refuses more than 1000 reads in one request, which we answer as 3.9.5 does'],
  },
  {
    before: 'a client can delete any empty znode with deleteContainer',
    since: 'its connection is closed without an answer',
    ours: 'returns -6, then closes the connection',
    test: [ASKED, 'hangs up on a client that asks for deleteContainer, where we answer first'],
  },
  {
    before: 'a container that never had a child is kept',
    since: 'it is deleted after 5 minutes',
    ours: 'as 3.9.5, unless `znode.container.maxNeverUsedIntervalMs` is set',
    test: [ASKED, 'takes away containers that never had a child, which we keep as 3.9.5 does'],
  },
  {
    before: 'clients can log in with DIGEST-MD5 while `fips-mode` is on, which is the default',
    since: 'they cannot',
    ours: 'as 3.9.5; with an explicit `fips-mode=true`, does not start if such users exist',
    test: [ASKED, 'lets nobody in by DIGEST-MD5 unless it is told to, where we do as 3.9.5 does'],
  },
  {
    before: 'a SASL client that requests another authorization ID is admitted under its own name',
    since: 'it is refused',
    ours: 'as 3.9.5',
    test: [
      'packages/server/src/ops/digest-md5.test.ts',
      'what Apache takes is taken, and proved in turn',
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
      'reaches a member of ours by a reconfiguration of 3.10.0',
    ],
  },
  {
    before: 'members do not verify host names in certificates while `fips-mode` is on',
    since: 'the connecting member verifies the host name (`ssl.quorum.hostnameVerification`)',
    ours: 'warns about a wrong name, and refuses it if that key is set to `true`',
    test: [
      'packages/server/src/io/tls/quorum-tls.test.ts',
      'takes a certificate that names nobody here, and says so once, at both ends',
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
      'refuses stores that are for one direction alone',
    ],
  },
  {
    before: '`autopurge.purgeInterval` is a number of hours',
    since: 'it may have a unit, as in `90m`',
    ours: 'as 3.10',
    test: [`${CONFIG}/parse-rules.test.ts`, 'hours are a number of them, or a time with its unit'],
  },
  {
    before: '`mntr` does not count requests by operation',
    since: 'it has `zk_op_count_total` and 23 more such counters',
    ours: 'as 3.10',
    test: [ASKED, 'counts requests by operation, and so do we'],
  },
  {
    before: '`quit` exits the shell',
    since: '`exit` does too',
    ours: 'as 3.10',
    test: ['packages/server/src/cli/shell/shell-golden.test.ts', 'exit is quit'],
  },
];

/** As docs/compatibility.md has them. */
export function changeRows(): string {
  const rows = CHANGES_IN_3_10.map(({ before, since, ours }) => {
    return `| ${before} | ${since} | ${ours} |`;
  });
  return ['| 3.9.5 | 3.10.0 | Zabra |', '| --- | --- | --- |', ...rows].join('\n');
}
