/** Checks that the comparison tolerates the named differences and nothing else. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { OpCode } from '@zabra/protocol';
import type { ApachePeer } from './apache-peer.ts';
import { compareStep } from './comparison.ts';
import { HiddenPaths } from './hidden-paths.ts';
import type { AclEntry, Field, Request, Step } from './program.ts';
import type { Entry } from './transcript.ts';

function reply(request: number, opcode: number, err = 0, body = '', zxid = '+5'): Entry {
  return { kind: 'reply', request, opcode, xid: request + 1, zxid, err, body };
}

function event(type: number, path: string, zxid = '+5'): Entry {
  return { kind: 'event', zxid, err: 0, body: `type ${type} state 3 ${JSON.stringify(path)}` };
}

function asked(opcode: number, path = '$/a', acl: readonly AclEntry[] = []): Request {
  const fields: Field[] = [
    { t: 'path', v: path },
    { t: 'acl', v: acl },
  ];
  return { xid: 1, opcode, fields, cut: 0 };
}

function batch(...requests: Request[]): Step {
  return { kind: 'batch', parts: [{ slot: 0, requests }], pieces: 1 };
}

function connect(zxidBack: number): Step {
  const session = { kind: 'resume', label: 's1' } as const;
  const how = { password: 'right', timeoutMs: 10_000, readOnly: null, cut: 0 } as const;
  return { kind: 'connect', slot: 0, session, zxidBack, requests: [], ...how };
}

const READ = batch(asked(OpCode.getData));
const CLOSE = batch(asked(OpCode.closeSession));
const EXISTS = batch(asked(OpCode.exists, '$/hidden'));
/** Restricts access to the znode to a single IP address. */
const HIDE = batch(asked(OpCode.setACL, '$/hidden', [{ perms: 31, scheme: 'ip', id: '1.2.3.4' }]));

interface Row {
  readonly name: string;
  readonly step: Step;
  readonly real: readonly Entry[];
  readonly ours: readonly Entry[];
  /** The versions for which the two transcripts count as equal. */
  readonly equalFor: readonly ApachePeer[];
}

const ALL: readonly ApachePeer[] = ['3.10.0', '3.9.5', '3.8.0'];
const AUTH = reply(1, OpCode.auth, 0, '', '0');
const CLOSED: Entry = { kind: 'closed', body: '' };
const REFUSED: Entry = { kind: 'connected', body: 'session 0 timeout 0' };
const GET = reply(0, OpCode.getData, 0, '"x"');

