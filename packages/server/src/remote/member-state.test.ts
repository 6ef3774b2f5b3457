/** Tests what is concluded about members, against scripted four-letter words. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { evaluate } from './ensemble-health.ts';
import { askMembers, type MemberState } from './member-state.ts';
import type { MemberEndpoint } from './members.ts';

interface Script {
  /** `closed`: nothing listens. `mute`: it closes connections. `looking`: it has no leader. */
  readonly mode: string;
  readonly zxid?: number;
  /** Without it, the word is not enabled. The same holds for `hash`. */
  readonly mntr?: Readonly<Record<string, number>>;
  readonly hash?: string;
  /** The server ID that `conf` reports. */
  readonly id?: number;
  readonly endpoint?: Partial<MemberEndpoint>;
}

function answerOf({ mode, zxid = 1, mntr, hash, id }: Script, word: string): string {
  if (mode === 'mute') return '';
  if (mode === 'looking') return 'This ZooKeeper instance is not currently serving requests\n';
  const answers: Record<string, string | undefined> = {
    srvr: `Zookeeper version: 3.9.5-zabra\nZxid: 0x${zxid.toString(16)}\nMode: ${mode}\n`,
    mntr:
      mntr &&
      Object.entries(mntr).reduce((text, [key, value]) => `${text}zk_${key}\t${value}\n`, ''),
    hash,
    conf: id === undefined ? undefined : `clientPort=2181\nserverId=${id}\n`,
  };
  return answers[word] ?? `${word} is not executed because it is not in the whitelist.\n`;
}

