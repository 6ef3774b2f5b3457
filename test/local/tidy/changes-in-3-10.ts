/**
 * What Apache ZooKeeper 3.10.0 does otherwise than 3.9.5, as far as clients, disks, members or
 * operators can see it, what we do, and the test that holds us to it. Where 3.10.0 is safer, and
 * nobody who comes from 3.9 misses anything, we follow it. `tidy.test.ts` checks that the tests
 * exist and that docs/compatibility.md has the lines.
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
    before: 'a client that sets its watches again is told what it missed, whoever may read it',
    since: 'it is told nothing of a znode that it may not read, as if it had never been away',
    ours: 'as 3.10',
    test: [ASKED, 'tells a client that comes back nothing of what it may not read, and so do we'],
  },
  {
    before:
      'limits and usage of a quota take any text; a wrong one refuses all writes below it, or ' +
      'ends the server',
    since: 'a text without numbers is refused with -8, and so is a quota of no path',
    ours: 'as 3.10',
    test: [ASKED, 'refuses a quota that nobody could read, or of no path, and so do we'],
  },
  {
    before: 'after as many writes as it can count a version becomes -1, which means "any version"',
    since: 'the version -1 is left out',
    ours: 'as 3.10',
    test: [ASKED, 'leaves out the version that means any, and so do we'],
  },
  {
    before: 'a write right behind a setACL is judged by either list, as threads happen to meet',
    since: 'by the new list',
    ours: 'as 3.10',
    test: [ASKED, 'judges a write by an ACL that is on its way, as we always did'],
  },
  {
    before: 'a multiRead has any number of reads',
    since: 'more than 1000 (`multiRead.maxOps`) or 64 MiB of answers are refused with -8',
    ours: 'as 3.9.5; `zabra.clientOutputBytesMax` bounds the answer',
    test: [ASKED, 'refuses more than 1000 reads in one request, which we answer as 3.9.5 does'],
  },
  {
    before: 'a client can delete any empty znode by deleteContainer',
    since: 'its connection is closed without an answer',
    ours: 'answers -6, then closes it',
    test: [ASKED, 'hangs up on a client that asks for deleteContainer, where we answer first'],
  },
  {
    before: 'a container that never had a child stays',
    since: 'it goes after 5 minutes',
    ours: 'as 3.9.5, unless `znode.container.maxNeverUsedIntervalMs` is set',
    test: [ASKED, 'takes away containers that never had a child, which we keep as 3.9.5 does'],
  },
  {
    before: 'clients can log in by DIGEST-MD5 while `fips-mode` is on, which it is by default',
    since: 'they cannot',
    ours: 'as 3.9.5; where `fips-mode=true` is set, it does not start with such users',
    test: [ASKED, 'lets nobody in by DIGEST-MD5 unless it is told to, where we do as 3.9.5 does'],
  },
  {
    before: 'who logs in by SASL for somebody else is himself',
    since: 'he is refused',
    ours: 'as 3.9.5',
    test: [
      'packages/server/src/ops/digest-md5.test.ts',
      'what Apache takes is taken, and proved in turn',
    ],
  },
  {
    before: 'a server line has one client part',
    since: 'a second one, for clients by TLS: `server.1=host:2888:3888;2181;2182`',
    ours:
      'as 3.10; a port that a reconfiguration changes is opened at the next start, and our ' +
      'leader gives out such parts only where there is one: older members cannot read them',
    test: [
      'test/integration/interop/secure-client-parts.test.ts',
      'reaches a member of ours by a reconfiguration of 3.10.0',
    ],
  },
  {
    before: 'members look at no names in certificates while `fips-mode` is on',
    since: 'who connects wants the host that it dials there (`ssl.quorum.hostnameVerification`)',
    ours: 'warns of a wrong name, and refuses it where that key is set to `true`',
    test: [
      'packages/server/src/io/tls/quorum-tls.test.ts',
      'takes a certificate that names nobody here, and says so once, at both ends',
    ],
  },
  {
    before: 'members have one key store and one trust store',
    since: 'others for one direction: `ssl.quorum.client.keyStore`, `ssl.quorum.server.trustStore`',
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
    before: 'the shell ends by `quit`',
    since: 'by `exit`, too',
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
