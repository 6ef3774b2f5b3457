/**
 * Simulates the election port of another ensemble member in tests. The server under test connects
 * to this port, and the test controls the replies.
 */

import assert from 'node:assert/strict';
import {
  FrameReader,
  type FrameSink,
  JuteReader,
  JuteWriter,
  type Notification,
  readInit,
  readNotification,
  writeNotification,
} from '@zabra/protocol';
import { declare, readDeclaration, ZABRA_VERSION } from '../zab/declaration.ts';
import {
  PreVoteKind,
  type PreVoteMessage,
  readPreVote,
  writePreVote,
} from '../zab/pre-vote-message.ts';
import type { Output } from './api/ready.ts';
import type { Peer } from './peer.ts';

/** A notification from a Zabra member if it has `pendingText`, otherwise from an Apache member. */
export interface SentNotification extends Notification {
  readonly pendingText?: string;
}

/** Returns another server's reply to our notification, or null for no reply. */
export type Answer = (sid: number, heard: Notification) => SentNotification | null;
export type Voter = (
  ...said: [...Parameters<Answer>, pendingText: string]
) => SentNotification | null;

/** Writes a notification in its frame. */
export function say(w: JuteWriter, said: SentNotification): void {
  const start = w.position;
  w.int(0);
  writeNotification(w, said);
  if (said.pendingText !== undefined) {
    declare(w);
    w.string(said.pendingText);
  }
  w.patchInt(start, w.position - start - 4);
}

export interface FixtureVoterHost {
  readonly peer: Peer;
  readonly voter: Voter;
}

/** The other end of an election connection that we dialled. */
export class FixtureVoter implements FrameSink {
  readonly output: Output;
  closed = '';
  readonly #host: FixtureVoterHost;
  readonly #sid: number;
  readonly #frames: FrameReader;
  #isOpen = false;
  #hasInit = false;
  #answers: Uint8Array[] = [];

  constructor(host: FixtureVoterHost, output: Output, sid: number) {
    this.#host = host;
    this.output = output;
    this.#sid = sid;
    this.#frames = new FrameReader(1 << 20, this);
  }

  deliver(): boolean {
    if (!this.#isOpen) {
      this.#isOpen = true;
      this.#host.peer.onDialed(this.output.id);
      return true;
    }
    const bytes = this.#answers.shift();
    if (bytes === undefined) return false;
    this.#host.peer.onLinkBytes(this.output.id, bytes, 0, bytes.length);
    return true;
  }

  takeOutput(): void {
    const { bytes, destroy, closeAfterFlush } = this.output;
    const written = bytes.toBytes();
    bytes.reset();
    let start = 0;
    if (!this.#hasInit && written.length > 0) {
      const r = new JuteReader().reset(written, 0, written.length);
      assert.notEqual(typeof readInit(r), 'string', 'INIT comes in one write');
      this.#hasInit = true;
      start = r.position;
    }
    this.#frames.push(written, start, written.length);
    if (destroy || closeAfterFlush) this.closed = 'by us';
  }

  onFrame(buffer: Uint8Array, start: number, end: number): boolean {
    const asked = readPreVote(new JuteReader().reset(buffer, start, end));
    if (asked !== null) return this.#answerPreVote(asked);
    const r = new JuteReader().reset(buffer, start, end);
    const heard = readNotification(r);
    assert.ok(heard !== null);
    assert.equal(readDeclaration(r), ZABRA_VERSION);
    const answer = this.#host.voter(this.#sid, heard, r.string() ?? 'none');
    if (answer === null) return true;
    const w = new JuteWriter();
    say(w, answer);
    this.#answers.push(w.toBytes());
    return true;
  }

  #answerPreVote(asked: PreVoteMessage): boolean {
    if (asked.kind !== PreVoteKind.QUESTION) return true;
    const w = new JuteWriter();
    w.int(0);
    writePreVote(w, { ...asked, kind: PreVoteKind.STAY });
    w.patchInt(0, w.position - 4);
    this.#answers.push(w.toBytes());
    return true;
  }

  onFrameError(): void {
    assert.fail('The server sent a frame without a length');
  }
}
