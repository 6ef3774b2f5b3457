/** Tests which members the proxy finds, trusts and chooses. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { utf8Encode } from '@zabra/protocol';
import * as fc from 'fast-check';
import { Control } from '../peer/api/proxy-frames.ts';
import { type Dial, takeOutput } from '../peer/api/ready.ts';
import { decodeRoster, encodeRoster, MemberRole, MemberState } from '../peer/api/roster.ts';
import { control, hostOf, PORT, ProxyBench, rosterOf } from './proxy-bench.test-kit.ts';

const HOSTS = ['a', 'b', 'c'];
/** The IDs of histories that began with `snapshot restore` and with `zabra recover`. */
const RESTORED = 2 ** 52 + 9;
const RECOVERED = 2 ** 52 + 256 * Date.UTC(2026);

function benchOf(seeds: readonly string[], hosts = HOSTS): ProxyBench {
  const bench = new ProxyBench(seeds);
  for (const [at, host] of hosts.entries()) bench.fates.set(host, rosterOf(at + 1, hosts));
  return bench;
}

it('finds all members from one seed, and keeps them when the seed is gone', () => {
  const bench = benchOf(['a']);
  bench.run(100);
  assert.deepEqual(bench.hostsOf(3), HOSTS);
  bench.fates.delete('a');
  bench.run(100);
  assert.deepEqual(bench.hostsOf(2), ['b', 'c']);
});

for (const [what, fate] of [
  ['a server of another ensemble', rosterOf(2, HOSTS, { historyId: 8 })],
  ['another member', rosterOf(3, HOSTS)],
  ['a server that does not identify itself', 'closes'],
] as const) {
  it(`sends no client to ${what} at a listed place`, () => {
    const bench = benchOf(['a']);
    bench.fates.set('b', fate);
    bench.run(100);
    bench.hostsOf(6);
    assert.deepEqual(new Set(bench.dials.map(hostOf)), new Set(['a', 'c']));
  });
}

it('does not follow a stale seed into another ensemble, but follows a restore', () => {
  const bench = benchOf(HOSTS);
  bench.run(100);
  bench.fates.set('a', 'refuses');
  bench.run(100);
  bench.fates.set('a', rosterOf(1, ['a', 'x'], { historyId: 8 }));
  bench.fates.set('x', rosterOf(2, ['a', 'x'], { historyId: 8 }));
  bench.run(2000);
  assert.deepEqual(bench.hostsOf(4), ['b', 'b', 'c', 'c']);
  assert.match(bench.log.join('\n'), /Not using a:2181: it has other data than the ensemble/);
  for (const [at, host] of HOSTS.entries()) {
    bench.fates.set(host, rosterOf(at + 1, HOSTS, { historyId: 9 }));
  }
  bench.run(2000);
  assert.deepEqual(bench.hostsOf(5), ['a', 'a', 'a', 'b', 'c']);
});

const serve = (bench: ProxyBench, hosts: readonly string[], historyId: number): void => {
  for (const host of hosts) {
    bench.fates.set(host, rosterOf(HOSTS.indexOf(host) + 1, HOSTS, { historyId }));
  }
};

it('does not turn to another ensemble while its own is down', () => {
  const bench = benchOf(HOSTS);
  bench.run(100);
  bench.fates.set('a', 'refuses');
  bench.run(100);
  serve(bench, ['a'], 8);
  bench.run(3000);
  bench.fates.set('b', 'hangs').set('c', 'hangs');
  bench.run(9000);
  serve(bench, ['b', 'c'], 7);
  bench.run(6000);
  assert.deepEqual(bench.hostsOf(2), ['b', 'c']);
  assert.doesNotMatch(bench.log.join('\n'), /Following/);
});

it('does not turn to an ensemble that appears at one of three seeds during an outage', () => {
  const bench = benchOf(HOSTS);
  bench.run(100);
  bench.fates.clear();
  bench.run(1000);
  serve(bench, ['a'], 8);
  bench.run(6000);
  assert.doesNotMatch(bench.log.join('\n'), /Following/);
  assert.match(bench.log.join('\n'), /Not using a:2181/);
  serve(bench, ['b', 'c'], 7);
  bench.run(6000);
  assert.deepEqual(bench.hostsOf(2), ['b', 'c']);
});

