/**
 * Runs a batch against a server with its healthy sessions. It puts connections into the state of
 * each visit, delivers the inputs split and merged, and runs the healthy sessions in between. All
 * invariants are checked after each visit and each batch.
 */

import { Audit } from './audit.ts';
import { Fixture } from './fixture.ts';
import { FuzzedConnections } from './connections.ts';
import { expectThat } from './finding.ts';
import type { FuzzClient } from './fuzz-client.ts';
import { HealthySessions } from './healthy.ts';
import type { Batch, Input, Visit } from './input.ts';
import { Janitor } from './janitor.ts';
import { fillIn } from './marks.ts';
import { observe } from './observe.ts';
import { Reports } from './reports.ts';
import { SESSION_MS_MAX, type ServerKind, TICK_MS } from './servers.ts';
import { type Stage, type State, stateOf } from './states.ts';

/** States in which the server stays without a role between connections. */
const NEEDS_NO_ROLE: ReadonlySet<string> = new Set(['not serving', 'read-only mode']);

type Bytes = Uint8Array<ArrayBuffer>;

const NOTHING: Bytes = new Uint8Array(0);

export class ServerUnderTest {
  readonly fixture: Fixture;
  readonly audit: Audit;
  readonly healthy: HealthySessions;
  readonly connections: FuzzedConnections;
  readonly reports: Reports;
  mutatedCount = 0;
  /** The longest turn of the last batch, capped at the CPU time used. */
  longestTurnMs = 0;
  readonly #janitor: Janitor;

  constructor(kind: ServerKind) {
    this.fixture = new Fixture(kind);
    this.reports = new Reports(this.fixture);
    this.audit = new Audit(this.fixture);
    this.connections = new FuzzedConnections(this.fixture);
    this.#janitor = new Janitor(this.fixture, kind.bigBytes);
    this.healthy = new HealthySessions(this.fixture);
    this.fixture.onSecond = () => this.#keepAlive();
    this.audit.expectExplained();
  }

  /** Throws a Finding, or whatever the server throws. */
  run(batch: Batch): void {
    this.longestTurnMs = 0;
    this.#janitor.setStage();
    for (const visit of batch) this.#measured(() => this.#visit(visit));
    this.#measured(() => this.#finish());
  }

  /** Caps the turn time at the CPU time, to exclude time spent suspended or waiting. */
  #measured(run: () => void): void {
    const began = process.cpuUsage();
    this.fixture.longestTurnMs = 0;
    run();
    const { user, system } = process.cpuUsage(began);
    const turnMs = Math.min(this.fixture.longestTurnMs, (user + system) / 1000);
    this.longestTurnMs = Math.max(this.longestTurnMs, turnMs);
  }

  #visit({ state: name, inputs }: Visit): void {
    const state = stateOf(name);
    let client: FuzzClient | null = null;
    let carried = NOTHING;
    let left = 0;
    for (const input of inputs) {
      if (input.healthy >= 0 && this.fixture.hasRole) this.healthy.act(input.healthy);
      if (client === null || this.#mustEnter(client, state, left, input)) {
        client = this.#enter(state, input);
        carried = NOTHING;
        left = state.burst;
      }
      carried = this.#send(client, input, carried, state.burst > 0);
      left--;
      if (state.burst === 0) for (let turn = 0; turn < input.turns; turn++) this.fixture.turn();
      expectThat(this.fixture.peer.ready.exit === null, () => 'The server wants to end');
    }
    if (client !== null && carried.length > 0) {
      this.fixture.openTurn();
      client.feed(carried);
    }
    this.connections.settle(() => {
      const isConnected = client?.isOver === false && client.connection.state === 'open';
      if (isConnected && this.fixture.hasRole) this.reports.expectLists();
    });
    if (!this.fixture.hasRole) this.#regainRole();
    this.healthy.expectRest();
  }

  /** Whether to re-enter the state. `left` is how many more inputs a transient state accepts. */
  #mustEnter(client: FuzzClient, state: State, left: number, input: Input): boolean {
    if (client.isOver || (state.burst > 0 && left <= 0)) return true;
    return input.isFresh && observe(client, this.fixture.hasRole) !== state.name;
  }

  #enter(state: State, input: Input): FuzzClient {
    const { fixture } = this;
    this.connections.settle();
    if (!fixture.hasRole && !NEEDS_NO_ROLE.has(state.name)) this.#regainRole();
    const stage: Stage = {
      fixture,
      variation: input.bytes.length,
      connect: (label) => this.connections.connect(label),
      beforeRoleEnds: () => this.#beforeRoleEnds(),
    };
    return state.enter(stage);
  }

  /** Returns the bytes that are held back for the next input. */
  #send(client: FuzzClient, input: Input, carried: Bytes, isBurst: boolean): Bytes {
    const { fixture } = this;
    const message = this.connections.message(input.what);
    if (input.isMutated) this.mutatedCount++;
    const { bytes, session } = fillIn(input.bytes, this.connections.session);
    if (session !== null) this.connections.onSessionNamed(session);
    const whole = new Uint8Array(carried.length + bytes.length);
    whole.set(carried);
    whole.set(bytes, carried.length);
    const end = Math.max(carried.length, whole.length - input.kept);
    let at = 0;
    for (const cut of [...input.cuts, bytes.length]) {
      const next = Math.min(Math.max(at, carried.length + cut), end);
      fixture.openTurn();
      client.feed(whole.subarray(at, next), message);
      at = next;
      if (input.isSlow && !isBurst) fixture.closeTurn();
    }
    this.connections.expectBounded(client);
    return whole.slice(end);
  }

  /** Pings as real clients do, unless the server has no role. */
  #keepAlive(): void {
    if (!this.fixture.hasRole) return;
    this.healthy.keepAlive();
    this.#janitor.keepAlive();
  }

  #beforeRoleEnds(): void {
    this.fixture.run();
    this.healthy.expectRest();
    this.healthy.letGo();
    this.#janitor.letGo();
    this.connections.beforeRoleEnds();
  }

  #regainRole(): void {
    this.fixture.regainRole();
    this.healthy.comeBack();
    this.#janitor.comeBack();
    // Clients that stayed connected have not pinged, and the next loss may follow at once.
    this.#keepAlive();
    this.fixture.run();
  }

  #finish(): void {
    this.fixture.pass(SESSION_MS_MAX + 2 * TICK_MS);
    this.healthy.expectRest();
    this.audit.expectExplained();
    this.reports.expectAll();
    this.#janitor.cleanUp(this.audit.ledger);
    this.audit.expectExplained();
    this.audit.expectNothingLeft();
  }
}
