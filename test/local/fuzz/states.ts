/**
 * How a well-behaved client puts a connection into each state, and which servers have that state.
 * These messages do not count as fuzz inputs.
 */

import { type JuteWriter, OpCode, writeAuthPacket } from '@zabra/protocol';
import type { Fixture } from './fixture.ts';
import { Finding } from './finding.ts';
import {
  bigMultiFrame,
  connectFrame,
  createFrame,
  getDataFrame,
  joined,
  requestFrame,
  type SessionId,
} from './frames.ts';
import type { FuzzClient } from './fuzz-client.ts';
import { BIG_NODE } from './janitor.ts';
import { saslRequest, saslTokens } from './log-in.ts';
import type { StateName } from './observe.ts';
import { BIG_BYTES, type ServerKind } from './servers.ts';

/** The context needed to enter a state. */
export interface Stage {
  readonly fixture: Fixture;
  /** An arbitrary number that selects a variant, such as where a message is cut. */
  readonly variation: number;
  /** Opens a connection whose replies are validated, and leaves a turn open. */
  connect(label: string): FuzzClient;
  /** Prepares the other clients for the server to lose its role. */
  beforeRoleEnds(): void;
}

export interface State {
  readonly name: StateName;
  /** For a state that ends with the turn, the inputs to send in it; 0 if the state persists. */
  readonly burst: number;
  /** The relative frequency of visits to this state. */
  readonly weight: number;
  readonly isOf: (kind: ServerKind) => boolean;
  enter(stage: Stage): FuzzClient;
}

const BURST = 8;
/** For states that buffer input and later process it at once, until the connection closes. */
const KEPT_BURST = 3;
/** Losing a role costs an election, so all of a visit's inputs are sent in that turn. */
const ROLE_BURST = 1000;
const BIG_MULTI_OPS = 120;
const OUTSTANDING = 16;
const ROLE_TURNS_MAX = 1000;
const UNKNOWN_OPCODE = 999;
const TOKENS = saslTokens();
const NO_TOKEN = TOKENS[0] as Uint8Array;
const RIGHT_TOKEN = TOKENS[1] as Uint8Array;
const WRONG_TOKEN = TOKENS[2] as Uint8Array;

const RARE: ReadonlySet<StateName> = new Set([
  // Transfers megabytes for only a few inputs.
  'not reading',
  // The server ignores input in these states.
  'after auth failure',
  'closing',
  'after close',
  'cut',
]);

const isAny = (): boolean => true;
const isThrottled = ({ name }: ServerKind): boolean => name === 'throttled';
/** Whether creating a session needs the quorum; local sessions are created immediately. */
const areAgreed = ({ config }: ServerKind): boolean => config.localSessionsEnabled !== true;
const isFollower = ({ place }: ServerKind): boolean => place === 'follower';
const isReadOnly = ({ config }: ServerKind): boolean => config.readOnlyAfterMs !== undefined;
const isMember = ({ place }: ServerKind): boolean => place !== 'alone';
const hasSasl = ({ config }: ServerKind): boolean =>
  (config.authentication?.saslUsers ?? null) !== null;
const needsSasl = ({ config }: ServerKind): boolean =>
  config.authentication?.requiredSchemes.includes('sasl') === true;
/** Whether a few replies with the big znode exceed a connection's output limit. */
const isRoomy = ({ bigBytes }: ServerKind): boolean => bigBytes >= BIG_BYTES;

