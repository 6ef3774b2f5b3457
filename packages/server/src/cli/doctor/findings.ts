/**
 * What the doctor may find: one table, from which its output, docs/migration.md and its tests
 * derive. The codes are for scripts: a code never changes its meaning.
 *
 * A blocker: the server would not start, would lose data, has damaged data, or would lack
 * protection that is asked for. A warning: it starts, and something will be missed. A note: nothing
 * needs doing.
 */

type Severity = 'blocker' | 'warning' | 'note';

interface FindingKind {
  readonly severity: Severity;
  readonly meaning: string;
  readonly advice: string;
}

const blocker = kind('blocker');
const warning = kind('warning');
const note = kind('note');

export const FINDING_KINDS = {
  'CONFIG-UNREADABLE': blocker(
    'the configuration file cannot be read',
    'name a zoo.cfg of plain text that this user may read',
  ),
  'CONFIG-REFUSED': blocker(
    'the server would not start with this configuration',
    'correct the setting; the server would end with the same sentence',
  ),
  'KEY-REFUSED': blocker(
    'a key asks for protection that is not there yet',
    'do without the protection, or stay with Apache until it is there',
  ),
  'KEY-BAD': blocker('a value cannot be read', "correct it; Apache's server refuses it, too"),
  'KEY-IGNORED': warning(
    'a key has no effect here and may be missed',
    'read why, and do without it',
  ),
  'KEY-UNKNOWN': warning(
    "nobody reads a key: not this server, and Apache's only if something was added to it",
    'correct its spelling, or remove it',
  ),
  'KEY-TWICE': warning(
    'a key stands in the file more than once',
    'leave one of the lines: the last one counts, the others do nothing',
  ),
  'VALUE-LITERAL': warning(
    'a value is taken as it stands, where its author thought of a shell or of another directory',
    'write the whole path without quotes, and comments on lines of their own',
  ),
  'KEYS-WITHOUT-EFFECT': note('keys that need no counterpart here', 'nothing; they may stay'),
  'CONFIG-WARNING': warning('the server would warn of this at each start', 'see the sentence'),
  'FLAGS-UNREADABLE': warning(
    'a file of the environment has a line that only a shell understands',
    'give its flags to the doctor on the command line',
  ),
  'FLAGS-FROM-FILE': note(
    'flags were found in a file of the environment',
    'start the server by bin/zkServer.sh with the same path of zoo.cfg: it reads the same file',
  ),
  'FLAGS-OF-PROCESS': warning(
    'the server that runs has flags that are in no file which was found',
    'put them into java.env beside zoo.cfg, or give them to the new server',
  ),
  'PROPERTY-UNKNOWN': note(
    'a system property that nobody reads here',
    'nothing, unless you relied on it',
  ),
  'AUTH-PROVIDER': blocker(
    'an authentication provider is a class of your own',
    'clients that rely on its scheme cannot get in; stay with Apache, or change their ACLs first',
  ),
  'ACL-SCHEME': warning(
    'ACLs name a scheme that does not exist here',
    'only the super user passes these entries; change them, or set superDigest',
  ),
  'TLS-FILES': blocker(
    'keys or certificates cannot be used',
    'correct the file, or the key that names it',
  ),
  'TLS-EXPIRY': warning(
    'a certificate or its CA expires within 30 days',
    'renew it; after the expiry, new connections and the next election fail',
  ),
  'TLS-TRUST': warning(
    'members with the same truststore would refuse the certificate of this one',
    'trust its CA; allow it for serverAuth and clientAuth; publish its revocation status',
  ),
  'ADMIN-OPEN': warning(
    'anyone who reaches the AdminServer may use its snapshot and restore commands',
    'restrict the ACL of the root, or the address of the AdminServer',
  ),
  'TLS-NAMES': warning(
    'the certificate for other servers does not name the host in the line of this one',
    'issue one that does; ssl.quorum.hostnameVerification=true has the others refuse this one',
  ),
  MYID: blocker('myid and the server list do not agree', 'correct myid or the list'),
  'NAME-UNKNOWN': warning(
    'the name of a member has no address here',
    'correct it; run the doctor where the server runs',
  ),
  'DATA-MISSING': warning(
    'there is no data directory yet',
    'check dataDir; the server would begin empty',
  ),
  'DATA-PERMISSION': blocker(
    'files of the data directory cannot be read or written by this user',
    'run the doctor as the user of the server, and give it the files',
  ),
  'DATA-OWNERS': warning(
    'files of the data directory belong to different users',
    'give them all to the user of the server',
  ),
  'DATA-MIXED': blocker(
    'logs lie among the snapshots, or snapshots among the logs, or the logs are gone',
    'check dataDir and dataLogDir',
  ),
  'DATA-NAMES': warning(
    'copies and leftovers there count as logs or snapshots',
    'move them elsewhere: recovery uses them, and a purge removes them',
  ),
  'DISK-SPACE': warning('little space is left for a snapshot and a log', 'make space'),
  'SERVER-RUNS': note(
    'a server runs on this directory',
    'stop it before you start another; then run the doctor again with --stopped',
  ),
  'SERVER-STILL-RUNS': blocker(
    'a server runs on this directory, though it was said to be stopped',
    'wait until the process is gone',
  ),
  'SERVER-OLD': warning(
    'the server that runs is older than those that mixed ensembles are tested with',
    'upgrade to Apache 3.8 first, or replace all servers at once',
  ),
  'HISTORY-EMPTY': note(
    'there are neither snapshots nor logs',
    'check dataDir if you expected some',
  ),
  'HISTORY-REFUSED': blocker(
    'the server would refuse this history',
    'a member repairs itself from the leader; otherwise run zabra recover --merge, or use a backup',
  ),
  'HISTORY-WITHOUT-SNAPSHOT': blocker(
    'there are logs and no snapshot, as after an upgrade from 3.4',
    'start once with snapshot.trust.empty=true; after the first snapshot remove it again',
  ),
  'HISTORY-INCOMPLETE': blocker(
    'there is no snapshot, and the logs do not reach back to the beginning',
    'take the data from another member or from a backup',
  ),
  'HISTORY-GAP': blocker(
    'transactions seem to be missing: no digest matches after a change of epoch',
    'restore the log file, or take the data from another member or from a backup',
  ),
  'HISTORY-DIVERGED': blocker(
    'the data differs from what its leader had, up to the end of the log',
    'compare the members with zabra status; take the data from one that is right',
  ),
  'HISTORY-UNCHECKED': note(
    'a log file that is missing at the end of an epoch would not be noticed',
    'compare the number of znodes with another member',
  ),
  'FILE-DAMAGED': blocker(
    'a log, a snapshot, an epoch file or the watermark is damaged',
    'check the disk; move an old log or snapshot away once a newer snapshot is intact',
  ),
  'FILE-UNREAD': warning(
    'a file could not be read, so it was not checked',
    "run the doctor as the server's user",
  ),
  'SNAPSHOT-DAMAGED': warning(
    'a snapshot is of no use; an older one and the log take its place',
    'nothing now; look for the reason',
  ),
  'SNAPSHOT-DIGEST': warning(
    'a snapshot gives another digest than its writer had',
    'compare with another member; take the data from one that is right',
  ),
  'SNAPSHOTS-COMPRESSED': note(
    'snapshots are compressed',
    'nothing: they are read; new ones are written plain',
  ),
  'LOG-TORN': note(
    'the end of the newest log is torn and will be cut',
    'nothing: nobody was told that it was written',
  ),
  'LOG-DIGEST': warning(
    'transactions gave another digest than their proposer had',
    'compare with another member before this one may lead; take the data from one that is right',
  ),
  'LOG-DIGEST-ENDED': note(
    'some digests differ, but later ones match again',
    'nothing: the data is what the leader had',
  ),
  'EPOCH-HIGH': warning(
    'epochs are close to the highest that is supported, 2097151',
    'plan a new ensemble',
  ),
  'WATERMARK-VOID': note(
    'another server has written here since one of ours did',
    'nothing: expected on the way back',
  ),
  'CHANGE-UNFINISHED': note(
    'a truncation or a snapshot from a leader was interrupted',
    'nothing: the next start finishes it',
  ),
  'TTL-OFF': blocker(
    'znodes have a TTL, but extendedTypesEnabled is not set',
    'set extendedTypesEnabled=true, or they are taken for ephemerals and deleted',
  ),
  'EPHEMERALS-WITHOUT-SESSION': note(
    'ephemerals of no session',
    "nothing: the next leader deletes them, as Apache's does",
  ),
  'ZNODE-LARGE': warning(
    'a znode is larger than jute.maxbuffer',
    'raise jute.maxbuffer: clients cannot read it',
  ),
  'CHILDREN-MANY': warning(
    'the names of some children are more than may wait for one client',
    'raise zabra.clientOutputBytesMax: asking for them would cost the connection',
  ),
  'CHILDREN-NEAR-LIMIT': warning(
    'a child list takes at least 75% of jute.maxbuffer',
    'delete children, or raise jute.maxbuffer on clients and servers',
  ),
  'SEQUENCE-NEAR-LIMIT': warning(
    'a sequence counter has used at least 75% of its range',
    'create the znode again, or use another parent: sequential creates fail at the limit',
  ),
  MEMORY: warning(
    'the tree may not fit into the memory there is',
    'give the server more memory, or a smaller tree',
  ),
  'PORT-TAKEN': warning(
    'a port is in use, and not by the server of this configuration',
    'free it, or choose another',
  ),
  'PORT-REFUSED': blocker(
    'a port cannot be had',
    'see the reason; below 1024 needs a privilege, and the address must be of this machine',
  ),
} as const satisfies Readonly<Record<string, FindingKind>>;