async function statesOf(
  t: TestContext,
  scripts: readonly (Script | string)[],
  hasIds: boolean,
): Promise<MemberState[]> {
  const closers: (() => unknown)[] = [];
  const endpoints = scripts.map(async (one, index): Promise<MemberEndpoint> => {
    const script = typeof one === 'string' ? { mode: one } : one;
    const server = createServer((socket) => {
      socket.once('data', (word) => socket.end(answerOf(script, String(word))));
    });
    t.after(() => server.close());
    if (script.mode === 'closed') closers.push(() => server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const listing = hasIds ? ({ sid: index + 1, origin: 'listed' } as const) : { sid: null };
    return { host: '127.0.0.1', port, ...listing, ...script.endpoint };
  });
  const found = await Promise.all(endpoints);
  for (const close of closers) close();
  return await askMembers(found, null, null);
}

for (const mode of ['standalone', 'read-only']) {
  for (const hasIds of [true, false]) {
    test(`a ${mode} server does not serve the ensemble (IDs known: ${hasIds})`, async (t) => {
      const leader = { mode: 'leader', mntr: { quorum_size: 3 } };
      const states = await statesOf(t, [leader, 'follower', mode], hasIds);
      assert.deepEqual(
        states.map(({ role }) => role),
        ['leader', 'follower', null],
      );
      assert.equal(evaluate(states).faults.length, 1);
    });
  }
}

test('configured members that all run standalone are no ensemble', async (t) => {
  const states = await statesOf(t, ['standalone', 'standalone', 'standalone'], true);
  assert.equal(evaluate(states).faults.length, 3);
});

test('one standalone server is healthy', async (t) => {
  assert.deepEqual(evaluate(await statesOf(t, ['standalone'], true)).faults, []);
});

const leading = (synced: number): Script => ({
  mode: 'leader',
  mntr: { quorum_size: 3, synced_followers: synced },
});
const GUESS = { origin: 'guessed' } as const;
const other = () => Promise.resolve({ kind: 'refuted', reason: 'other', isOther: true } as const);
const unproven = () => Promise.resolve({ kind: 'unproven', reason: 'no session' } as const);

const PRESENCES: readonly (readonly [name: string, scripts: (Script | string)[], last: string])[] =
  [
    ['has no leader', ['leader', 'follower', 'looking'], 'not serving'],
    ['refuses where others answer', ['leader', 'follower', 'closed'], 'down'],
    ['refuses, and the leader misses it', [leading(1), 'follower', 'closed'], 'down'],
    ['refuses, but follows the leader', [leading(2), 'follower', 'closed'], 'unreachable'],
    ['refuses like all others', ['closed', 'closed', 'closed'], 'unreachable'],
    [
      'refuses, while another needed a named address',
      [{ mode: 'leader', endpoint: { origin: 'named' } }, 'follower', 'closed'],
      'unreachable',
    ],
    ['leads, but drops connections', ['follower', 'follower', 'mute'], 'unreachable'],
    [
      'refuses at a guessed port',
      ['leader', 'follower', { mode: 'closed', endpoint: GUESS }],
      'unknown',
    ],
    [
      'has no address',
      ['leader', 'follower', { mode: 'follower', endpoint: { ...GUESS, port: 0 } }],
      'unknown',
    ],
    [
      'is another server at a guessed port',
      ['leader', { mode: 'follower', endpoint: { ...GUESS, check: other } }],
      'unknown',
    ],
    [
      'is unidentified at a guessed port',
      ['leader', { mode: 'follower', endpoint: { ...GUESS, check: unproven } }],
      'unknown',
    ],
    [
      'is another server at its listed port',
      ['leader', { mode: 'follower', endpoint: { check: other } }],
      'not serving',
    ],
  ];

for (const [name, scripts, expected] of PRESENCES) {
  test(`a member that ${name} is ${expected}, and the only fault`, async (t) => {
    const states = await statesOf(t, scripts, true);
    assert.equal(states.at(-1)?.presence, expected);
    const absentCount = states.filter(({ role }) => role === null).length;
    assert.equal(evaluate(states).faults.length, absentCount);
  });
}

const first: Script = { ...leading(2), id: 1 };
const follower = (id: number): Script => ({ mode: 'follower', id });

const UNLISTED: readonly (readonly [name: string, scripts: (Script | string)[], faults: number])[] =
  [
    ['all voters are named', [leading(2), 'follower', 'follower'], 0],
    ['all voters report their IDs', [first, follower(2), follower(3)], 0],
    ['an alias is named in place of a voter', [first, follower(2), follower(2)], 1],
    ['an alias is named beside all voters', [first, follower(2), follower(2), follower(3)], 0],
    ['only one address reports no ID', [first, follower(2), 'follower'], 1],
    ['only the leader is named', [leading(2)], 1],
    ['only a follower is named', [{ mode: 'follower', mntr: { quorum_size: 3 } }], 1],
    ['an observer is named in place of a voter', [leading(2), 'follower', 'observer'], 1],
    ['only the leader is named, and a voter is dead', [leading(1)], 2],
    ['a follower is named twice, and a voter is dead', [leading(1), 'follower', 'follower'], 1],
    ['no server reports the number of voters', ['leader', 'follower', 'follower'], 1],
  ];

for (const [name, scripts, faultCount] of UNLISTED) {
  test(`without the member list, there are ${faultCount} faults if ${name}`, async (t) => {
    const { faults } = evaluate(await statesOf(t, scripts, false));
    assert.equal(faults.length, faultCount, faults.join('\n'));
  });
}

for (const host of ['127.0.0.1', 'localhost']) {
  test(`without IDs, a follower that is named again as ${host} is no second voter`, async (t) => {
    const endpoints = (await statesOf(t, [leading(2), 'follower'], false)).map(
      ({ endpoint }) => endpoint,
    );
    const again = { ...(endpoints[1] as MemberEndpoint), host };
    const { faults } = evaluate(await askMembers([...endpoints, again], null, null));
    assert.match(faults.join('\n'), /^The state of 1 of 3 voters [^\n]*$/);
  });
}

test('a login is a remedy if the number of members is unknown', async (t) => {
  const { faults } = evaluate(await statesOf(t, ['leader', 'follower'], false));
  assert.match(faults.join(), /CLIENT_JVMFLAGS.*4lw\.commands\.whitelist/);
});

const FRESH = { watch_count: 0, zabra_damaged: 0, zabra_scrub_state: 1, zabra_scrub_passes: 0 };
const NOTES: readonly (readonly [name: string, script: Omit<Script, 'mode'>, note: RegExp])[] = [
  ['nothing on a fresh ensemble', { mntr: FRESH, hash: '' }, /^$/],
  ['that hash is not enabled', { mntr: FRESH }, /^[^\n]*: the word "hash" is not in \S+$/],
  ['that digests are off', { mntr: FRESH, hash: '', zxid: 900 }, /^[^\n]*: digests are off$/],
];

for (const [name, script, note] of NOTES) {
  test(`notes ${name}`, async (t) => {
    const scripts = ['leader', 'follower'].map((mode) => ({ ...script, mode }));
    assert.match(evaluate(await statesOf(t, scripts, true)).notes.join('\n'), note);
  });
}
