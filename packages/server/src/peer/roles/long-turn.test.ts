/** Tests how a member announces a long event loop turn to its peers, and how long that applies. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { JuteReader, PacketType } from '@zabra/protocol';
import { LONG_TURN_WORK } from '../../ops/bulk-work.ts';
import { ANNOUNCEMENT_MS } from '../../zab/member-pace.ts';
import { configOf } from '../fixture-config.test-kit.ts';
import type { FixtureLink } from '../fixture-link.test-kit.ts';
import { FollowerFixture } from '../follower-fixture.test-kit.ts';

const FLOOR_OF_ZERO = new Uint8Array(4);

function floors(link: FixtureLink): number[] {
  const pings = link.packets().filter(({ type }) => type === PacketType.PING);
  return pings.map(({ data }) => new JuteReader().reset(data ?? new Uint8Array(0), 0, 4).int());
}

/** Returns the minimum timeouts (floors) that the follower sends before the long work starts. */
function announced({ fixture, link }: FollowerFixture): number[] {
  fixture.peer.ready.flushLinks = () => link.takeOutput();
  fixture.peer.state.database.bulk.beforeChanges(LONG_TURN_WORK);
  return floors(link);
}

describe('a follower before a long turn', () => {
  it('announces syncLimit at once, and returns to fast detection afterwards', () => {
    const follower = new FollowerFixture({ failureDetectionMs: 1500 });
    const { fixture, link } = follower;
    const { syncLimitTicks, tickTimeMs } = configOf({});
    const ping = (): number[] => {
      link.say(PacketType.PING, 0, FLOOR_OF_ZERO);
      fixture.run();
      return floors(link);
    };
    assert.deepEqual(ping(), [0]);
    assert.deepEqual(announced(follower), [syncLimitTicks * tickTimeMs]);
    // A leader of an earlier release does the same work without announcing it.
    fixture.pass(ANNOUNCEMENT_MS - 100);
    assert.deepEqual(ping(), [syncLimitTicks * tickTimeMs]);
    fixture.pass(200);
    assert.deepEqual(ping(), [0]);
    fixture.pass(1600);
    assert.equal(link.closed, 'by us');
  });

  it("sends nothing to Apache's leader", () => {
    const follower = new FollowerFixture({ failureDetectionMs: 1500 });
    follower.touches();
    assert.deepEqual(announced(follower), []);
  });
});
