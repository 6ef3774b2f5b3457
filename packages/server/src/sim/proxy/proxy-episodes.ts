/**
 * Defines the episodes of a proxy run. Each checks what docs/guides/proxy.md promises for it. The
 * checkers of order, watches, identities and expired sessions observe every episode.
 */

import { utf8Encode } from '@zabra/protocol';
import { Control } from '../../peer/api/proxy-frames.ts';
import { expectThat } from '../checkers/violation.ts';
import { hostOf } from '../world/member-config.ts';
import { PROXY_HOST, USER_PREFIX } from './guest.ts';
import type { ProxyStage, Sighting } from './proxy-stage.ts';
import { Thief } from './thief.ts';
import { vandalize } from './vandal.ts';

const UNNOTICED = 'A planned stop causes no disconnection and no error';
const SHORT = 'A planned stop pauses a client for at most a sixth of its session timeout';
const UNDONE = 'A move that fails before the claim is undone';
const BALANCED = 'A rolling update ends balanced';
const NOT_INVENTED = 'The proxy keeps no session alive';
const KEPT = 'The clients of a silent member reconnect at once, and keep their sessions';
const STOPS = 'A planned stop ends';

/** Less than any wait for a silent member. */
const RECONNECT_MS_MAX = 1000;
const STOP_MS_MAX = 60_000;
/** Three attempts at the way home, and the next ping of an idle client. */
const HOMEWARD_MS_MAX = 100_000;

/** Returns a check that no client has noticed anything since this call. */
function witness({ guests }: ProxyStage, property: string): () => void {
  const countsOf = () => guests.map((guest) => guest.resident.disconnectCount + guest.lostCount);
  const before = countsOf();
  for (const guest of guests) guest.waitMsMax = 0;
  return () => {
    const index = countsOf().findIndex((count, at) => count !== before[at]);
    expectThat(index < 0, property, `client ${guests[index]?.resident.id} has noticed`);
  };
}

/** Stops a member while all clients have requests in flight. */
function stop({ stage, guests }: ProxyStage, sid: number): void {
  const { prng, clock } = stage;
  const everyUs = prng.pick([10_000, 60_000]);
  for (const resident of [...guests.map((guest) => guest.resident), ...stage.residents]) {
    resident.work(everyUs, clock.nowUs + 250_000);
  }
  stage.run(prng.below(50));
  stage.note(`server ${sid} is stopped`);
  stage.server(sid).stop();
  const hasEnded = stage.runUntil(() => !stage.server(sid).isRunning, STOP_MS_MAX);
  expectThat(hasEnded, STOPS, () => stage.describe());
}

function rollingUpdate(scene: ProxyStage): void {
  const { stage, guests, proxy } = scene;
  const expectUnnoticed = witness(scene, UNNOTICED);
  for (const sid of stage.sids.toReversed()) {
    stop(scene, sid);
    stage.run(stage.prng.below(500));
    scene.settle();
  }
  if (stage.prng.chance(1, 3) && stage.pingers.length === 0) {
    const counts = () => proxy.machine?.status().connectionCounts ?? [];
    const isEven = () => Math.max(...counts()) - Math.min(...counts()) <= 1;
    // A client that has reconnected has another home.
    const isFirst = guests.every(({ resident }) => resident.disconnectCount === 0);
    if (isFirst) expectThat(stage.runUntil(isEven, HOMEWARD_MS_MAX), BALANCED, () => `${counts()}`);
  }
  scene.settle();
  expectUnnoticed();
  for (const { waitMsMax, resident } of guests) {
    const found = `client ${resident.id} waited ${waitMsMax} ms of ${resident.timeoutMs}`;
    expectThat(waitMsMax <= resident.timeoutMs / 6, SHORT, found);
  }
}

/** Calls back once, at some frame of one of these kinds. */
function strikeAt(
  scene: ProxyStage,
  kinds: readonly number[],
  strike: (at: Sighting) => void,
): void {
  const { prng, clock, plan } = scene.stage;
  const kind = prng.pick(kinds);
  let skipCount = prng.below(2);
  scene.onControl = (sighting) => {
    if (sighting.frame.kind !== kind || skipCount-- !== 0) return;
    clock.after(1 + prng.below(2 * plan.net.latencyUsMax), () => strike(sighting));
  };
}

/** Any fault at any step of a move. */
function troubledMove(scene: ProxyStage): void {
  const { stage, proxy } = scene;
  const { prng, net, sids, leaderSid } = stage;
  const ms = 1 + prng.below(prng.pick([200, 3000, 15_000]));
  strikeAt(scene, Object.values(Control).slice(0, Control.ARRIVED), (at) => {
    const sid = prng.pick([at.sid, at.sid, leaderSid, prng.pick(sids)]);
    const faults: Record<string, () => void> = {
      'is killed': () => stage.server(sid).kill(),
      'loses power': () => stage.server(sid).cutPower(),
      freezes: () => stage.server(sid).pause(ms * 1000),
      'is stopped too': () => stage.server(sid).stop(),
      'is cut off from the members': () => stage.separate([sid], sids),
      'cannot reach the proxy': () => net.block(hostOf(sid), PROXY_HOST),
      'cannot hear the proxy': () => net.block(PROXY_HOST, hostOf(sid)),
      'loses this connection': () => at.from.connection.cut(prng.below(5000), prng.below(5000)),
      'sees the proxy freeze': () => proxy.pause(ms * 1000),
      'sees the proxy die': () => proxy.kill(),
    };
    const [what, inject] = prng.pick(Object.entries(faults));
    stage.note(`at frame ${at.frame.kind}, server ${sid} ${what} (${ms} ms)`);
    scene.isDelayed = what.includes('cannot');
    inject();
    stage.clock.after(ms * 1000, () => net.heal());
  });
  stop(scene, prng.pick(sids));
  stage.run(ms);
  // A second stop must be over before the members are started.
  stage.run(stage.syncLimitMs);
  scene.settle();
}

