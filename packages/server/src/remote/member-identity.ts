/**
 * Asks a server for its identity, and remembers the verdict on it. The four-letter words that are
 * enabled by default do not name the server, so this takes a session. A session is logged as two
 * transactions, which a command that polls must not cause on every poll.
 */

import { isZooKeeperError, type ZooKeeperClient } from '@zabra/client';
import type { EnsembleConfig } from '../zab/ensemble-config.ts';
import { formatEnsembleText, parseEnsembleText } from '../zab/ensemble-text.ts';
import { checkMode, type ServerIdentity, type Verdict } from './member-evidence.ts';
import { openSession, type SessionFlags } from './session.ts';

/** The fields of a serving server's `srvr` reply. */
export interface Sighting {
  readonly mode: string;
  readonly receivedCount: number;
}

/** Defines "this ensemble": a configuration, and the `host:port` that reported it. */
export interface Reference {
  readonly server: string;
  readonly config: EnsembleConfig;
}

const IDENTIFY_MS_MAX = 3000;
const CLOSE_MS_MAX = 2000;

/** The low byte of the ID of the server that granted the session. */
export function sidByteOf({ sessionId }: ZooKeeperClient): number {
  return Number(BigInt.asUintN(64, sessionId) >> 56n);
}

/** Returns the reason if the server does not identify itself. */
export async function askIdentity(
  server: string,
  reference: Reference,
  flags: SessionFlags,
  cancel?: AbortSignal,
): Promise<ServerIdentity | string> {
  let client: ZooKeeperClient | null = null;
  try {
    client = await openSession(server, flags, IDENTIFY_MS_MAX, cancel);
    const sidByte = sidByteOf(client);
    const timeout = AbortSignal.timeout(IDENTIFY_MS_MAX);
    const signal = AbortSignal.any(cancel === undefined ? [timeout] : [timeout, cancel]);
    await client.sync('/', { signal });
    const { data } = await client.getConfig({ signal });
    const { config, error } = parseEnsembleText(Buffer.from(data ?? []).toString());
    if (config === null) return `its member list is unreadable: ${error}`;
    if (formatEnsembleText(config) === formatEnsembleText(reference.config)) {
      return { sidByte, config, isResumed: false };
    }
    const session = { id: client.sessionId, password: client.sessionPassword };
    const heir = await resume(reference.server, { ...flags, session }, cancel);
    if (heir !== null) {
      client.abandon();
      client = heir;
    }
    return { sidByte, config, isResumed: heir !== null };
  } catch (error) {
    return `it does not identify itself in a session: ${(error as Error).message}`;
  } finally {
    if (client !== null) await closeSession(client);
  }
}

/** Null if the server does not know the session. */
async function resume(server: string, flags: SessionFlags, cancel?: AbortSignal) {
  try {
    return await openSession(server, flags, IDENTIFY_MS_MAX, cancel);
  } catch (error) {
    if (isZooKeeperError(error) && error.code === 'SESSIONEXPIRED') return null;
    throw error;
  }
}

/** A session that cannot be closed immediately is left to time out; it owns nothing. */
export async function closeSession(client: ZooKeeperClient): Promise<void> {
  const timer = setTimeout(() => client.abandon(), CLOSE_MS_MAX);
  await client.close().catch(() => {});
  clearTimeout(timer);
}

/**
 * Keeps the verdict on each member while the same process answers for it: it has served at every
 * poll, in the same mode, and its packet counter has not restarted.
 */
export class Verdicts {
  readonly #last = new Map<number, Sighting & { readonly verdict: Verdict }>();

  /** `sighting` is null if no server serves at the member's address, and then so is the result. */
  async onPoll(
    sid: number,
    sighting: Sighting | null,
    check: (mode: string) => Promise<Verdict>,
  ): Promise<Verdict | null> {
    if (sighting === null) {
      this.forget(sid);
      return null;
    }
    const { mode, receivedCount } = sighting;
    const last = this.#last.get(sid);
    const isSame = last?.mode === mode && last.receivedCount <= receivedCount;
    const verdict = isSame ? last.verdict : (checkMode(mode) ?? (await check(mode)));
    this.#last.set(sid, { mode, receivedCount, verdict });
    return verdict;
  }

  forget(sid: number): void {
    this.#last.delete(sid);
  }
}