export const STATES: readonly State[] = [
  lasting('before connect', isAny, (stage) => stage.connect('')),
  lasting('connect half received', isAny, (stage) => {
    const client = stage.connect('');
    const frame = connectFrame(null);
    client.feed(frame.subarray(0, 1 + (stage.variation % (frame.length - 1))));
    return client;
  }),
  keeping('session being created', areAgreed, (stage) => {
    const client = stage.connect('');
    client.feed(connectFrame(null, true));
    return client;
  }),
  keeping(
    'session being renewed',
    (kind) => isFollower(kind) && areAgreed(kind),
    (stage) => renewing(stage, 'session being renewed'),
  ),
  lasting('open', isAny, (stage) => opened(stage, '')),
  lasting('open, read-only wanted', isAny, (stage) => opened(stage, 'open, read-only wanted')),
  lasting('resumed', isAny, (stage) => {
    const client = renewing(stage, 'resumed');
    stage.fixture.run();
    authenticate(stage.fixture, client);
    return client;
  }),
  lasting('inside a frame', isAny, (stage) => {
    const frame = getDataFrame(1, '/a/b');
    return saying(stage, '', frame.subarray(0, 1 + (stage.variation % (frame.length - 1))));
  }),
  lasting('inside a big multi', isAny, (stage) => {
    const frame = bigMultiFrame(1, BIG_MULTI_OPS, false);
    const part = frame.subarray(0, 100 + (stage.variation % (frame.length - 101)));
    return saying(stage, 'inside a big multi', part);
  }),
  lasting('behind a write', isAny, (stage) => waiting(stage, '', createFrame(1, '/w'))),
  lasting('behind a big multi', isAny, (stage) => {
    const frame = bigMultiFrame(1, BIG_MULTI_OPS, stage.variation % 2 === 0);
    return waiting(stage, 'behind a big multi', frame);
  }),
  lasting('held', isThrottled, (stage) => {
    const filler = opened(stage, '');
    const client = opened(stage, '');
    stage.fixture.isLogStuck = true;
    filler.feed(joined([1, 2, 3, 4].map((xid) => createFrame(xid, `/w${xid}`))));
    client.feed(getDataFrame(1, '/a'));
    stage.fixture.closeTurn();
    return client;
  }),
  keeping('throttled', isThrottled, (stage) => {
    const client = opened(stage, '');
    stage.fixture.isLogStuck = true;
    stage.fixture.openTurn();
    const frames = Array.from({ length: OUTSTANDING }, (_, xid) => createFrame(xid, `/w${xid}`));
    client.feed(joined(frames));
    return client;
  }),
  keeping('not reading', isRoomy, (stage) => {
    const client = opened(stage, '');
    client.stopReading();
    stage.fixture.openTurn();
    client.feed(joined([1, 2, 3].map((xid) => getDataFrame(xid, BIG_NODE))));
    return client;
  }),
  lasting('SASL in progress', hasSasl, (stage) =>
    saying(stage, 'SASL in progress', saslRequest(1, NO_TOKEN)),
  ),
  lasting(
    'SASL failed',
    (kind) => hasSasl(kind) && !needsSasl(kind),
    (stage) => {
      const tokens = [saslRequest(1, NO_TOKEN), saslRequest(2, WRONG_TOKEN)];
      return saying(stage, 'SASL failed', joined(tokens));
    },
  ),
  lasting('must authenticate', needsSasl, (stage) => opened(stage, 'must authenticate')),
  passing('after auth failure', isAny, (stage) => {
    const auth = new TextEncoder().encode('x');
    const packet = requestFrame(1, OpCode.auth, (w: JuteWriter) =>
      writeAuthPacket(w, { type: 0, scheme: 'nobody', auth }),
    );
    return saying(stage, 'after auth failure', packet);
  }),
  lasting('closing', isAny, (stage) => waiting(stage, '', requestFrame(1, OpCode.closeSession))),
  passing('after close', isAny, goodbye),
  passing('cut', isAny, (stage) => saying(stage, '', Uint8Array.of(0xff, 0xff, 0xff, 0xff))),
  { ...passing('role over', isFollower, endRole), burst: ROLE_BURST },
  lasting('not serving', isMember, (stage) => {
    if (stage.fixture.hasRole) {
      stage.beforeRoleEnds();
      stage.fixture.loseRole();
    }
    return stage.connect('');
  }),
  lasting('read-only mode', isReadOnly, (stage) => {
    const { fixture } = stage;
    if (fixture.hasRole) {
      stage.beforeRoleEnds();
      fixture.loseRole();
    }
    fixture.until('read-only mode', () => fixture.peer.status().readOnly);
    const client = stage.connect('read-only mode');
    client.feed(connectFrame(null, true));
    fixture.run();
    return client;
  }),
];

export function stateOf(name: string): State {
  const state = STATES.find((one) => one.name === name);
  if (state === undefined) throw new Error(`There is no state "${name}"`);
  return state;
}

