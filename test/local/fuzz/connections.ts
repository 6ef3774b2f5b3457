/**
 * Creates and checks the fuzzed connections of a visit. At the end it lets them go idle; then every
 * request must have been answered and their memory use must be within limits.
 */

import type { Fixture } from './fixture.ts';
import { Cells } from './cells.ts';
import { Conversation, type Rules } from './conversation.ts';
import { expectThat } from './finding.ts';
import type { SessionId } from './frames.ts';
import type { FuzzClient, Message } from './fuzz-client.ts';
import { expectBounded } from './retained.ts';

export class FuzzedConnections {
  readonly cells = new Cells();
  /** The number of inputs of which the server received at least one byte. */
  inputCount = 0;
  connectionCount = 0;
  readonly #fixture: Fixture;
  readonly #rules: Rules;
  #clients: FuzzClient[] = [];
  #messages: Message[] = [];
  /** The session of a lost connection, which lives until it expires or is closed. */
  #lostSession: SessionId | null = null;

  constructor(fixture: Fixture) {
    this.#fixture = fixture;
    const { juteMaxBufferBytes, authentication } = fixture.config;
    const mayAlwaysClose =
      fixture.kind.name === 'throttled' || authentication.requiredSchemes.length > 0;
    this.#rules = { frameBytesMax: juteMaxBufferBytes, mayAlwaysClose };
  }

  /** Opens a fuzzed connection, and leaves a turn open. */
  connect(label: string): FuzzClient {
    const client = this.#fixture.connect();
    client.label = label;
    client.conversation = new Conversation(this.#rules);
    // Without a role, the server may close the connection, depending on the other servers.
    client.conversation.mayClose = !this.#fixture.hasRole;
    this.#clients.push(client);
    this.connectionCount++;
    return client;
  }

  /** Registers a message to be sent; it is counted once the server receives it. */
  message(what: string): Message {
    const message: Message = { what, delivery: null };
    this.#messages.push(message);
    return message;
  }

  /** The newest session of a current or earlier connection. */
  get session(): SessionId | null {
    const client = this.#clients.findLast(({ conversation }) => conversation?.session);
    return client?.conversation?.session ?? this.#lostSession;
  }

  /** A client asks to resume this session, so its current connection may be closed. */
  onSessionNamed({ hi, lo }: SessionId): void {
    for (const { conversation } of this.#clients) {
      const session = conversation?.session ?? null;
      if (session?.hi === hi && session.lo === lo && conversation !== null) {
        conversation.mayClose = true;
      }
    }
  }

  beforeRoleEnds(): void {
    for (const { conversation } of this.#clients) {
      if (conversation !== null) conversation.mayClose = true;
    }
  }

  /** Checks the connection's memory use now, while it may still have work queued. */
  expectBounded({ connection }: FuzzClient): void {
    expectBounded(connection, this.#rules.frameBytesMax);
  }

  /** Unblocks the log and the clients, checks that all is answered, and closes the connections. */
  settle(beforeHangUp?: () => void): void {
    const fixture = this.#fixture;
    fixture.isLogStuck = false;
    for (const client of this.#clients) client.startReading();
    fixture.run();
    beforeHangUp?.();
    for (const client of this.#clients) this.#settleOne(client);
    if (this.#clients.length > 0) fixture.run();
    this.#clients = [];
    for (const { delivery } of this.#messages.splice(0)) {
      if (delivery === null) continue;
      this.cells.add(delivery);
      this.inputCount++;
    }
  }

  #settleOne(client: FuzzClient): void {
    const { connection, conversation } = client;
    const isServed = this.#fixture.hasRole || client.label === 'read-only mode';
    if (isServed && !client.isOver) {
      const { state } = connection;
      expectThat(state !== 'connecting', () => 'A session is neither opened nor refused at rest');
      if (state === 'open') conversation?.onRest();
      this.#lostSession = conversation?.session ?? this.#lostSession;
    }
    client.hangUp();
  }
}
