/** `zabra end-session`: ends one session as a super user, as if it had expired (ADR 69). */

import { int64FromHex, int64Hex } from '@zabra/protocol';
import { type Command, InvalidArgumentError } from 'commander';
import { findMembers } from '../remote/member-search.ts';
import { addressOf, hasAddress } from '../remote/members.ts';
import { openSession, type SessionFlags, withoutChroot } from '../remote/session.ts';
import { endSession } from '../remote/super-commands.ts';
import { newCommand, withExamples } from './terminal/examples.ts';
import { EXIT_FAILED, endWith, fail, print } from './terminal/exit.ts';
import { withSession } from './terminal/session-options.ts';

export function endSessionCommand(): Command {
  const program = newCommand(
    'zabra end-session',
    'End a session on any member, and delete its ephemeral znodes. Its client sees an expiry. ' +
      'Only a super user may do this',
  )
    .argument('<id>', 'The session ID, as in the ephemeralOwner of a znode', parseId)
    .argument('[servers]', 'One or more members, as host:port,host:port', '127.0.0.1:2181')
    .action((id: string, servers: string, flags: SessionFlags) =>
      endWith(EXIT_FAILED, async () => {
        const why = await whyNotEnded(id, servers, flags).catch(({ message }: Error) => message);
        if (why === null) print(`Ended session ${id}`);
        else fail(`Cannot end session ${id}: ${why}`);
      }),
    );
  return withExamples(withSession(program), [
    'zabra end-session --auth @super.txt 0x100000a3f2b0004 zk1:2181',
  ]);
}

function parseId(text: string): string {
  const id = /^0x/i.test(text) ? int64FromHex(text.slice(2)) : null;
  if (id === null) throw new InvalidArgumentError('Expected 0x and up to 16 hexadecimal digits');
  return `0x${int64Hex(id.hi, id.lo)}`;
}

async function whyNotEnded(id: string, servers: string, flags: SessionFlags) {
  const endAt = async (address: string): Promise<boolean> => {
    await using client = await openSession(address, flags);
    return await endSession(client, id);
  };
  if (await endAt(withoutChroot(servers))) return null;
  // Only its own member knows a local session.
  const unasked: string[] = [];
  for (const address of (await findMembers(servers, flags)).filter(hasAddress).map(addressOf)) {
    const isEnded = await endAt(address).catch(() => null);
    if (isEnded === true) return null;
    if (isEnded === null) unasked.push(address);
  }
  const unless = unasked.length === 0 ? '' : `, unless it is local to ${unasked.join(' or ')}`;
  return `it does not exist${unless}`;
}
