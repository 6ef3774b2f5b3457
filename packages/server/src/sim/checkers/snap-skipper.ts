/**
 * Finds the end of the snapshot data that follows a SNAP packet. The data has no length prefix, so
 * this code parses the sessions, the ACLs, the znodes and the final signature string. The path "/"
 * marks the end of the znodes. The data may arrive in chunks of any size. Based on
 * quorum-protocol.md 5.4.
 */

import { JuteReader, JuteWriter } from '@zabra/protocol';
import { expectThat } from './violation.ts';

type Phase = 'sessions' | 'acl-count' | 'acls' | 'nodes' | 'signature' | 'ended';

const SIGNATURE = 'BenWasHere';
/** The fields of a znode after its path and data: ACL ID and stat. */
const NODE_TAIL_BYTES = 8 + 60;
const SESSION_BYTES = 12;

export class SnapSkipper {
  readonly #held = new JuteWriter();
  readonly #r = new JuteReader();
  #phase: Phase = 'sessions';
  #position = 0;
  #aclsLeft = 0;

  get isEnded(): boolean {
    return this.#phase === 'ended';
  }

  /** Returns how many of the bytes belong to the body. */
  push(buffer: Uint8Array, start: number, end: number): number {
    const heldBefore = this.#held.position;
    this.#held.raw(buffer, start, end);
    while (this.#phase !== 'ended' && this.#readOne());
    return this.isEnded ? this.#position - heldBefore : end - start;
  }

  /** Reads one record; false if it is still incomplete. */
  #readOne(): boolean {
    const r = this.#r.reset(this.#held.buffer, this.#position, this.#held.position);
    const next = this.#read(r);
    if (r.failed) return false;
    this.#position = r.position;
    this.#phase = next;
    return true;
  }

  #read(r: JuteReader): Phase {
    switch (this.#phase) {
      case 'sessions':
        r.skip(r.int() * SESSION_BYTES);
        return 'acl-count';
      case 'acl-count': {
        const count = r.int();
        if (!r.failed) this.#aclsLeft = count;
        return count > 0 ? 'acls' : 'nodes';
      }
      case 'acls':
        return this.#readAcl(r);
      case 'nodes': {
        const path = r.string();
        if (path === '/') return 'signature';
        r.range();
        r.skip(NODE_TAIL_BYTES);
        return 'nodes';
      }
      default: {
        const signature = r.string();
        const found = `the body ends in "${signature}"`;
        expectThat(r.failed || signature === SIGNATURE, 'A SNAP body ends in its signature', found);
        return 'ended';
      }
    }
  }

  #readAcl(r: JuteReader): Phase {
    r.long();
    const count = r.int();
    for (let index = 0; index < count && !r.failed; index++) {
      r.int();
      r.range();
      r.range();
    }
    if (!r.failed) this.#aclsLeft--;
    return this.#aclsLeft > 0 ? 'acls' : 'nodes';
  }
}
