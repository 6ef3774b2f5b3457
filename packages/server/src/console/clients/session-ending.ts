/** Ends a session for a visitor who is a super user. */

import { endSession } from '../../remote/super-commands.ts';
import { type Access, aliasOf, hexOf } from '../access/access.ts';
import { Refusal } from '../api/refusal.ts';
import type { ClientDirectory } from './client-directory.ts';

export async function endSessionOf(
  access: Access,
  directory: ClientDirectory,
  alias: string,
): Promise<void> {
  const refusal = (kind: Refusal['kind'], why: string): Refusal =>
    new Refusal(kind, `Cannot end this session: ${why}`);
  // The servers would also accept the console's own certificate.
  if (!access.grants.isSuper) {
    throw refusal('forbidden', 'only a super user may do this. Sign in as one');
  }
  const [connections, ephemerals] = [
    await directory.connections.get(),
    await directory.ephemerals.get(),
  ];
  const ids = [...connections.items.keys(), ...(ephemerals.items?.keys() ?? [])];
  const id = ids.find((one) => aliasOf(one) === alias);
  if (id === undefined) throw refusal('missing', 'it has ended already');
  if (id === hexOf(access.client.sessionId)) throw refusal('invalid', 'it is your own. Sign out');
  const isEnded = await endSession(access.client, id).catch(({ message }: Error) => {
    throw refusal('unavailable', message);
  });
  if (isEnded) return;
  const local = `If it is a local session of another member, run "zabra end-session ${id}"`;
  throw refusal('missing', `it has ended already. ${local}`);
}
