/** The errors of membership changes, each with a code that scripts can rely on. */

import { isZooKeeperError } from '@zabra/client';
import { StandaloneError } from '../ensemble-view.ts';

export type RefusalCode =
  | 'CONFLICT'
  | 'FAILED'
  | 'INVALID'
  | 'NO_PERMISSION'
  | 'NO_QUORUM'
  | 'NOT_A_MEMBER'
  | 'RECONFIG_DISABLED'
  | 'REJECTED'
  | 'STANDALONE'
  | 'UNFINISHED'
  | 'UNREACHABLE';

export class Refusal extends Error {
  readonly code: RefusalCode;

  constructor(code: RefusalCode, message: string) {
    super(message);
    this.code = code;
  }
}

export const ONE_VOTER = 'A single voter needs standaloneEnabled=false on every member';

const NO_PERMISSION = [
  'NO_PERMISSION',
  'Cannot change the members: this session may not write "/zookeeper/config". Authenticate as ' +
    'the super user, with --auth digest:super:PASSWORD or --auth @FILE',
] as const;
const REJECTED = [
  'REJECTED',
  'Cannot change the members: the leader rejects the new member list, and its log has the ' +
    `reason. ${ONE_VOTER}`,
] as const;
const BY_ERROR_CODE: Readonly<Record<string, readonly [RefusalCode, string]>> = {
  NOAUTH: NO_PERMISSION,
  BADARGUMENTS: REJECTED,
  MARSHALLINGERROR: REJECTED,
  RECONFIGDISABLED: [
    'RECONFIG_DISABLED',
    'Cannot change the members: reconfiguration is disabled. Set reconfigEnabled=true in the ' +
      'zoo.cfg of every member, and restart them one at a time',
  ],
};

/** Explains any error of a membership command. */
export function refusalOf(error: unknown): Refusal {
  if (error instanceof Refusal) return error;
  if (error instanceof StandaloneError) {
    return new Refusal(
      'STANDALONE',
      'This server is standalone, so it has no members. To make it an ensemble of one, give it a ' +
        'myid file and restart it with its own server.N line, standaloneEnabled=false and ' +
        'reconfigEnabled=true',
    );
  }
  const known = isZooKeeperError(error) ? BY_ERROR_CODE[error.code] : undefined;
  return new Refusal(...(known ?? ['FAILED', (error as Error).message]));
}
