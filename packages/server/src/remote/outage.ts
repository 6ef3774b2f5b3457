/**
 * States in one line why an ensemble serves no writes at all, and what to do. `zabra status` and
 * the console show that line first. The functions do no I/O.
 */

import { counted } from '../host/amount-text.ts';
import { NO_LEADER } from './member-poll.ts';
import type { MemberState } from './member-state.ts';
import { addressOf } from './members.ts';

const LOST = 'If their data is lost for good, see docs/guides/recovery.md';

/** Null if a member serves writes, or if nothing is known beyond the members' own faults. */
export function outageOf(states: readonly MemberState[]): string | null {
  if (states.some(({ role }) => role !== null && role !== 'read-only')) return null;
  const up = states.filter(({ presence }) => presence === 'not serving' || presence === 'serving');
  if (up.length === 0) return refusedCertificate(states);
  const blocked = up.find(
    ({ standby }) => standby?.hasQuorum === false && standby.untrusted.length > 0,
  );
  // Members that cannot trust each other are up, and starting them is no remedy.
  const shortage = blocked === undefined ? quorumShortage(states, up) : null;
  if (shortage !== null) return shortage;
  const cause = blocked ?? up.find(hasOwnCause);
  if (cause !== undefined) {
    return `Clients are not served. ${addressOf(cause.endpoint)} reports: ${cause.reason}`;
  }
  if (up.every(({ standby }) => standby?.hasQuorum === false)) {
    const remedy = 'Check the election ports in the server.N lines, and the firewall';
    return `No quorum: enough members are up, but they cannot reach each other. ${remedy}`;
  }
  if (up.every(({ standby }) => standby === undefined)) return null;
  return 'Clients are not served: the members are electing a leader. If this lasts, see their logs';
}

function hasOwnCause({ standby, reason }: MemberState): boolean {
  return standby !== undefined && reason !== NO_LEADER;
}

function quorumShortage(states: readonly MemberState[], up: readonly MemberState[]): string | null {
  const report = up.find(({ standby }) => standby !== undefined)?.standby;
  if (report?.isWeighted === true) {
    if (up.some(({ standby }) => standby?.hasQuorum === true)) return null;
    const who = `the members that are up (server ${report.connected.join(', ')})`;
    return `No quorum: ${who} lack the weight for one. Start or reconnect the others. ${LOST}`;
  }
  // Without a report, the addresses are taken to be those of all voters.
  const voterCount = report?.voters.length ?? states.length;
  const isVoter = ({ endpoint, standby }: MemberState): boolean => {
    const sid = standby?.sid ?? endpoint.sid;
    return sid === null || report === undefined || report.voters.includes(sid);
  };
  const asked = states.filter(isVoter);
  // A member that hangs keeps its connections, so these count only for voters that were not asked.
  const connectedCount = Math.max(...up.map(({ standby }) => standby?.connected.length ?? 0));
  const answeredCount = up.filter(isVoter).length;
  const upCount = Math.max(answeredCount, asked.length < voterCount ? connectedCount : 0);
  const neededCount = Math.floor(voterCount / 2) + 1;
  if (upCount >= neededCount) return null;
  const absent =
    asked.length < voterCount
      ? (report?.voters ?? [])
          .filter((sid) => !report?.connected.includes(sid))
          .map((sid) => `server ${sid}`)
      : asked.filter((one) => !up.includes(one)).map(({ endpoint }) => addressOf(endpoint));
  const verb = (count: number): string => (count === 1 ? 'is' : 'are');
  return (
    `No quorum: ${upCount} of ${counted(voterCount, 'member')} ${verb(upCount)} up, and ` +
    `${neededCount} ${verb(neededCount)} needed. Start or reconnect ${absent.join(' or ')}. ${LOST}`
  );
}

function refusedCertificate(states: readonly MemberState[]): string | null {
  if (!states.some(({ reason }) => /certificate|\balert\b/i.test(reason))) return null;
  const remedy =
    'Check the keystore and the truststore in CLIENT_JVMFLAGS, and those of the servers';
  return `Cannot establish TLS with the members: a certificate is probably refused. ${remedy}`;
}