it('takes the ensemble of most seeds, even if another one has answered first', () => {
  const bench = new ProxyBench(HOSTS);
  const others = ['a', 'x', 'y'];
  for (const [at, host] of others.entries()) {
    bench.fates.set(host, rosterOf(at + 1, others, { historyId: 8 }));
  }
  bench.run(1000);
  const { client } = bench.open();
  serve(bench, ['b', 'c'], 7);
  bench.run(3000);
  assert.equal(client.closeAfterFlush, true);
  assert.deepEqual(bench.hostsOf(2), ['b', 'c']);
  assert.match(bench.log.join('\n'), /Following the ensemble at c:2181/);
  bench.fates.set('b', 'refuses').set('c', 'refuses');
  bench.run(6000);
  assert.equal(bench.log.filter((line) => line.includes('Following')).length, 1);
});

for (const [what, historyId] of [
  ['an ensemble', 8],
  ['a restored ensemble', RESTORED],
] as const) {
  it(`does not turn to ${what} at its only seed, and refuses connections instead`, () => {
    const bench = benchOf(['a']);
    bench.run(100);
    bench.fates.clear();
    bench.run(1000);
    serve(bench, ['a'], historyId);
    bench.run(3000);
    bench.hostsOf(1);
    for (let turn = 0; turn < 30; turn++) {
      bench.run(100);
      assert.equal(bench.isListening, false);
    }
    assert.doesNotMatch(bench.log.join('\n'), /Following/);
    serve(bench, ['b', 'c'], 7);
    bench.run(3000);
    assert.deepEqual(bench.hostsOf(2), ['b', 'c']);
  });
}

it('closes a connection that reached a seed before that showed other data', () => {
  const bench = benchOf(['a']);
  bench.run(100);
  bench.fates.clear();
  bench.run(1000);
  serve(bench, ['a'], 8);
  const { client, link } = bench.open();
  assert.deepEqual([hostOf(link), client.closeAfterFlush], ['a', false]);
  bench.run(3000);
  assert.equal(client.closeAfterFlush, true);
});

it('stays with its running ensemble when all seeds have gone to another one', () => {
  const all = [...HOSTS, 'd'];
  const bench = benchOf(HOSTS, all);
  bench.run(100);
  serve(bench, HOSTS, 8);
  bench.run(3000);
  assert.deepEqual(bench.hostsOf(2), ['d', 'd']);
});

it('follows a standalone server to new data, as a direct connection does', () => {
  const bench = benchOf(['a'], []);
  for (const historyId of [7, 8]) {
    bench.fates.set('a', rosterOf(1, [], { historyId }));
    bench.run(3000);
    assert.deepEqual(bench.hostsOf(1), ['a']);
  }
});

it('finds the members of an ensemble without a history ID, and closes nothing once it has', () => {
  const bench = new ProxyBench(['a']);
  serve(bench, HOSTS, 0);
  bench.run(1000);
  assert.deepEqual(bench.hostsOf(3), HOSTS);
  const { client } = bench.open();
  serve(bench, HOSTS, 7);
  bench.run(3000);
  assert.equal(client.closeAfterFlush, false);
  assert.equal(bench.proxy.status().servingCount, 3);
});

for (const [what, historyId, serving, hosts] of [
  ['follows a recovery on one voter', RECOVERED, ['b'], ['b', 'b']],
  ['follows a restore on most voters', RESTORED, ['b', 'c'], ['b', 'c']],
  ['follows no restore on one voter', RESTORED, ['b'], ['a', 'a']],
  ['follows no other ensemble at one voter', 9, ['b'], ['a', 'a']],
] as const) {
  it(`${what} once the seed is gone`, () => {
    const bench = benchOf(['a']);
    bench.run(100);
    bench.fates.clear();
    bench.run(1000);
    serve(bench, serving, historyId);
    bench.run(3000);
    assert.deepEqual(bench.hostsOf(2), hosts);
  });
}