const ROWS: readonly Row[] = [
  { name: 'the same', step: READ, real: [GET, AUTH], ours: [GET, AUTH], equalFor: ALL },
  { name: 'nothing', step: READ, real: [], ours: [], equalFor: ALL },
  {
    name: 'one reply more',
    step: READ,
    real: [GET],
    ours: [GET, reply(1, OpCode.exists)],
    equalFor: [],
  },
  {
    name: 'a ping before the end',
    step: READ,
    real: [GET, reply(-1, OpCode.ping), CLOSED],
    ours: [GET, CLOSED],
    equalFor: ALL,
  },
  {
    name: 'a ping and no end',
    step: READ,
    real: [GET, reply(-1, OpCode.ping)],
    ours: [GET, CLOSED],
    equalFor: [],
  },
  { name: 'one reply less', step: READ, real: [GET, event(1, '$/a')], ours: [GET], equalFor: [] },
  {
    name: 'another zxid',
    step: READ,
    real: [GET],
    ours: [{ ...GET, zxid: '+6' } as Entry],
    equalFor: [],
  },
  {
    name: 'another code',
    step: READ,
    real: [reply(0, OpCode.getData, -101)],
    ours: [reply(0, OpCode.getData, -102)],
    equalFor: [],
  },
  {
    name: 'another body',
    step: READ,
    real: [GET],
    ours: [reply(0, OpCode.getData, 0, '"y"')],
    equalFor: [],
  },
  {
    name: 'another order of event and reply',
    step: READ,
    real: [event(3, '$/a'), GET],
    ours: [GET, event(3, '$/a')],
    equalFor: [],
  },
  {
    name: 'auth-reply-overtakes',
    step: READ,
    real: [AUTH, GET],
    ours: [GET, AUTH],
    equalFor: ALL,
  },
  {
    name: 'an auth that is refused once',
    step: READ,
    real: [reply(1, OpCode.auth, -115, '', '0'), GET],
    ours: [GET, AUTH],
    equalFor: [],
  },
  {
    name: 'events-of-close-session',
    step: CLOSE,
    real: [event(2, '$/b'), event(4, '$'), event(2, '$/a')],
    ours: [event(2, '$/a'), event(4, '$'), event(2, '$/b')],
    equalFor: ALL,
  },
  {
    name: 'events in another order without a closeSession',
    step: READ,
    real: [event(2, '$/b'), event(2, '$/a')],
    ours: [event(2, '$/a'), event(2, '$/b')],
    equalFor: [],
  },
  {
    name: 'one event twice at the end of a session',
    step: CLOSE,
    real: [event(2, '$/a'), event(2, '$/b')],
    ours: [event(2, '$/a'), event(2, '$/a')],
    equalFor: [],
  },
  {
    name: 'replies-behind-close-session',
    step: CLOSE,
    real: [reply(0, OpCode.closeSession), reply(1, OpCode.getData, -112)],
    ours: [reply(0, OpCode.closeSession)],
    equalFor: ALL,
  },
  {
    name: 'replies-behind-close-session of a follower',
    step: CLOSE,
    real: [reply(0, OpCode.closeSession), reply(1, OpCode.getData)],
    ours: [reply(0, OpCode.closeSession)],
    equalFor: ALL,
  },
  {
    name: 'a reply more before the end of the session',
    step: CLOSE,
    real: [reply(0, OpCode.getData), reply(1, OpCode.closeSession)],
    ours: [reply(1, OpCode.closeSession)],
    equalFor: [],
  },
  {
    name: 'an expired session out of the blue',
    step: READ,
    real: [reply(0, OpCode.getData, -112)],
    ours: [],
    equalFor: [],
  },
  {
    name: 'partial-multi-read',
    step: READ,
    real: [reply(0, OpCode.multiRead, -5, ' and ffffffff01ffffffff')],
    ours: [reply(0, OpCode.multiRead, -5)],
    equalFor: ALL,
  },
  {
    name: 'order-of-expanded-auth',
    step: READ,
    real: [reply(0, OpCode.getACL, 0, 'acl 2 [31 "digest" "b:x", 31 "digest" "a:x"] {}')],
    ours: [reply(0, OpCode.getACL, 0, 'acl 2 [31 "digest" "a:x", 31 "digest" "b:x"] {}')],
    equalFor: ALL,
  },
  {
    name: 'client-ahead-of-a-server-alone',
    step: connect(-9),
    real: [CLOSED],
    ours: [REFUSED, CLOSED],
    equalFor: ALL,
  },
  {
    name: 'a session that is refused to a client which has seen no more',
    step: connect(0),
    real: [CLOSED],
    ours: [REFUSED, CLOSED],
    equalFor: [],
  },
  {
    name: 'another order of entries that no expansion made',
    step: READ,
    real: [reply(0, OpCode.getACL, 0, 'acl 2 [31 "ip" "b", 31 "ip" "a"] {}')],
    ours: [reply(0, OpCode.getACL, 0, 'acl 2 [31 "ip" "a", 31 "ip" "b"] {}')],
    equalFor: [],
  },
  {
    name: 'zxid-of-events',
    step: READ,
    real: [event(3, '$/a', '-1')],
    ours: [event(3, '$/a', '+5')],
    equalFor: ['3.8.0'],
  },
  {
    name: 'zxid-of-events at the end of a session',
    step: CLOSE,
    real: [event(3, '$/b', '-1'), event(2, '$/a', '-1')],
    ours: [event(3, '$/b', '+5'), event(2, '$/a', '+6')],
    equalFor: ['3.8.0'],
  },
  {
    name: 'replies-behind-close-session of what is hidden',
    step: batch(asked(OpCode.closeSession), asked(OpCode.exists, '$/hidden')),
    real: [reply(0, OpCode.closeSession), reply(1, OpCode.exists, -112)],
    ours: [reply(0, OpCode.closeSession)],
    equalFor: ALL,
  },
  {
    name: 'catch-up-without-read',
    step: READ,
    real: [event(1, '$/hidden', '-1'), event(1, '$/a', '-1')],
    ours: [event(1, '$/a', '-1')],
    equalFor: ['3.9.5', '3.8.0'],
  },
  {
    name: 'events-without-read',
    step: READ,
    real: [event(3, '$/hidden'), event(3, '$/a')],
    ours: [event(3, '$/a')],
    equalFor: ['3.8.0'],
  },
  {
    name: 'an event more of a znode that everybody may read',
    step: READ,
    real: [event(3, '$/b'), event(3, '$/a')],
    ours: [event(3, '$/a')],
    equalFor: [],
  },
  {
    name: 'exists-without-read',
    step: EXISTS,
    real: [reply(0, OpCode.exists, 0, '{}')],
    ours: [reply(0, OpCode.exists, -102)],
    equalFor: ['3.8.0'],
  },
  {
    name: 'exists of a znode that everybody may read',
    step: READ,
    real: [reply(0, OpCode.exists, 0, '{}')],
    ours: [reply(0, OpCode.exists, -102)],
    equalFor: [],
  },
];

describe('the comparer', () => {
  for (const { name, step, real, ours, equalFor } of ROWS) {
    it(`${equalFor.length === 0 ? 'does not forgive' : 'knows'}: ${name}`, () => {
      const hidden = new HiddenPaths();
      hidden.learn(HIDE);
      for (const version of ALL) {
        const mismatch = compareStep({ step, real: [real], ours: [ours] }, hidden, version);
        assert.equal(mismatch === null, equalFor.includes(version), version);
      }
    });
  }

  it('reports the location and the values of a mismatch', () => {
    const done = { step: READ, real: [[], [GET]], ours: [[], []] };
    assert.deepEqual(compareStep(done, new HiddenPaths(), '3.9.5'), {
      slot: 1,
      real: '#0 getData xid 1 zxid +5 err 0: "x"',
      ours: '',
    });
  });
});

it('remembers unreadable znodes outside the subtree of a run (seed 29223185651789)', () => {
  const hidden = new HiddenPaths();
  hidden.learn(HIDE);
  hidden.learn(batch(asked(OpCode.setACL, '/nowhere', [{ perms: 2, scheme: 'ip', id: '::1' }])));
  hidden.beginRun();
  assert.deepEqual([hidden.has('/nowhere'), hidden.has('$/hidden')], [true, false]);
});
