/**
 * Different spellings of the same host. Member lists come from different sources, and a leader
 * sends IPv6 addresses in Java's format.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  change,
  configOf,
  followerOf,
  ONE,
  THREE,
  TWO,
  textOf,
  z,
} from '../ensemble-change.test-kit.ts';
import { KnownAddresses } from './known-addresses.ts';
import { conflictOf } from './member-conflicts.ts';
import { isSameMembership } from './membership.ts';

const TYPED = ['server.1=[2001:DB8::1]:1:2;[::]:3', 'server.2=Zk2.Test:1:2;3'] as const;
const TOLD = ['server.1=[2001:db8:0:0:0:0:0:1]:1:2;0.0.0.0:3', 'server.2=zk2.test.:1:2;3'] as const;

describe('a host that is spelled in two ways', () => {
  it('does not change the membership', () => {
    assert.ok(isSameMembership(configOf(0, ...TYPED), configOf(5, ...TOLD)));
    assert.ok(
      !isSameMembership(configOf(0, ...TYPED), configOf(0, TYPED[0], 'server.2=zk3:1:2;3')),
    );
  });

  it('matches the known address of a member', () => {
    const places = new KnownAddresses();
    places.learn(configOf(0, ...TYPED));
    assert.ok(places.hasMemberOf(configOf(0, TOLD[0])));
    assert.ok(places.has(2, [{ host: 'zk2.test', port: 2 }]));
    assert.ok(!places.has(2, [{ host: 'zk2.test', port: 9 }]));
  });

  it('cannot be used by two members', () => {
    const [one, two] = TYPED.map((line) => configOf(0, line).members[0]);
    const joiner = { ...(configOf(0, TOLD[0]).members[0] as NonNullable<typeof one>), sid: 9 };
    assert.ok(one !== undefined && two !== undefined);
    assert.notEqual(conflictOf(joiner, [one]), null);
    assert.equal(conflictOf(joiner, [two]), null);
  });

  it('does not reopen any port', () => {
    const ensemble = configOf(0, ONE, TWO, THREE.replace('h3', 'H3.'));
    const [fixture, link] = followerOf({ ensemble });
    const opened = () => fixture.says().filter((line) => line.startsWith('Listening')).length;
    const before = opened();
    change(fixture, link, 2, ONE, TWO, THREE);
    assert.equal(fixture.peer.status().configVersion, z(1, 1), textOf(z(1, 1), ONE, TWO, THREE));
    assert.equal(opened(), before);
  });
});