export type FindingCode = keyof typeof FINDING_KINDS;

function kind(severity: Severity): (meaning: string, advice: string) => FindingKind {
  return (meaning, advice) => ({ severity, meaning, advice });
}

export interface Finding {
  readonly code: FindingCode;
  readonly severity: Severity;
  /** What was found, on what. */
  readonly sentence: string;
  readonly advice: string;
}

type Verdict = 'ready' | 'warnings' | 'blockers';

export class Findings {
  readonly list: Finding[] = [];

  add(code: FindingCode, sentence: string): void {
    const { severity, advice } = FINDING_KINDS[code];
    this.list.push({ code, severity, sentence, advice });
  }

  count(severity: Severity): number {
    return this.list.filter((finding) => finding.severity === severity).length;
  }

  get verdict(): Verdict {
    if (this.count('blocker') > 0) return 'blockers';
    return this.count('warning') > 0 ? 'warnings' : 'ready';
  }
}

/** `a, b, c and 7 more`; names in a sentence must not become a page. */
export function someOf(names: readonly string[], countMax = 8): string {
  const shown = names.slice(0, countMax).join(', ');
  return names.length > countMax ? `${shown} and ${names.length - countMax} more` : shown;
}

/** `1 znode`, `2 znodes`. */
export function counted(count: number, noun: string, plural = `${noun}s`): string {
  return `${count} ${count === 1 ? noun : plural}`;
}

export function mebibytes(bytes: number): string {
  const mib = bytes / (1 << 20);
  return mib < 10 ? `${mib.toFixed(1)} MiB` : `${Math.round(mib)} MiB`;
}
