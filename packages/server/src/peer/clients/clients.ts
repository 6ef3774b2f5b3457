/**
 * Creates and connects the objects that serve the client port. A client sends either a four-letter
 * word, or a handshake followed by requests, which are answered in arrival order
 * (client-protocol.md 2, 6 and 12). This file does not depend on consensus or storage.
 */

// oxlint-disable import/max-dependencies -- this file wires the parts together
import type { ConnectRequest, FrameFault, Id } from '@zabra/protocol';
import { foreignProtocol, JuteReader, OpCode, readConnectRequest } from '@zabra/protocol';
import { RequestKind } from '../../ops/table.ts';
import type { LiveConfig } from '../api/commands.ts';
import type { ServerContext } from '../context/server-context.ts';
import { WrongProtocolLog } from '../context/wrong-protocol-log.ts';
import { Admission } from './admission.ts';
import { Authentication } from './authentication.ts';
import { BoundSessions } from './bound-sessions.ts';
import { ClientConnection, type ConnectionOwner, Wait } from './client-connection.ts';
import { ClientConnections } from './client-connections.ts';
import { ClientListener } from './client-listener.ts';
import { ClientService } from './client-service.ts';
import { Handshake } from './handshake.ts';
import { PausedClients } from './paused-clients.ts';
import { LocalSessions } from './local-sessions.ts';
import { ProxiedClients } from './proxied-clients.ts';
import { Scheduler } from './scheduler.ts';
import { Requests } from './requests.ts';
import { SessionLeases } from './session-leases.ts';
import { type WordAnswer, WordWriter } from './word-writer.ts';
import type { WriteSequencer } from './write-sequencer.ts';

/** Answers a four-letter word, given the bytes after it; null for an unknown word. */
export type AnswerWord = (word: string, tail: Uint8Array) => WordAnswer | null;

const NO_LEADER = 'this server has had no leader for syncLimit, or for zabra.keepClientsMs';

export class Clients implements ConnectionOwner {
  readonly ready: ServerContext['ready'];
  readonly stats: ServerContext['stats'];
  readonly state: ServerContext['state'];
  readonly service = new ClientService();
  readonly listener: ClientListener;
  readonly sessions: BoundSessions;
  readonly leases: SessionLeases;
  /** The local sessions. */
  readonly locals: LocalSessions;
  readonly requests: Requests;
  readonly paused: PausedClients;
  readonly proxied: ProxiedClients;
  readonly #server: ServerContext;
  readonly #answer: AnswerWord;
  readonly #words: WordWriter;
  readonly #authentication: Authentication;
  readonly #handshake: Handshake;
  readonly #connections: ClientConnections;
  readonly #scheduler: Scheduler;
  readonly #strangers: WrongProtocolLog;
  readonly #reader: JuteReader;
  readonly #goOn = (connection: ClientConnection): void => this.requests.goOn(connection);
  #lastId = 0;

  constructor(server: ServerContext, answerWord: AnswerWord) {
    this.ready = server.ready;
    this.stats = server.stats;
    this.state = server.state;
    this.#server = server;
    this.#answer = answerWord;
    this.#words = new WordWriter(server.ready);
    this.#strangers = new WrongProtocolLog(server);
    this.#reader = new JuteReader(server.config.juteMaxBufferBytes);
    this.listener = new ClientListener(server);
    const connections = new ClientConnections(server);
    const locals = new LocalSessions(server);
    const leases = new SessionLeases(server, connections, locals);
    const sessions = new BoundSessions(leases, locals);
    const authentication = new Authentication(server);
    const admission = new Admission(server);
    const scheduler = new Scheduler(server, admission, this.service);
    const parts = {
      server,
      service: this.service,
      connections,
      sessions,
      locals,
      authentication,
      admission,
      scheduler,
    };
    const requests = new Requests(parts);
    const paused = new PausedClients(parts, requests);
    this.sessions = sessions;
    this.leases = leases;
    this.locals = locals;
    this.requests = requests;
    this.paused = paused;
    this.#authentication = authentication;
    this.#connections = connections;
    this.#scheduler = scheduler;
    this.#handshake = new Handshake({ server, sessions, locals, scheduler, requests });
    this.proxied = new ProxiedClients(parts, requests);
    requests.opener = this.#handshake;
    requests.onControl = (...frame) => this.proxied.onFrame(...frame);
  }

  /** Null while this server is not serving clients. */
  get order(): WriteSequencer | null {
    return this.service.order;
  }

  /** See `Scheduler.totalWork`. */
  get totalWork(): number {
    return this.#scheduler.totalWork;
  }

  /** A proxy's own connection is no client. */
  get connectionCount(): number {
    return this.#connections.count - this.proxied.rosters.count;
  }