it('dials the address that the members see while the name is stale, and verifies the name', () => {
  const bench = benchOf(HOSTS);
  bench.run(100);
  const listings = [{ sid: 3, role: MemberRole.VOTER, host: 'c', port: PORT, address: '10.0.0.9' }];
  bench.fates.set('c', 'drops').set('10.0.0.9', rosterOf(3, HOSTS));
  bench.fates.set('a', rosterOf(1, HOSTS, { listings }));
  bench.run(6000);
  assert.deepEqual(bench.hostsOf(3), ['10.0.0.9', 'a', 'b']);
  assert.deepEqual(bench.dials.map(({ host }) => host).sort(), HOSTS);
});

it('takes each address of a name for a member, even if one is frozen', () => {
  const addresses = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
  const bench = new ProxyBench(['all']);
  for (const [at, address] of addresses.entries()) bench.fates.set(address, rosterOf(at + 1, []));
  bench.fates.set('10.0.0.1', 'hangs');
  bench.proxy.onResolved('all', [...addresses, '::1']);
  bench.run(4000);
  assert.deepEqual(bench.hostsOf(2), addresses.slice(1));
});

it('uses observers only if a seed is one, or if no voter serves', () => {
  const bench = benchOf(['a']);
  bench.fates.set('c', rosterOf(3, HOSTS, { role: MemberRole.OBSERVER }));
  bench.run(100);
  assert.deepEqual(bench.hostsOf(4), ['a', 'a', 'b', 'b']);
  bench.fates.set('a', rosterOf(1, HOSTS, { state: MemberState.STOPPING })).delete('b');
  bench.run(100);
  assert.deepEqual(bench.hostsOf(1), ['c']);
});

it('prefers the members to a load balancer, once that has led to two of them', () => {
  const bench = benchOf(['balancer']);
  bench.fates.set('balancer', rosterOf(1, HOSTS));
  bench.run(100);
  const links = HOSTS.map(() => bench.open().link as Dial);
  const balanced = links.find(({ host }) => host === 'balancer') as Dial;
  bench.feed(balanced.output, control(Control.MEMBER, 2), 0);
  bench.run(600);
  assert.deepEqual(bench.hostsOf(3), ['a', 'a', 'c']);
});

it('tells a member while its connections have nowhere to go', () => {
  const bench = benchOf(['a']);
  bench.fates.delete('c');
  bench.fates.delete('b');
  bench.run(100);
  const { output } = bench.open().link as Dial;
  bench.run(300);
  assert.deepEqual(takeOutput(output), control(Control.STRANDED, 1));
  assert.equal(bench.proxy.status().movableCount, 0);
  bench.fates.set('b', rosterOf(2, HOSTS));
  bench.run(2500);
  assert.deepEqual(takeOutput(output), control(Control.STRANDED, 0));
});

it('sends each four-letter word to the members in turn', () => {
  const bench = benchOf(HOSTS);
  bench.run(100);
  const ask = (word: string): string => hostOf(bench.open(utf8Encode(word)).link);
  const rounds = HOSTS.map(() => [...new Set(['ruok', 'mntr', 'conf'].map(ask))].join());
  assert.deepEqual(rounds.sort(), HOSTS);
});

it('decodes every roster that a member encodes, and no part of one', async () => {
  const sid = fc.integer();
  const port = fc.integer({ min: 1, max: 65_535 });
  const listing = fc.record({ sid, role: fc.nat(9), host: fc.domain(), port, address: fc.ipV4() });
  const fields = { historyId: fc.maxSafeNat(), sid, state: fc.nat(9), role: fc.nat(9) };
  const roster = fc.record({ ...fields, listings: fc.array(listing) });
  const property = fc.property(roster, fc.nat(), (one, cut) => {
    const bytes = encodeRoster(one);
    assert.deepEqual(decodeRoster(Uint8Array.of(...bytes, 0)), structuredClone(one));
    assert.equal(decodeRoster(bytes.subarray(0, cut % bytes.length)), null);
  });
  await fc.assert(property, { seed: 96, numRuns: 200 });
});
