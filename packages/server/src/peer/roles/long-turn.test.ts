/**
 * Tests how a leader announces a long event loop turn to its learners, and how long that applies.
 */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { makeZxid, PacketType, writeAckEpochData } from '@zabra/protocol';
import { LONG_TURN_WORK } from '../../ops/base/bulk-work.ts';
import { decodeBeat } from '../../zab/heartbeat.ts';
import { encodeLearnerInfo } from '../../zab/learner-info.ts';
import { ANNOUNCEMENT_MS } from '../../zab/member-pace.ts';
import { lead, written } from '../ensemble-script.test-kit.ts';
import { configOf } from '../fixture-config.test-kit.ts';
import type { FixtureLink } from '../fixture-link.test-kit.ts';
import { MemberFixture } from '../member-fixture.test-kit.ts';

const DETECTION_MS = 1500;

/** The detection time that each PING since the last call has asked for. */
function patiences(link: FixtureLink): (number | undefined)[] {
  const pings = link.packets().filter(({ type }) => type === PacketType.PING);
  return pings.map(({ data, ...packet }) => {
    const buffer = data ?? new Uint8Array(0);
    return decodeBeat({ ...packet, buffer, start: 0, end: buffer.length })?.suspectAfterMs;
  });
}

it('a leader announces syncLimit before a long turn, and the detection time afterwards', () => {
  const fixture = new MemberFixture({ failureDetectionMs: DETECTION_MS });
  lead(fixture, 0, 0);
  const link = fixture.join(2);
  link.say(PacketType.FOLLOWERINFO, 0, encodeLearnerInfo(2, 0));
  link.say(
    PacketType.ACKEPOCH,
    0,
    written((w) => writeAckEpochData(w, 0)),
  );
  fixture.run();
  link.say(PacketType.ACK, makeZxid(1, 0));
  fixture.pass(300);
  assert.equal(patiences(link).at(-1), DETECTION_MS);
  fixture.peer.ready.flushLinks = () => link.takeOutput();
  fixture.peer.state.database.bulk.beforeChanges(LONG_TURN_WORK);
  const { syncLimitTicks, tickTimeMs } = configOf({});
  assert.deepEqual(patiences(link), [syncLimitTicks * tickTimeMs]);
  fixture.pass(ANNOUNCEMENT_MS - 100);
  assert.equal(patiences(link).at(-1), syncLimitTicks * tickTimeMs);
  fixture.pass(400);
  assert.equal(patiences(link).at(-1), DETECTION_MS);
});
