/**
 * Tracks the members of the ensemble that a scheduled backup follows. The backup connects to the
 * addresses that the user gave, and, if those do not answer, to the members that a server or the
 * backup's observer last reported.
 *
 * Servers can report different lists of members, for example during a rolling restart. The session
 * therefore outlives the backup's observers, so that the list changes only if the session moves to
 * another server or the members change.
 */

import type { ZooKeeperClient } from '@zabra/client';
import { formatHostPort, isEveryHost } from '@zabra/protocol';
import type { EnsembleConfig, Member } from '../../zab/ensemble-config.ts';
import { parseEnsembleText } from '../../zab/ensemble-text.ts';
import { endpointOfMember, endpointsOf, withoutWildcards } from '../members.ts';
import { openSession, type SessionFlags, withoutChroot, wordTlsOf } from '../session.ts';

const SYNC_MS_MAX = 3000;

export class BackupServers {
  /** The last configuration that a server reported. */
  members: EnsembleConfig | null = null;
  /** Why the last `sync` failed; empty if it succeeded. */
  failure = '';
  readonly #given: string;
  readonly #flags: SessionFlags;
  /** The members that the next session tries; none for the given addresses. */
  #fallback: readonly Member[] = [];
  #client: ZooKeeperClient | null = null;

  constructor(servers: string, flags: SessionFlags) {
    this.#given = withoutChroot(servers);
    this.#flags = flags;
  }

  /** The connect string for the next session. */
  get address(): string {
    if (this.#fallback.length === 0) return this.#given;
    const isSecure = wordTlsOf(this.#flags) !== null;
    const port = endpointsOf(this.#given)[0]?.port ?? 0;
    const places = this.#fallback.map((member) => endpointOfMember(member, isSecure, port));
    // A wildcard in the observer's list would reach this machine.
    const usable = places.filter(({ host }) => !isEveryHost(host));
    return [...new Set(usable.map(formatHostPort))].join(',');
  }

  /** Updates `members`. Returns a zxid that covers all commits, or null if there is no reply. */
  async sync(observed: () => readonly Member[]): Promise<number | null> {
    try {
      this.#client ??= await openSession(this.address, this.#flags, SYNC_MS_MAX);
      const signal = AbortSignal.timeout(SYNC_MS_MAX);
      await this.#client.sync('/', { signal });
      const zxid = Number(this.#client.lastZxid);
      const { data } = await this.#client.getConfig({ signal });
      const { config } = parseEnsembleText(Buffer.from(data ?? []).toString());
      const { server } = this.#client;
      if (config !== null && server !== '') this.members = withoutWildcards(config, server);
      this.failure = '';
      return zxid;
    } catch (error) {
      if (this.#client === null) {
        const wasGiven = this.#fallback.length === 0;
        this.#fallback = wasGiven ? [...(this.members?.members ?? []), ...observed()] : [];
      }
      this.failure = (error as Error).message;
      // An ensemble whose zxid went backwards would refuse this client forever.
      this.#client?.abandon();
      this.#client = null;
      return null;
    }
  }

  async close(): Promise<void> {
    const client = this.#client;
    this.#client = null;
    const timer = setTimeout(() => client?.abandon(), SYNC_MS_MAX);
    await client?.close().catch(() => {});
    clearTimeout(timer);
  }
}