  /** The probability, from 0 to 1, that a connecting session is refused. */
  get dropProbability(): number {
    return this.#handshake.dropProbability;
  }

  connections(): IterableIterator<ClientConnection> {
    return this.#connections.values();
  }

  connection(id: number): ClientConnection | undefined {
    return this.#connections.get(id);
  }

  /** `proven`: the client's TLS identities; null without TLS. */
  onOpen(
    remoteHost: string,
    remotePort: number,
    proven: readonly Id[] | null = null,
  ): ClientConnection {
    const { juteMaxBufferBytes } = this.#server.config;
    const now = this.#server.nowMs();
    const id = ++this.#lastId;
    const connection = new ClientConnection(
      this,
      id,
      remoteHost,
      remotePort,
      juteMaxBufferBytes,
      now,
    );
    connection.isSecure = proven !== null;
    this.#authentication.onOpen(connection, proven);
    this.#connections.add(connection);
    return connection;
  }

  onBytes(id: number, buffer: Uint8Array, start: number, end: number): void {
    const connection = this.#connections.get(id);
    if (connection === undefined || connection.state === 'closing') return;
    const scheduler = this.#scheduler;
    const { reader } = connection;
    connection.heardMs = this.#server.nowMs();
    this.stats.bytesReceived += end - start;
    const { ledger, evictor } = this.#server.overload;
    ledger.onInput(connection, end - start);
    if (!evictor.admitsInput(connection, end - start)) return;
    if (connection.state === 'open') scheduler.beforeInput(connection, end - start);
    reader.push(buffer, start, end);
    // Its requests wait, but any input shows that the client is alive.
    const { wait } = connection;
    if (wait >= Wait.UNREAD || wait === Wait.LEADER) this.keepAlive(connection);
    const isPart = reader.bytesHeld > 0 && !reader.paused;
    if (!isPart || this.requests.admits(connection, reader.bytesHeld))
      scheduler.afterInput(connection);
  }

  /** From ConnectionOwner. */
  onEvents(connection: ClientConnection): void {
    this.#scheduler.settle(connection);
  }

  /** From ConnectionOwner. */
  onFlooded(connection: ClientConnection): void {
    this.#server.overload.evictor.evictForWork(connection, 'it has too many watch events');
  }

