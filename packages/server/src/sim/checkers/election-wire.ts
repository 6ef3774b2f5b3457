/**
 * Checks the election votes in a simulation. When a member votes for itself, the epoch and zxid in
 * the vote must match those on its disk. A vote may also match an earlier state of the disk, but
 * none from before the member started or last wrote as a leader or learner.
 *
 * See invariant I13 of quorum-protocol.md 21. Sections 2.2 and 2.3 of that document give the
 * message formats.
 */

import {
  JuteReader,
  JuteWriter,
  readInit,
  readNotification,
  ServerState,
  zxidToHex,
} from '@zabra/protocol';
import { sidOf } from '../world/member-config.ts';
import type { Endpoint } from '../world/sim-net.ts';
import type { Durability } from './durability.ts';
import type { DurableHistory } from './durable-history.ts';
import type { Ledger } from './ledger.ts';
import { expectThat } from './violation.ts';

const PROPERTY = 'A member votes for itself with the epoch and zxid on its disk';

/** Called when a server reports a configuration version as committed. */
export type OnClaimed = (sid: number, version: number) => void;

/** One direction of an election connection. */
interface Ear {
  readonly held: JuteWriter;
  hasInit: boolean;
}

export class ElectionWire {
  readonly #ledger: Ledger;
  readonly #onClaimed: OnClaimed;
  readonly #ears = new Map<Endpoint, Ear>();
  /** By sid and epoch: every zxid at which its disk has ended since `forgetEarlier`. */
  readonly #states = new Map<number, Map<number, Set<number>>>();
  readonly #durability: Durability;

  constructor(ledger: Ledger, durability: Durability, onClaimed: OnClaimed) {
    this.#ledger = ledger;
    this.#durability = durability;
    this.#onClaimed = onClaimed;
  }

  /** From now on, no vote may describe an earlier state of the server's disk than this one. */
  forgetEarlier(sid: number, history: DurableHistory): void {
    this.#states.set(sid, new Map());
    this.onDisk(sid, history);
  }

  /** Records a new state of the server's disk. */
  onDisk(sid: number, { currentEpoch, lastZxid }: DurableHistory): void {
    const ends = this.#states.get(sid);
    ends?.set(currentEpoch, (ends.get(currentEpoch) ?? new Set<number>()).add(lastZxid));
  }

  /** Called for bytes sent on an election connection. */
  onSent(from: Endpoint, sid: number, bytes: Uint8Array): void {
    let ear = this.#ears.get(from);
    if (ear === undefined) {
      // Only the dialler begins with INIT.
      ear = { held: new JuteWriter(), hasInit: from !== from.connection.dialler };
      this.#ears.set(from, ear);
    }
    ear.held.raw(bytes, 0, bytes.length);
    const r = new JuteReader().reset(ear.held.buffer, 0, ear.held.position);
    if (!ear.hasInit) {
      if (readInit(r) === 'incomplete') return;
      ear.hasInit = true;
    }
    let position = r.position;
    while (r.end - position >= 4) {
      r.position = position;
      const length = r.int();
      if (r.end - r.position < length) break;
      position = r.position + length;
      const vote = new JuteReader().reset(ear.held.buffer, r.position, position);
      this.#onVote(sid, sidOf(from.other.host), vote);
    }
    const rest = ear.held.buffer.slice(position, ear.held.position);
    ear.held.reset();
    ear.held.raw(rest, 0, rest.length);
  }

  #onVote(sid: number, toSid: number, r: JuteReader): void {
    const vote = readNotification(r);
    const version = /version=([0-9a-f]+)$/.exec(vote?.config ?? '')?.[1] ?? '0';
    this.#onClaimed(sid, Number.parseInt(version, 16));
    if (vote === null || vote.state !== ServerState.LOOKING) return;
    // An observer's questions, and the answers to them, elect no leader.
    const { voters } = this.#ledger.configurations.latest;
    if (voters.has(sid) && voters.has(toSid)) this.#durability.onVote(sid, vote.zxid);
    // The claims of a damaged member are checked on the quorum port, where they take effect.
    if (vote.leader !== sid || this.#durability.wasDamaged(sid)) return;
    const { peerEpoch, zxid } = vote;
    // A member without clients' znodes may yield to a member that has data (ADR 25).
    const isYielding = peerEpoch === 0 && zxid === 0;
    if (isYielding && this.#ledger.isBareAt(this.#durability.history(sid).lastZxid)) return;
    const ends = [...(this.#states.get(sid)?.get(peerEpoch) ?? [])];
    expectThat(
      ends.some((end) => this.#ledger.isEndOf(zxid, end)),
      PROPERTY,
      () => `server ${sid} votes for epoch ${peerEpoch}, zxid ${zxidToHex(zxid)}`,
    );
  }
}
