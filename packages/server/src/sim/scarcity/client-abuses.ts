/**
 * The ways in which clients exhaust a server in a scarcity run: they flood, stall and hoard. Each
 * keeps within the documented limits, and stops after a budget of bytes so that runs stay short.
 */

import { CreateMode, ErrorCode, OpCode } from '@zabra/protocol';
import { type SimWorld, TLS_HOST_PREFIX } from '../world/sim-net.ts';
import * as m from './messages.ts';
import { type Message, type OnReply, RawClient, type RequestObserver } from './raw-client.ts';

export interface AbuseContext extends SimWorld {
  readonly sid: number;
  /** How much memory the client would take if nothing stopped it. */
  readonly demandBytes: number;
  /** The data of the largest request. */
  readonly largeBytes: number;
  readonly isOver: () => boolean;
  readonly observer: RequestObserver;
  /** A new path below `HEAP`. */
  newPath(length: number): string;
  /** The paths whose creation was refused. */
  readonly refused: Set<string>;
  /** Idle clients. They are light, so their memory returns only when the operator stops them. */
  readonly crowd: RawClient[];
}

const HOST = '10.0.2.2';
const RETRY_US = 300_000;

/** Connects, and calls `begin`. Comes back with its session if the server disconnects it. */
function keepConnected(
  context: AbuseContext,
  begin: (client: RawClient) => void,
  earlier: RawClient | null = null,
) {
  const host = context.prng.chance(1, 4) ? `${TLS_HOST_PREFIX}1` : HOST;
  const client = new RawClient(context, host, context.sid, earlier);
  client.observer = context.observer;
  client.onSession = () => begin(client);
  client.onEnded = () =>
    context.clock.after(RETRY_US + context.prng.below(RETRY_US), () => {
      if (!context.isOver()) keepConnected(context, begin, client);
    });
}

/** Keeps requests in flight on several connections, until they have moved `bytesMax` together. */
function flood(
  context: AbuseContext,
  bytesMax: number,
  next: () => readonly [Message, number, OnReply?],
): void {
  const depth = context.prng.pick([1, 4, 40]);
  let leftBytes = bytesMax;
  const send = (client: RawClient): void => {
    if (context.isOver() || leftBytes <= 0) return;
    const [message, bytes, onReply] = next();
    leftBytes -= bytes;
    client.ask(message, (code, body) => {
      onReply?.(code, body);
      if (code === ErrorCode.OK) send(client);
      else context.clock.after(RETRY_US, () => send(client));
    });
  };
  for (let count = context.prng.pick([1, 3, 12]); count > 0; count--) {
    keepConnected(context, (client) => times(depth, () => send(client)));
  }
}

function times<T>(count: number, make: () => T): T[] {
  return Array.from({ length: count }, make);
}

function fill(context: AbuseContext, flags: number): void {
  const [bytes, length] = context.prng.pick([
    [context.largeBytes, 0],
    [5000, 0],
    [2500, 0],
    [1500, 1500],
  ] as const);
  flood(context, context.demandBytes, () => {
    const path = context.newPath(length);
    const onReply = (code: number) => code === ErrorCode.SYSTEMERROR && context.refused.add(path);
    return [m.create(path, bytes, flags), bytes + length, onReply];
  });
}

function largeRead({ prng }: AbuseContext): Message {
  const large = m.read(OpCode.getData, m.LARGE);
  const many = m.several(OpCode.multiRead, [large, large, large]);
  return prng.pick([large, large, large, many, m.read(OpCode.getChildren, m.HEAP)]);
}

/** Calls `begin` on enough connections for each to exhaust the memory with `bytes`. */
function startGroup(
  context: AbuseContext,
  bytes: number,
  begin: (client: RawClient) => void,
): void {
  let leftCount = Math.ceil(context.demandBytes / bytes);
  times(Math.min(leftCount, 60), () =>
    keepConnected(context, (client) => leftCount-- > 0 && begin(client)),
  );
}

export const ABUSES = {
  filling: (context: AbuseContext) => fill(context, CreateMode.PERSISTENT),
  leaking: (context: AbuseContext) => fill(context, CreateMode.EPHEMERAL),
  /** Each is small enough for the reserve, and no session owns it. */
  containing(context: AbuseContext) {
    const next = () => m.create(context.newPath(0), 1800, CreateMode.CONTAINER);
    flood(context, Math.min(context.demandBytes, 3 << 20), () => [next(), 1800]);
  },
  /** Likewise, but it fills only the log. */
  permitting(context: AbuseContext) {
    flood(context, Math.min(context.demandBytes, 3 << 20), () => [m.setAcl(m.LARGE, 1800), 1800]);
  },
  batching(context: AbuseContext) {
    const part = () => m.create(context.newPath(40), 1000);
    flood(context, context.demandBytes, () => [m.several(OpCode.multi, times(16, part)), 17_000]);
  },
  rewriting(context: AbuseContext) {
    const bytesMax = Math.min(1.5 * context.demandBytes, 4 << 20);
    flood(context, bytesMax, () => [m.setData(m.LARGE, context.largeBytes), context.largeBytes]);
  },
  failing: (context: AbuseContext) => flood(context, 200, () => [m.erase(m.LARGE, 2 ** 30), 1]),
  reading: (context: AbuseContext) =>
    flood(context, context.demandBytes, () => [largeRead(context), context.largeBytes]),
  stalling: (context: AbuseContext) =>
    startGroup(context, 8 * context.largeBytes, (client) => {
      client.stopReading();
      if (context.prng.chance(1, 2)) client.ask(m.watchTree(m.HEAP));
      times(8, () => client.ask(largeRead(context)));
    }),
  /** Reads between two writes cannot wait for memory. */
  sandwiching: (context: AbuseContext) =>
    startGroup(context, 20 * context.largeBytes, (client) => {
      const write = m.setData(m.HEAP, 0);
      for (const one of [write, ...times(20, () => largeRead(context)), write]) client.ask(one);
      if (context.prng.chance(1, 3)) client.hangUp();
    }),
  uploading: (context: AbuseContext) =>
    startGroup(context, 2 * context.largeBytes, (client) => {
      client.abandon(context.largeBytes, context.prng.pick([10, context.largeBytes - 1]));
    }),
  hoarding(context: AbuseContext) {
    const pathOf = (index: number): string => `/missing/${index}`.padEnd(2000, 'w');
    let [count, leftCount] = [0, context.demandBytes / 1500];
    const hoard = (client: RawClient): void => {
      if (context.isOver() || leftCount-- <= 0) return;
      client.ask(m.read(OpCode.exists, pathOf(count++), true), (code) => {
        if (code === ErrorCode.NONODE) hoard(client);
        else client.ask(m.setWatches([pathOf(count++)]));
      });
    };
    keepConnected(context, (client) => times(20, () => hoard(client)));
  },
  crowding(context: AbuseContext) {
    const prefix = context.prng.pick(['10.0.2.', TLS_HOST_PREFIX]);
    const count = context.demandBytes / (prefix === TLS_HOST_PREFIX ? 80_000 : 10_000);
    const isBrief = context.prng.chance(1, 2);
    times(Math.floor(count), () =>
      context.clock.after(context.prng.below(1_000_000), () => {
        const client = new RawClient(context, `${prefix}9`, context.sid);
        if (isBrief) client.onSession = () => client.hangUp();
        else context.crowd.push(client);
      }),
    );
  },
} as const;

export type AbuseName = keyof typeof ABUSES;