  onClosed(id: number): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return;
    this.#scheduler.submitRemaining(connection, this.#goOn);
    connection.onDisconnected();
    this.#connections.remove(connection);
    this.leases.forget(connection);
    if (connection.isProxied) this.proxied.forget(connection);
    this.#words.onClosed(connection);
    this.sessions.forget(connection);
    this.state.removeWatcher(connection);
    this.requests.admission.dropQueue(connection);
  }

  /** From ConnectionOwner: the first frame is a ConnectRequest. */
  onConnect(connection: ClientConnection, buffer: Uint8Array, start: number, end: number): void {
    const r = this.#reader.reset(buffer, start, end);
    const request: ConnectRequest = readConnectRequest(r);
    if (!r.failed) {
      if (!this.proxied.takes(connection, request) && this.#connections.admitsOrdinary(connection))
        this.#handshake.onConnectRequest(connection, request);
      return;
    }
    const what = `its ConnectRequest of ${end - start} bytes is truncated`;
    this.#connections.fault(connection, `Closing ${connection.address}: ${what}`);
  }

  /** From ConnectionOwner: an invalid length. Before the handshake it may be a four-letter word. */
  onFrameError(
    connection: ClientConnection,
    reason: FrameFault,
    length: number,
    tail: Uint8Array,
  ): void {
    if (connection.state === 'new' && reason === 'oversized') {
      if (!this.#connections.admitsOrdinary(connection)) return;
      const word = String.fromCharCode(
        (length >>> 24) & 0xff,
        (length >>> 16) & 0xff,
        (length >>> 8) & 0xff,
        length & 0xff,
      );
      // A four-letter word counts as a packet, which is visible when it lists connections.
      connection.packetsReceived++;
      this.stats.packetsReceived++;
      const answer = this.#answer(word, tail);
      if (answer !== null) {
        this.#connections.log.onWord(word, connection);
        this.#words.answer(connection, answer, this.#server.nowMs());
        return;
      }
      const spoken = foreignProtocol(length);
      if (spoken !== null) {
        const kind = connection.isSecure ? 'secureClient' : 'client';
        this.#strangers.onHeard(kind, connection.remoteHost, spoken);
        this.#connections.fault(connection, null);
        return;
      }
    }
    this.#onBadLength(connection, length);
  }

  /** From ConnectionOwner. An error reply to anything but a write could go unnoticed. */
  onSkipped(connection: ClientConnection, head: Uint8Array, length: number): boolean {
    const r = this.#reader.reset(head, 0, head.length);
    const [xid, opcode] = [r.int(), r.int()];
    const isWrite = this.#server.state.operations.kindOf(opcode) === RequestKind.WRITE;
    if (connection.state === 'open' && xid >= 0 && isWrite && opcode !== OpCode.closeSession)
      return this.requests.onOversized(connection, head, length);
    this.#onBadLength(connection, length);
    return false;
  }

  #onBadLength(connection: ClientConnection, length: number): void {
    const limit = this.#server.config.juteMaxBufferBytes;
    this.#connections.fault(
      connection,
      `Len error. A message from ${connection.address} with advertised length of ${length} is ` +
        'either a malformed message or too large to process ' +
        `(length is greater than jute.maxbuffer=${limit})`,
    );
  }

  /**
   * Applies new settings. A connection whose login no longer grants the same is closed, so that its
   * client logs in again under the new rules; its session remains. Returns their number.
   */
  reload(next: LiveConfig): number {
    const { config, state } = this.#server;
    const grantsOf = ({ identities, saslUser }: ClientConnection): string =>
      this.#authentication.grantsText(identities, saslUser);
    const open = [...this.connections()].filter(({ isClosed }) => !isClosed);
    const before = open.map(grantsOf);
    const { auditEnabled, authentication, fourLetterWords, superDigest } = next;
    const limits = { maxClientCnxns: next.maxClientCnxns, maxCnxns: next.maxCnxns };
    Object.assign(config, limits, { auditEnabled, authentication, fourLetterWords, superDigest });
    state.database.providers.configure(superDigest, authentication.schemes);
    this.requests.audit.onConfigured();
    const changed = open.filter((connection, index) => grantsOf(connection) !== before[index]);
    for (const connection of changed) connection.close('login_changed');
    return changed.length;
  }

  /** A serving role has ended; new clients wait for the next one until `untilMs`. */
  awaitRole(untilMs: number): void {
    this.#handshake.awaitRole(untilMs);
  }

  /** The server is stopping: it takes no more input from sessions, and accepts no new ones. */
  stopReading(): void {
    this.#scheduler.isFinal = true;
    for (const connection of this.#connections.values()) {
      if (connection.state !== 'open') continue;
      connection.pauseReading = true;
      this.ready.touch(connection);
    }
  }

  /** Closes all connections when a role ends. Replies already written may still be sent. */
  closeAll(reason: string, isGraceful = false): void {
    this.service.close();
    this.requests.forgetAll();
    this.#connections.closeAll(reason, isGraceful);
    this.paused.discard();
  }

  /**
   * Closes the connections that have waited since `sinceMs`, while the role goes on. Paused ones
   * count as waiting, because their requests are not even read.
   */
  sendAway(why: string, sinceMs: number): void {
    let count = 0;
    for (const connection of this.#connections.values()) {
      const { session, state, queue, isWithheld, isClosed } = connection;
      const isLate = (queue.peek()?.receivedMs ?? Number.POSITIVE_INFINITY) <= sinceMs;
      const isHeldUp = session !== null && (isLate || isWithheld || this.service.isPaused);
      if (isClosed || (!isHeldUp && state !== 'connecting')) continue;
      connection.close('not_serving');
      count++;
    }
    if (count === 0) return;
    this.#server.log('info', 'NIOServerCnxn', `Closed ${count} client connections: ${why}`);
  }

  /** Runs timers and deferred reads. Called once per turn, before output is sent. */
  endTurn(): void {
    this.#connections.tick((connection) => this.keepAlive(connection));
    this.#words.tick(this.#server.nowMs());
    this.locals.expire((hi, lo) => this.requests.onSessionClosed(hi, lo));
    this.#handshake.tick();
    if (this.paused.isOverdue) this.closeAll(NO_LEADER);
    if (!this.service.isHeld) this.requests.resume();
    this.#scheduler.endTurn(this.#goOn);
    this.proxied.tick();
    if (this.state.deliverEvents(this.#server.nowMs())) this.ready.wantsTurn = true;
  }

  /** Charges the output of this turn. */
  boundOutputs(): void {
    for (const output of this.ready.outputs) {
      if (output.lane === 'client') this.#scheduler.settle(output as ClientConnection);
    }
  }

  /** Counts the client as active, although no request of it is handled. */
  keepAlive({ session }: ClientConnection): void {
    if (session === null) return;
    const { hi, lo, timeoutMs } = session;
    session.activeMs = this.#server.nowMs();
    if (!this.locals.touch(hi, lo, timeoutMs)) this.order?.touch(session, OpCode.ping);
  }
}