/** The first members that a connection tries fail after READY, or get an altered state. */
function failedTarget(scene: ProxyStage): void {
  const { stage } = scene;
  const { prng } = stage;
  const expectUnnoticed = witness(scene, UNDONE);
  const isAltered = prng.chance(1, 2);
  let count = 1 + prng.below(4);
  scene.onControl = ({ frame, from, bytes }) => {
    if (frame.kind !== Control.STATE || from.host !== PROXY_HOST || count-- <= 0) return;
    if (!isAltered) return from.connection.cut(prng.below(50_000), 0);
    const name = utf8Encode(USER_PREFIX);
    const at = bytes.findIndex((_, start) => name.every((byte, i) => bytes[start + i] === byte));
    bytes[at] = 'q'.charCodeAt(0);
  };
  stop(scene, prng.pick(stage.sids));
  scene.settle();
  expectUnnoticed();
}

/** Thieves race the proxy with the states that they see, or present them later. Vandals join. */
function theft(scene: ProxyStage): void {
  const { stage } = scene;
  const { prng, sids, clock } = stage;
  const stopped = prng.pick(sids);
  const expectUnnoticed = witness(scene, UNNOTICED);
  const thieves = sids.filter((sid) => sid !== stopped).map((sid) => new Thief(stage.world, sid));
  const waiting = [...thieves];
  stage.run(200);
  scene.onControl = ({ frame, from }) => {
    if (frame.kind !== Control.STATE || from.host === PROXY_HOST) return;
    const thief = waiting.pop();
    if (thief !== undefined) for (const sid of sids) vandalize(stage.world, sid, frame.payload);
    const afterUs = 1 + prng.below(prng.pick([100, 50_000, 500_000]));
    clock.after(afterUs, () => thief?.present(frame.payload));
  };
  stop(scene, stopped);
  stage.run(1000);
  for (const thief of thieves) thief.leave();
  scene.settle();
  expectUnnoticed();
}

/** The proxy freezes, or its host is suspended, while replies are on their way to it. */
function pausedProxy(scene: ProxyStage): void {
  const { stage, proxy } = scene;
  const { prng, plan } = stage;
  if (stage.pingers.length === 0) scene.addPinger(2 * plan.tickTimeMs);
  stage.run(500 + prng.below(100));
  const isShort = prng.chance(1, 3);
  const ms = 1 + prng.below(plan.tickTimeMs * (isShort ? 1.2 : 8));
  const expectUnnoticed = witness(scene, 'A short pause of the proxy disconnects nobody');
  stage.note(`the proxy is paused for ${ms} ms`);
  scene.onForwarded = prng.chance(1, 2) ? () => proxy.pause(ms * 1000) : () => proxy.suspend(ms);
  stage.run(ms + 100);
  scene.settle();
  if (isShort) expectUnnoticed();
}

/** A member hangs. Its clients reconnect in time, as they would without the proxy. */
function silentMember(scene: ProxyStage): void {
  const { stage, guests } = scene;
  const { prng, plan, sids } = stage;
  // The observers of a follower would be lost with it.
  const sid = plan.hasObserverMasters && plan.observerCount > 0 ? sids.length : prng.pick(sids);
  const sessions = guests.map(({ resident }) => resident.session);
  for (const guest of guests) guest.absentMsMax = 0;
  const ms = 22 * plan.tickTimeMs;
  stage.note(`server ${sid} is silent for ${ms} ms`);
  if (prng.chance(1, 2)) stage.server(sid).pause(ms * 1000);
  else stage.server(sid).cutPower();
  stage.run(ms);
  const lost = sessions.find((session) => scene.expired.has(session));
  expectThat(lost === undefined, KEPT, `session ${lost}`);
  const absentMs = Math.max(...guests.map(({ absentMsMax }) => absentMsMax));
  expectThat(absentMs < RECONNECT_MS_MAX, KEPT, `a client took ${absentMs} ms to reconnect`);
  scene.settle();
}

/** A client hangs away from its home. Its session must expire as it would without the proxy. */
function hungClient(scene: ProxyStage): void {
  const { stage } = scene;
  const { prng, plan, sids } = stage;
  const timeoutMs = 12 * plan.tickTimeMs;
  const hung = sids.map(() => scene.addGuest(timeoutMs).resident);
  scene.settle();
  stop(scene, prng.pick(sids));
  scene.settle();
  const sessions = hung.map(({ session }) => session);
  for (const { host } of hung) stage.net.block(host, PROXY_HOST);
  const isOver = () => sessions.every((session) => scene.expired.has(session));
  const limitMs = timeoutMs + plan.tickTimeMs + 1500;
  expectThat(stage.runUntil(isOver, limitMs), NOT_INVENTED, `after ${limitMs} ms`);
  scene.settle();
}

export const PROXY_EPISODES = {
  rollingUpdate,
  troubledMove,
  failedTarget,
  theft,
  pausedProxy,
  silentMember,
  hungClient,
};
