/**
 * Sends a snapshot, or a long series of transactions from the log files, to a learner that is
 * synchronizing. The data is sent in pieces, no faster than the connection accepts it.
 * `learner-handler.ts` queues all other packets for that learner until the data has been sent.
 */

import { JuteWriter, PacketType, zxidToHex } from '@zabra/protocol';
import type { CommittedLog } from '../committed-log.ts';
import type { PacketLink } from '../links.ts';
import type { Proposal } from '../proposal.ts';
import type { HistoryStream, SnapshotStream } from '../zab-storage.ts';

/** More of the body is written while fewer bytes than this are unsent. */
const UNSENT_BYTES_MAX = 1 << 20;
const SLICE_BYTES = 256 * 1024;
/** The string that follows every snapshot body. */
const SNAPSHOT_SIGNATURE = 'BenWasHere';

/** `waits`: nothing could be written, because the network or the disk is not ready. */
export type BodyStep = 'moved' | 'waits' | 'done' | 'failed';

export interface LearnerBody {
  readonly isSnapshot: boolean;
  /** The reason for the failure. */
  readonly failure: string;
  /** Writes as much as the network accepts. */
  advance(link: PacketLink): BodyStep;
  close(): void;
}

/** Sends the sessions, ACLs and znodes, then the signature. */
export class SnapshotBody implements LearnerBody {
  readonly isSnapshot = true;
  readonly failure = 'its snapshot was aborted';
  readonly #stream: SnapshotStream;
  readonly #slice = new JuteWriter(256);

  constructor(stream: SnapshotStream) {
    this.#stream = stream;
  }

  advance(link: PacketLink): BodyStep {
    const w = this.#slice;
    let step: BodyStep = 'waits';
    while (link.unsentBytes < UNSENT_BYTES_MAX) {
      w.reset();
      const isMore = this.#stream.next(w, SLICE_BYTES);
      if (this.#stream.failed) return 'failed';
      if (!isMore) w.string(SNAPSHOT_SIGNATURE);
      link.write(w.buffer, 0, w.position);
      if (!isMore) return 'done';
      step = 'moved';
    }
    return step;
  }

  close(): void {
    this.#stream.close();
  }
}

/**
 * Sends transactions from the log files, then those that were in memory when this object was
 * created, each as PROPOSAL and COMMIT. The two sources overlap in one transaction, so there is no
 * gap between them.
 */
export class HistoryBody implements LearnerBody {
  readonly isSnapshot = false;
  failure = '';
  /** Null once the transactions come from memory. */
  #stream: HistoryStream | null;
  readonly #memory: readonly Proposal[];
  #index: number;

  /** `stream`, if any, reaches the oldest transaction of `history`, and `from` is then 0. */
  constructor(stream: HistoryStream | null, history: CommittedLog, from: number) {
    this.#stream = stream;
    this.#index = from;
    this.#memory = Array.from({ length: history.length }, (_, index) => history.at(index));
  }

  advance(link: PacketLink): BodyStep {
    let step: BodyStep = 'waits';
    while (link.unsentBytes < UNSENT_BYTES_MAX) {
      if (this.#stream === null) {
        const proposal = this.#memory[this.#index++];
        if (proposal === undefined) return 'done';
        send(link, proposal);
      } else if (!this.#stream.next()) {
        return this.#stream.state === 'found' ? step : this.#fail(whyOver(this.#stream));
      } else if (!this.#passOn(link, this.#stream)) {
        return 'failed';
      }
      step = 'moved';
    }
    return step;
  }

  close(): void {
    this.#stream?.close();
  }

  #passOn(link: PacketLink, stream: HistoryStream): boolean {
    const { zxid: meetingZxid } = this.#memory[0] as Proposal;
    if (stream.zxid < meetingZxid) {
      send(link, stream);
    } else if (stream.zxid === meetingZxid) {
      this.#stream = null;
      stream.close();
    } else {
      const found = `the log has zxid 0x${zxidToHex(stream.zxid)}`;
      this.#fail(`${found} but not the oldest zxid in memory, 0x${zxidToHex(meetingZxid)}`);
      return false;
    }
    return true;
  }

  #fail(reason: string): 'failed' {
    this.failure = reason;
    return 'failed';
  }
}

function send(link: PacketLink, { zxid, buffer, start, end }: Proposal): void {
  link.sendRange(PacketType.PROPOSAL, zxid, buffer, start, end);
  link.send(PacketType.COMMIT, zxid, null);
}

function whyOver({ state, failure }: HistoryStream): string {
  return state === 'failed' ? failure : 'the log files are about to be changed';
}
