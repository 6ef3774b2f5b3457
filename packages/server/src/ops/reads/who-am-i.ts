/**
 * whoAmI (107): returns the authentication scheme and user name of each of the connection's
 * identities (client-protocol.md 10). The user name is empty for a scheme that has no
 * authentication provider, such as `super`.
 *
 *   reply    vector of { authScheme, user }
 */

import { ErrorCode, type JuteWriter, OpCode } from '@zabra/protocol';
import type { ReadOperation } from '../context/operation.ts';
import type { ReadContext } from '../context/read-context.ts';

function read(c: ReadContext, w: JuteWriter): number {
  const { identities } = c.request;
  w.int(identities.length);
  for (const identity of identities) {
    w.string(identity.scheme);
    w.string(c.database.providers.userName(identity));
  }
  return ErrorCode.OK;
}

export const whoAmI: ReadOperation = {
  opcode: OpCode.whoAmI,
  permission: null,
  errors: [],
  read,
};