export function statesOf(kind: ServerKind): readonly State[] {
  return STATES.filter(({ isOf }) => isOf(kind));
}

function lasting(name: StateName, isOf: State['isOf'], enter: (stage: Stage) => FuzzClient): State {
  return { name, burst: 0, weight: weightOf(name), isOf, enter };
}

function passing(name: StateName, isOf: State['isOf'], enter: (stage: Stage) => FuzzClient): State {
  return { name, burst: BURST, weight: weightOf(name), isOf, enter };
}

function keeping(name: StateName, isOf: State['isOf'], enter: (stage: Stage) => FuzzClient): State {
  return { ...passing(name, isOf, enter), burst: KEPT_BURST };
}

function weightOf(name: StateName): number {
  return RARE.has(name) ? 1 : 3;
}

/** An idle connection with a new session, authenticated if the server requires it. */
function opened(stage: Stage, label: string): FuzzClient {
  const { fixture } = stage;
  const client = stage.connect(label);
  client.feed(connectFrame(null, label === 'open, read-only wanted'));
  fixture.run();
  if (label !== 'must authenticate' && label !== 'SASL in progress') authenticate(fixture, client);
  return client;
}

function authenticate(fixture: Fixture, client: FuzzClient): void {
  if (!fixture.config.authentication.requiredSchemes.includes('sasl')) return;
  fixture.openTurn();
  client.feed(joined([saslRequest(1, NO_TOKEN), saslRequest(2, RIGHT_TOKEN)]));
  fixture.run();
}

/** An open connection that has sent `bytes` in the current turn. */
function saying(stage: Stage, label: string, bytes: Uint8Array): FuzzClient {
  const client = opened(stage, label);
  stage.fixture.openTurn();
  client.feed(bytes);
  return client;
}

/** An open connection that has sent `bytes`; nothing commits until the state is left. */
function waiting(stage: Stage, label: string, bytes: Uint8Array): FuzzClient {
  const client = opened(stage, label);
  stage.fixture.isLogStuck = true;
  stage.fixture.openTurn();
  client.feed(bytes);
  stage.fixture.closeTurn();
  return client;
}

/** Resumes a disconnected session on a new connection, and leaves a turn open. */
function renewing(stage: Stage, label: string): FuzzClient {
  const before = opened(stage, '');
  const session = before.conversation?.session as SessionId;
  before.hangUp();
  stage.fixture.turn();
  const client = stage.connect(label);
  client.feed(connectFrame(session));
  return client;
}

/** A connection with its final response written, which the server closes when this turn ends. */
function goodbye(stage: Stage): FuzzClient {
  const { fixture, variation } = stage;
  if (variation % 3 === 0) {
    const client = stage.connect('');
    client.feed(Uint8Array.from(Buffer.from('ruok')));
    return client;
  }
  // The others commit on their own sync, at the end of a turn, so no input can follow the reply.
  if (variation % 3 === 1 || fixture.kind.place !== 'leader') {
    return saying(stage, '', requestFrame(1, UNKNOWN_OPCODE));
  }
  const client = opened(stage, '');
  fixture.openTurn();
  client.feed(requestFrame(1, OpCode.closeSession));
  for (let turns = 0; turns < ROLE_TURNS_MAX && !client.isOver; turns++) {
    fixture.openTurn();
    if (client.connection.closeAfterFlush) return client;
    fixture.closeTurn();
  }
  throw new Finding('A closeSession is not answered');
}

/** The server loses its role in this turn, with a write in flight and half a frame received. */
function endRole(stage: Stage): FuzzClient {
  const { fixture, variation } = stage;
  if (!fixture.hasRole) fixture.regainRole();
  const client = opened(stage, 'role over');
  stage.beforeRoleEnds();
  fixture.openTurn();
  const frame = getDataFrame(2, '/a/b');
  client.feed(joined([createFrame(1, '/w'), frame.subarray(0, variation % frame.length)]));
  fixture.closeTurn();
  fixture.breakLinks();
  for (let turns = 0; turns < ROLE_TURNS_MAX; turns++) {
    fixture.openTurn();
    if (!fixture.isServing) return client;
    fixture.closeTurn();
  }
  throw new Finding('A server without its links goes on serving');
}
