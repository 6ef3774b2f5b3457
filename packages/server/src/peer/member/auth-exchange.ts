/**
 * AuthExchange: one side of the SASL exchange on a new connection between servers
 * (quorum-protocol.md 16; ZooKeeper's `SaslQuorumAuthServer` and `SaslQuorumAuthLearner`). It
 * handles the packets and reports whether authentication succeeded. `link-authenticator.ts` owns
 * the connection and the timeout.
 */

import {
  type DigestExchange,
  type JuteReader,
  QUORUM_AUTH_FIRST_BYTE,
  QuorumAuthStatus,
  readQuorumAuthPacket,
} from '@zabra/protocol';
import type { DigestMd5 } from '../../ops/identity/digest-md5.ts';

/** `more`: more bytes are needed; `passed`: the exchange is complete; otherwise a refusal. */
export type Verdict = 'more' | 'passed' | { readonly refusal: string };

export type SendAuth = (status: number, token: Uint8Array) => void;

export interface AuthExchange {
  /** Consumes complete packets from the cursor. Not called again after a final verdict. */
  step(r: JuteReader): Verdict;
}

const NO_TOKEN = new Uint8Array(0);

/** The exchange on an incoming connection, where the peer must authenticate. */
export class AcceptedExchange implements AuthExchange {
  readonly #digest: DigestMd5;
  readonly #isRequired: boolean;
  readonly #send: SendAuth;

  /** `isRequired`: refuse peers that do not attempt SASL. */
  constructor(digest: DigestMd5, isRequired: boolean, send: SendAuth) {
    this.#digest = digest;
    this.#isRequired = isRequired;
    this.#send = send;
  }

  /** Empty if the peer did not have to authenticate. */
  get userName(): string {
    return this.#digest.userName;
  }

  step(r: JuteReader): Verdict {
    while (r.remaining() > 0) {
      if (r.buffer[r.position] !== QUORUM_AUTH_FIRST_BYTE) return this.#onOther();
      const packet = readQuorumAuthPacket(r);
      if (packet === 'incomplete') return 'more';
      if (packet === 'malformed') return this.#refuse('it sent a malformed SASL packet');
      if (packet.status === QuorumAuthStatus.ERROR) return { refusal: 'it aborted SASL' };
      const answer = this.#digest.answer(packet.token);
      if (answer === null) return this.#refuse('its user name or password is wrong');
      const { isDone } = this.#digest;
      this.#send(isDone ? QuorumAuthStatus.SUCCESS : QuorumAuthStatus.IN_PROGRESS, answer);
      if (isDone) return 'passed';
    }
    return 'more';
  }

  /** The peer sent ordinary protocol bytes instead of SASL. */
  #onOther(): Verdict {
    return this.#isRequired ? { refusal: 'it does not authenticate' } : 'passed';
  }

  #refuse(refusal: string): Verdict {
    this.#send(QuorumAuthStatus.ERROR, NO_TOKEN);
    return { refusal };
  }
}

/** The exchange on an outgoing connection, where both sides authenticate in turn. */
export class DialedExchange implements AuthExchange {
  readonly #digest: DigestExchange;
  readonly #send: SendAuth;

  /** Sends the first packet immediately. */
  constructor(digest: DigestExchange, send: SendAuth) {
    this.#digest = digest;
    this.#send = send;
    send(QuorumAuthStatus.IN_PROGRESS, NO_TOKEN);
  }

  step(r: JuteReader): Verdict {
    while (r.remaining() > 0) {
      const packet = readQuorumAuthPacket(r);
      if (packet === 'incomplete') return 'more';
      if (packet === 'malformed') return { refusal: 'it does not speak SASL' };
      const { status, token } = packet;
      const isLast = status === QuorumAuthStatus.SUCCESS;
      if (!isLast && status !== QuorumAuthStatus.IN_PROGRESS) {
        return { refusal: "it rejected this server's user name or password" };
      }
      const step = this.#digest.onToken(token);
      if (step.kind === 'fault') return { refusal: step.reason };
      if (isLast !== (step.kind === 'done')) return { refusal: 'it ended SASL at the wrong step' };
      if (step.kind === 'done') return 'passed';
      this.#send(QuorumAuthStatus.IN_PROGRESS, step.token);
    }
    return 'more';
  }
}
