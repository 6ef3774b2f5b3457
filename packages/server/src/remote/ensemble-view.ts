/**
 * EnsembleView: a running ensemble as an operator's command sees it: the committed configuration
 * by a session that may change it, and each member by the word `srvr`, which opens no session.
 * Nothing here waits longer than the deadline of the command.
 */

import type { ZooKeeperClient } from '@zabra/client';
import { parseHostPort } from '@zabra/protocol';
import type { EnsembleConfig, Member } from '../zab/ensemble-config.ts';
import { parseEnsembleText } from '../zab/ensemble-text.ts';
import type { Deadline } from './deadline.ts';
import { askWord, parseSrvr, parseZxid } from './four-letter-word.ts';
import { isStandalone, placeOfMember } from './members.ts';
import { openSession, type SessionFlags, withoutChroot, wordTlsOf } from './session.ts';

/** What a member says of itself; `mode` is null while it does not serve or does not answer. */
export interface MemberState {
  readonly mode: string | null;
  readonly zxid: number;
  /** Why there is no mode. */
  readonly reason: string;
}

export type MemberStates = ReadonlyMap<number, MemberState>;

export interface ViewOptions extends SessionFlags {
  /** Where to connect, `host:port,host:port`. */
  readonly servers: string;
  /** Port of members whose line has no client part. */
  readonly clientPort: number;
}

/** One step: members that join, as `server.N=…`, and ids of those that leave. */
export interface MemberChange {
  readonly joining?: readonly string[];
  readonly leaving?: readonly string[];
  /** Of the configuration that it starts from. */
  readonly version: number;
}

/** What a change of the members goes by. */
export type ChangingMembers = Pick<EnsembleView, 'config' | 'states' | 'reconfigure'>;

const PLAIN_PORT_DEFAULT = 2181;
const ASK_MS_MAX = 3000;
const CLOSE_MS_MAX = 2000;

export class EnsembleView {
  readonly #client: ZooKeeperClient;
  readonly #options: ViewOptions;
  readonly #deadline: Deadline;

  private constructor(client: ZooKeeperClient, options: ViewOptions, deadline: Deadline) {
    this.#client = client;
    this.#options = options;
    this.#deadline = deadline;
  }

  static async open(
    options: ViewOptions,
    deadline: Deadline,
    connectMsMax = deadline.leftMs,
  ): Promise<EnsembleView> {
    const servers = withoutChroot(options.servers);
    const client = await openSession(servers, options, connectMsMax, deadline.signal);
    return new EnsembleView(client, options, deadline);
  }

  /** A session that cannot be ended at once is left to its timeout: it holds nothing. */
  async close(): Promise<void> {
    const timer = setTimeout(() => this.#client.abandon(), CLOSE_MS_MAX);
    await this.#client.close().catch(() => {});
    clearTimeout(timer);
  }

  /** As committed, behind everything that was committed before. */
  async config(): Promise<EnsembleConfig> {
    const { signal } = this.#deadline;
    this.#deadline.awaits('a server to say who the members are');
    await this.#client.sync('/', { signal });
    const { data } = await this.#client.getConfig({ signal });
    return parseConfig((await isStandalone(this.#client.server, this.#options)) ? null : data);
  }

  /** What was committed when `config` was called ends here, or before. */
  get seenZxid(): number {
    return Number(this.#client.lastZxid);
  }

  /** The configuration that it leads to. Rejects with the client's error. */
  async reconfigure({ version, ...change }: MemberChange): Promise<EnsembleConfig> {
    const { signal } = this.#deadline;
    this.#deadline.awaits('the ensemble to commit the change');
    const wish = { ...change, version: BigInt(version), signal };
    return parseConfig((await this.#client.reconfig(wish)).data);
  }

  async states({ members }: EnsembleConfig): Promise<MemberStates> {
    const found = await Promise.all(
      members.map(async (member) => [member.sid, await this.#ask(member)] as const),
    );
    return new Map(found);
  }

  async #ask(member: Member): Promise<MemberState> {
    const tls = wordTlsOf(this.#options);
    const { clientPort } = this.#options;
    const isUnknown = clientPort === 0 || (tls !== null && clientPort === PLAIN_PORT_DEFAULT);
    const usual = isUnknown ? parseHostPort(this.#client.server)?.port : undefined;
    const { host, port } = placeOfMember(member, tls !== null, usual ?? clientPort);
    const timeoutMs = Math.min(ASK_MS_MAX, this.#deadline.leftMs);
    try {
      const answer = await askWord(host, port, 'srvr', timeoutMs, tls);
      const { mode, zxid } = parseSrvr(answer);
      const reason = mode === null ? 'it has no leader' : '';
      return { mode, zxid: mode === null ? 0 : parseZxid(zxid), reason };
    } catch (error) {
      return { mode: null, zxid: 0, reason: (error as Error).message };
    }
  }
}

function parseConfig(data: Uint8Array | null): EnsembleConfig {
  const text = Buffer.from(data ?? []).toString();
  if (!text.includes('server.')) {
    const remedy = 'save its zoo.cfg or data directory instead, or give it a list';
    throw new Error(`This server stands alone, without a member list: ${remedy}`);
  }
  const { config, error } = parseEnsembleText(text);
  if (config === null) throw new Error(`Cannot read the members from /zookeeper/config: ${error}`);
  return config;
}
