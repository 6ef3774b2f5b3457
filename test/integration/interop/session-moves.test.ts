/**
 * Tests requests on the old connection after a session has moved to another server. A leader closes
 * the connection on any request except closeSession; a follower answers what it can without the
 * leader. Apache and Zabra must behave the same.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { JuteWriter, OPEN_ACL_UNSAFE, OpCode, opName, Xid } from '@zabra/protocol';
import { encodeConnect, encodeRequest } from '../differential/encode.ts';
import { Link } from '../differential/link.ts';
import { Names } from '../differential/names.ts';
import {
  connectStep,
  type Field,
  type Request,
  type SessionChoice,
} from '../differential/program.ts';
import { renderEntry } from '../differential/transcript.ts';
import { TestEnsemble } from '../process/ensemble.ts';
import type { ServerKind } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';

const DEADLINE_MS = 30_000;
const PATH: Field = { t: 'path', v: '/' };
const VERSION: Field = { t: 'int', v: -1 };
const NO_FLAGS: Field = { t: 'int', v: 0 };
const DATA: Field = { t: 'data', v: 'x' };

const ASKED: readonly (readonly [opcode: number, ...fields: Field[]])[] = [
  [OpCode.ping],
  [OpCode.getData, PATH, { t: 'bool', v: false }],
  [OpCode.addWatch, PATH, { t: 'int', v: 0 }],
  [OpCode.whoAmI],
  [OpCode.sync, PATH],
  [OpCode.setData, PATH, DATA, VERSION],
  [OpCode.create, { t: 'path', v: '/late' }, DATA, { t: 'acl', v: OPEN_ACL_UNSAFE }, NO_FLAGS],
  [OpCode.closeSession],
];

class Mover {
  readonly #ports: ReadonlyMap<string, number>;
  readonly #names = new Names('/moves', 0);
  #count = 0;

  constructor(ports: ReadonlyMap<string, number>) {
    this.#ports = ports;
  }

  /** Returns the result of sending `request` to `from` after the session has moved to `to`. */
  async outcome(from: string, to: string, request: Request): Promise<string> {
    const { old, present } = await this.#moved(from, to);
    const w = new JuteWriter(256);
    encodeRequest(w, request, this.#names);
    old.take();
    old.send(w.toBytes(), [{ xid: request.xid, opcode: request.opcode, request: 0 }]);
    await old.settle();
    const [first] = old.take();
    await Promise.all([old.destroy(), present.destroy()]);
    if (first === undefined) return 'nothing';
    // Only the kind of answer counts.
    return first.kind === 'reply' ? `answered ${first.err}` : renderEntry(first);
  }

  /** Creates and moves a session, and returns both connections. Retries if either closes early. */
  async #moved(from: string, to: string): Promise<{ old: Link; present: Link }> {
    return await waitFor('a session that moves', DEADLINE_MS, async () => {
      const label = `s${this.#count++}`;
      const old = await this.#connect(from, { kind: 'new', label });
      const present = await this.#connect(to, { kind: 'resume', label });
      if (!old.closed && present.accepted) return { old, present };
      await Promise.all([old.destroy(), present.destroy()]);
      return null;
    });
  }

  async #connect(role: string, session: SessionChoice): Promise<Link> {
    const link = await Link.open(this.#ports.get(role) ?? 0, this.#names, session.label);
    const w = new JuteWriter(256);
    encodeConnect(w, connectStep(0, session, 30_000), this.#names);
    link.send(w.toBytes(), []);
    await link.settle();
    return link;
  }
}

/** Waits until the leader and the follower report their roles, and returns their ports. */
async function portsByRole({ servers }: TestEnsemble): Promise<ReadonlyMap<string, number>> {
  return await waitFor('a leader and a follower', DEADLINE_MS, async () => {
    const roles = await Promise.all(servers.map((server) => server.mode()));
    const ports = new Map(servers.map(({ clientPort }, at) => [roles[at] ?? '', clientPort]));
    return ports.has('leader') && ports.has('follower') ? ports : null;
  });
}

async function outcomesOf(kind: ServerKind): Promise<string[]> {
  const outcomes: string[] = [];
  await TestEnsemble.run({ kinds: [kind, kind] }, async (ensemble) => {
    await ensemble.start();
    const mover = new Mover(await portsByRole(ensemble));
    for (const [from, to] of [
      ['leader', 'follower'],
      ['follower', 'leader'],
    ] as const) {
      for (const [opcode, ...fields] of ASKED) {
        const xid = opcode === OpCode.ping ? Xid.PING : 1;
        const heard = await mover.outcome(from, to, { xid, opcode, fields, cut: 0 });
        outcomes.push(`${opName(opcode)} at the ${from}: ${heard}`);
      }
    }
  });
  return outcomes;
}

describe('a session that has moved', { concurrency: 1 }, () => {
  it('gets the same replies on its old connection as with Apache', async () => {
    const apache = await outcomesOf('apache-3.9.5');
    assert.deepEqual(await outcomesOf('zabra'), apache);
    assert.deepEqual(apache.slice(0, 2), [
      'ping at the leader: closed',
      'getData at the leader: closed',
    ]);
  });
});
