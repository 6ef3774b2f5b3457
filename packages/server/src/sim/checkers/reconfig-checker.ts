/**
 * Checks that a reconfiguration in a simulation run makes exactly the requested change. After a
 * successful request, the membership must equal the previously committed membership with that
 * change applied. The new configuration's version must be the zxid of the reconfiguration.
 *
 * The checker accepts a refusal such as RECONFIGINPROGRESS at any time, because refusals depend on
 * temporary server state that the checker cannot see.
 */

import type { ReconfigRequest } from '@zabra/client/session';
import { ErrorCode, errorName, zxidToHex } from '@zabra/protocol';
import {
  type Configuration,
  type Configurations,
  configurationOf,
  parseConfiguration,
} from './configurations.ts';
import type { Txn } from './txn.ts';
import { expectThat } from './violation.ts';

const PROPERTY = 'A reconfiguration makes exactly the requested change';

/** Valid refusals: a reconfig is in progress, new voters are missing or unsynced, or no session. */
const REFUSALS: readonly number[] = [
  ErrorCode.RECONFIGINPROGRESS,
  ErrorCode.NEWCONFIGNOQUORUM,
  ErrorCode.BADARGUMENTS,
  ErrorCode.SESSIONMOVED,
  ErrorCode.SESSIONEXPIRED,
];

export function validateReconfig(
  configurations: Configurations,
  request: ReconfigRequest,
  txn: Txn,
): void {
  const before = configurations.latest;
  const where = `reconfig ${zxidToHex(txn.zxid)} returned ${errorName(txn.err)}`;
  const isExpected = request.version === -1 || request.version === before.zxid;
  if (txn.err !== ErrorCode.OK) {
    const isRefusal = REFUSALS.includes(txn.err);
    const isOld = txn.err === ErrorCode.BADVERSION && !isExpected;
    expectThat(isRefusal || isOld, PROPERTY, where);
    return;
  }
  expectThat(isExpected, PROPERTY, `${where} from version ${zxidToHex(request.version)}`);
  const found = configurationOf(txn);
  const wanted = membersAfter(before, request);
  const isSame =
    found.members.size === wanted.size &&
    [...wanted].every(([sid, line]) => found.members.get(sid) === line);
  expectThat(isSame, PROPERTY, `${where}: [${[...found.members]}], expected [${[...wanted]}]`);
}

function membersAfter(before: Configuration, request: ReconfigRequest): Map<number, string> {
  if (request.members !== null) return new Map(parseConfiguration(request.members).members);
  const members = new Map(before.members);
  for (const id of request.leaving?.split(',') ?? []) members.delete(Number(id));
  const joining = (request.joining ?? '').split(',').join('\n');
  for (const [sid, line] of parseConfiguration(joining).members) members.set(sid, line);
  return members;
}
