/**
 * Implements both sides of Kerberos authentication between servers (quorum-protocol.md 16). It
 * exchanges the same SASL packets as `auth-exchange.ts`, but asks the I/O layer to create and
 * validate the Kerberos tokens. It reads no further packet until the I/O layer has answered.
 */

import {
  type JuteReader,
  QUORUM_AUTH_FIRST_BYTE,
  QuorumAuthStatus,
  readQuorumAuthPacket,
} from '@zabra/protocol';
import type { SaslAnswer } from '../api/ready.ts';
import type { AuthExchange, SendAuth, Verdict } from './auth-exchange.ts';

const NO_TOKEN = new Uint8Array(0);
const { IN_PROGRESS, SUCCESS, ERROR } = QuorumAuthStatus;

type Ask = (token: Uint8Array) => void;
/** Why an authenticated principal may not be a member; null if it may. */
type RefusalOf = (principal: string) => string | null;
type Evaluated = Pick<SaslAnswer, 'token' | 'userName' | 'failure'>;

export abstract class TicketExchange implements AuthExchange {
  readonly send: SendAuth;
  readonly #ask: Ask;
  #isAsking = false;

  constructor(ask: Ask, send: SendAuth) {
    this.#ask = ask;
    this.send = send;
  }

  /** Consumes at most one packet, because its token must be validated before the next. */
  step(r: JuteReader): Verdict {
    if (this.#isAsking || r.remaining() === 0) return 'more';
    const other = r.buffer[r.position] === QUORUM_AUTH_FIRST_BYTE ? null : this.onOther();
    if (other !== null) return other;
    const packet = readQuorumAuthPacket(r);
    if (packet === 'incomplete') return 'more';
    if (packet === 'malformed') return { refusal: 'it sent a malformed SASL packet' };
    return this.onPacket(packet.status, packet.token);
  }

  onAnswer(answer: Evaluated): Verdict {
    this.#isAsking = false;
    return this.onVerdict(answer);
  }

  protected ask(token: Uint8Array): 'more' {
    this.#isAsking = true;
    this.#ask(token.slice());
    return 'more';
  }

  /** The peer sent something other than SASL. */
  protected abstract onOther(): Verdict;
  protected abstract onPacket(status: number, token: Uint8Array): Verdict;
  protected abstract onVerdict(answer: Evaluated): Verdict;
}

/** The exchange on an incoming connection. */
export class AcceptedTicket extends TicketExchange {
  readonly #isRequired: boolean;
  readonly #refusalOf: RefusalOf;
  /** Empty if the peer did not have to authenticate. */
  userName = '';

  constructor(ask: Ask, send: SendAuth, isRequired: boolean, refusalOf: RefusalOf) {
    super(ask, send);
    this.#isRequired = isRequired;
    this.#refusalOf = refusalOf;
  }

  protected override onOther(): Verdict {
    return this.#isRequired ? { refusal: 'it does not authenticate' } : 'passed';
  }

  protected override onPacket(status: number, token: Uint8Array): Verdict {
    return status === ERROR ? { refusal: 'it aborted SASL' } : this.ask(token);
  }

  protected override onVerdict({ token, userName, failure }: Evaluated): Verdict {
    if (failure !== null) return this.#refuse(failure);
    if (userName === null) {
      this.send(IN_PROGRESS, token ?? NO_TOKEN);
      return 'more';
    }
    const refusal = this.#refusalOf(userName);
    if (refusal !== null) return this.#refuse(refusal);
    this.userName = userName;
    this.send(SUCCESS, NO_TOKEN);
    return 'passed';
  }

  #refuse(refusal: string): Verdict {
    this.send(ERROR, NO_TOKEN);
    return { refusal };
  }
}

/** The exchange on an outgoing connection. */
export class DialedTicket extends TicketExchange {
  #isDone = false;

  constructor(ask: Ask, send: SendAuth) {
    super(ask, send);
    this.ask(NO_TOKEN);
  }

  protected override onOther(): Verdict {
    return { refusal: 'it does not speak SASL' };
  }

  protected override onPacket(status: number, token: Uint8Array): Verdict {
    if (status === SUCCESS && this.#isDone) return 'passed';
    if (status === IN_PROGRESS && !this.#isDone) return this.ask(token);
    return {
      refusal: status === ERROR ? 'it rejected this server' : 'it ended SASL at the wrong step',
    };
  }

  protected override onVerdict({ token, userName, failure }: Evaluated): Verdict {
    if (failure !== null) return { refusal: failure };
    this.#isDone = userName !== null;
    this.send(IN_PROGRESS, token ?? NO_TOKEN);
    return 'more';
  }
}
