/**
 * Restrictions on a request's position in a batch. They avoid cases in which the Java server's
 * reply depends on timing: its threads validate some things against the applied state and others
 * against pending writes. `docs/internals/compatibility.md` lists the rules.
 */

import { OpCode } from '@zabra/protocol';
import { type BarredInput, isMixedContainer } from './barred.ts';
import { QUOTA_ROOT } from './paths.ts';
import type { Request } from './program.ts';
import { aclEntriesOf, isWrite, partsOf, pathsOf } from './request-parts.ts';

/** Requests that must be the only one in their batch. */
export const ALONE: readonly BarredInput[] = [
  {
    name: 'quota-in-a-pipeline',
    reason:
      'Apache checks hard quotas against what its leader has applied; Zabra includes pending ' +
      'writes',
    bars: isQuotaWrite,
  },
  {
    name: 'null-acl-id-in-a-pipelined-multi',
    reason:
      'Apache does not roll back the changes that the multi prepared, so the next request may ' +
      'see them',
    bars: (request) => {
      if (request.opcode !== OpCode.multi) return false;
      return aclEntriesOf(request).some(({ scheme, id }) => id === null && scheme !== 'auth');
    },
  },
  {
    name: 'requests-before-a-fatal-one',
    reason:
      'Apache closes the connection from its reader thread, so earlier replies may not be sent',
  },
];

/** Requests that must be the last in their batch. */
export const LAST: readonly BarredInput[] = [
  {
    name: 'writes-behind-set-acl',
    reason:
      'Apache checks later writes against the old ACL until the new one is applied; Zabra uses ' +
      'the new one',
    bars: ({ opcode }) => opcode === OpCode.setACL,
  },
  {
    name: 'writes-behind-ephemeral-container',
    reason: 'Apache treats a createContainer with ephemeral flags as ephemeral until it is applied',
    bars: (request) => partsOf(request).some(isMixedContainer),
  },
  {
    name: 'writes-behind-close-session',
    reason:
      'Apache drops later writes or rejects them with a zxid, depending on thread timing; Zabra ' +
      'drops them',
  },
];

export function isQuotaWrite(request: Request): boolean {
  return isWrite(request.opcode) && pathsOf(request).some((path) => path.includes(QUOTA_ROOT));
}

export function mustStandAlone(request: Request): boolean {
  return ALONE.some(({ bars }) => bars?.(request, 0) === true);
}

export function mustBeLast(request: Request): boolean {
  return LAST.some(({ bars }) => bars?.(request, 0) === true);
}
