/**
 * Tests the client-visible changes in Apache ZooKeeper 3.10.0 by sending the same requests to
 * 3.10.0, 3.9.5 and Zabra, all started from the same files. `test/local/tidy/changes-in-3-10.ts`
 * lists the changes.
 */

import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { connect } from '@zabra/client';
import { OpCode, Perms } from '@zabra/protocol';
import type { Field } from '../differential/program.ts';
import { plainCreate } from '../differential/write-requests.ts';
import { askWord } from '../process/four-letter-word.ts';
import type { ServerKind } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';
import { UNUSED, WRITTEN } from './old-history.ts';
import { BOB, type Call, KINDS, NEW, OLD, ThreeServers } from './three-servers.ts';

/** One more than 3.10.0 accepts in one request. */
const MANY_READS = 1001;

const path = (v: string): Field => ({ t: 'path', v });
const int = (v: number): Field => ({ t: 'int', v });
const bool = (v: boolean): Field => ({ t: 'bool', v });
const paths = (...v: string[]): Field => ({ t: 'paths', v });

function create(at: string, text = 'x'): Call {
  return plainCreate(at, text);
}

function setAcl(at: string, perms: number): Call {
  const acl: Field = { t: 'acl', v: [{ perms, scheme: 'world', id: 'anyone' }] };
  return { opcode: OpCode.setACL, fields: [path(at), acl, int(-1)] };
}

describe('Apache ZooKeeper 3.10.0', { concurrency: 1 }, () => {
  let servers: ThreeServers;
  before(async () => {
    servers = await ThreeServers.start();
  });
  after(() => servers.end());
  const seenBy = (kind: ServerKind, ...calls: readonly Call[]): Promise<string> => {
    return servers.seenBy(kind, calls);
  };

  it('sends a reconnecting client no events for unreadable znodes, as does Zabra', async () => {
    const fields: Field[] = [{ t: 'zxid', v: 1000 }, paths('$/a'), paths('$/a'), paths('$/a')];
    const calls = [
      create('$/a'),
      setAcl('$/a', Perms.ADMIN),
      { opcode: OpCode.setWatches, fields },
    ];
    assert.match(
      await seenBy(OLD, ...calls),
      /type 3 .*\n.*type 1 .*\n.*type 4 .*\n.*setWatches .* err 0/,
    );
    for (const kind of [NEW, 'zabra'] as const) {
      const seen = await seenBy(kind, ...calls);
      assert.match(seen, /setWatches .* err 0/);
      assert.doesNotMatch(seen, /event/);
    }
  });

  it('rejects a quota that is malformed or has no path, as does Zabra', async () => {
    const calls = [
      create('/zookeeper/quota$', ''),
      create('/zookeeper/quota$/zookeeper_limits', 'nonsense'),
      create('/zookeeper/quota/zookeeper_stats', 'count=0'),
    ];
    const codesOf = async (kind: ServerKind): Promise<string[]> => {
      return (await seenBy(kind, ...calls)).match(/(?<=create .* err )-?\d+/g) ?? [];
    };
    assert.deepEqual(await codesOf(OLD), ['0', '0', '0']);
    assert.deepEqual(await codesOf(NEW), ['0', '-8', '-8']);
    assert.deepEqual(await codesOf('zabra'), ['0', '-8', '-8']);
  });

  it('skips the wildcard version -1 when a version wraps around, as does Zabra', async () => {
    const write: Call = {
      opcode: OpCode.setData,
      fields: [path(WRITTEN), { t: 'data', v: 'x' }, int(-2)],
    };
    const seen = await Promise.all(KINDS.map((kind) => seenBy(kind, write)));
    const versions = seen.map((text) => /setData .* v (-?\d+)/.exec(text)?.[1]);
    assert.deepEqual(versions, ['-1', '0', '0']);
  });

  it('checks a write against a pending ACL change, as Zabra always has', async () => {
    for (const kind of [NEW, 'zabra'] as const) {
      const seen = await seenBy(kind, create('$/a'), setAcl('$/a', Perms.READ), create('$/a/b'));
      assert.match(seen, /#2 create .* err -102/);
    }
  });

  it('rejects a multiRead of more than 1000 reads, which Zabra and 3.9.5 accept', async () => {
    const one = [int(OpCode.getData), bool(false), int(-1), path('$'), bool(false)];
    const fields = [
      ...Array.from({ length: MANY_READS }, () => one).flat(),
      int(-1),
      bool(true),
      int(-1),
    ];
    const read = { opcode: OpCode.multiRead, fields };
    assert.match(await seenBy(NEW, read), /multiRead .* err -8/);
    for (const kind of [OLD, 'zabra'] as const) {
      assert.match(await seenBy(kind, read), /multiRead .* err 0/);
    }
  });

  it('disconnects on deleteContainer without a reply, while Zabra replies first', async () => {
    const remove = { opcode: OpCode.deleteContainer, fields: [path('$')] };
    assert.match(await seenBy(OLD, remove), /deleteContainer .* err 0/);
    assert.match(await seenBy(NEW, remove), /^connected.*\nclosed$/);
    assert.match(await seenBy('zabra', remove), /deleteContainer .* err -6\nclosed$/);
  });

  it('deletes containers that never had a child, which Zabra and 3.9.5 keep', async () => {
    const look = { opcode: OpCode.exists, fields: [path(UNUSED), bool(false)] };
    await waitFor('the container to go', 30_000, async () =>
      /exists .* err -101/.test(await seenBy(NEW, look)),
    );
    for (const kind of [OLD, 'zabra'] as const) {
      assert.match(await seenBy(kind, look), /exists .* err 0/);
    }
  });

  it('refuses DIGEST-MD5 logins by default, which Zabra and 3.9.5 accept', async () => {
    for (const kind of KINDS) {
      const login = connect(`127.0.0.1:${servers.portOf(kind)}`, { sasl: BOB });
      if (kind === NEW) {
        await assert.rejects(login, { code: 'AUTHFAILED' });
        continue;
      }
      const zk = await login;
      const schemes = (await zk.whoAmI()).map(({ authScheme }) => authScheme);
      await zk.close();
      assert.deepEqual(schemes.toSorted(), ['ip', 'sasl']);
    }
  });

  it('counts requests by operation, as does Zabra', async () => {
    const said = await Promise.all(KINDS.map((kind) => askWord(servers.portOf(kind), 'mntr')));
    const counts = said.map((text) => text.match(/^zk_op_count_\w+\t/gm)?.length ?? 0);
    assert.deepEqual(counts, [0, 24, 24]);
  });
});
