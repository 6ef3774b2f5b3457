/**
 * A workload of concurrent clients that writes every kind of persistent state while servers are
 * killed: all kinds of znodes, ACLs, multis, and sessions with ephemerals.
 */

import { connect, isZooKeeperError, type ZooKeeperClient } from '@zabra/client';
import { waitFor } from '../process/wait-for.ts';

/** The super user, who may read everything. */
export const SUPER = { scheme: 'digest', auth: 'super:secret' } as const;
export const SUPER_DIGEST = 'super:lK75jTNcA+U9vtVEw5vB51mj/w4=';
const READ = 1;
const ALL = 31;
/** Long enough that the znodes never expire while the recorded data is in use. */
const TTL_MS = 10 ** 12;
const CLIENTS = 4;
const DEADLINE_MS = 60_000;
/** Long enough to survive the server kills and the comparison. */
export const SESSION_TIMEOUT_MS = 600_000;

export class Load {
  readonly #clients: readonly ZooKeeperClient[];
  #isOver = false;
  #count = 0;
  readonly #loops: Promise<void>[];

  private constructor(clients: readonly ZooKeeperClient[]) {
    this.#clients = clients;
    this.#loops = clients.map((client, index) => this.#write(client, `/client-${index}`));
  }

  static async begin(servers: string): Promise<Load> {
    const options = { sessionTimeoutMs: SESSION_TIMEOUT_MS, auth: [SUPER] };
    const clients = await Promise.all(
      Array.from({ length: CLIENTS }, () => connect(servers, options)),
    );
    const [first] = clients as [ZooKeeperClient];
    await first.create('/container', null, { container: true });
    await first.create('/container/child', 'in a container');
    await first.create('/ttl', 'for long', { ttlMs: TTL_MS });
    await first.create('/secret', 'pässword', {
      acl: [
        { scheme: 'digest', id: 'bob:X1SKGw3XQQSIPMZRf5lW7e07VPY=', perms: ALL },
        { scheme: 'ip', id: '10.0.0.0/8', perms: READ },
      ],
    });
    await Promise.all(clients.map((client, index) => client.create(`/client-${index}`)));
    return new Load(clients);
  }

  /** Waits for `wanted` more writes. */
  async progress(wanted: number): Promise<void> {
    const until = this.#count + wanted;
    await waitFor('writes', DEADLINE_MS, () => this.#count >= until);
  }

  /** Stops the load without closing the sessions. */
  async end(): Promise<void> {
    this.#isOver = true;
    for (const client of this.#clients) client.abandon();
    await Promise.all(this.#loops);
  }

  async #write(client: ZooKeeperClient, root: string): Promise<void> {
    for (let n = 0; !this.#isOver; n++) {
      try {
        await writeOne(client, root, n);
        this.#count++;
      } catch (error) {
        // Ignore lost replies and the errors that result from them.
        if (!isZooKeeperError(error)) throw error;
      }
    }
  }
}

async function writeOne(client: ZooKeeperClient, root: string, n: number): Promise<void> {
  const path = `${root}/${n}`;
  switch (n % 8) {
    case 0:
      await client.create(path, `data ${n}`, { ephemeral: true });
      break;
    case 1:
      await client.create(`${root}/item-`, null, { sequential: true });
      break;
    case 2:
      await client.setACL(root, [{ scheme: 'world', id: 'anyone', perms: READ }]);
      break;
    case 3:
      await client.multi([
        { op: 'create', path, data: 'one of two' },
        { op: 'setData', path: root, data: `${n}` },
      ]);
      break;
    case 4:
      await client.delete(`${root}/${n - 4}`);
      break;
    default:
      await client.create(path, 'x'.repeat(n % 50));
  }
}
