/** Tests the guarantees of the client's recipes on a real server, without faults. */

import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import {
  acquireLock,
  candidates,
  connect,
  count,
  discover,
  ensurePath,
  join,
  lead,
  liftBarrier,
  members,
  passBarrier,
  put,
  register,
  setBarrier,
  take,
  together,
  watchTree,
  watchValue,
  withLease,
  withLock,
  withReadLock,
  withWriteLock,
  type ZooKeeperClient,
} from '@zabra/client';
import { TestEnsemble } from './ensemble.ts';
import { waitFor } from './wait-for.ts';

describe('recipes', () => {
  let ensemble: TestEnsemble;
  let clients: readonly ZooKeeperClient[] = [];

  before(async () => {
    ensemble = await TestEnsemble.create({ kinds: ['zabra'] });
    await ensemble.start();
    const { connectString } = ensemble;
    clients = await Promise.all([1, 2, 3].map(() => connect(connectString)));
  });
  after(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await ensemble.end();
  });

  const client = (index: number): ZooKeeperClient => clients[index] as ZooKeeperClient;

  for (const znodes of ['curator', 'kazoo'] as const) {
    it(`${znodes}: a lock has one holder, with an increasing token`, async () => {
      const order: string[] = [];
      const tokens: bigint[] = [];
      let inside = 0;
      await Promise.all(
        Array.from({ length: 12 }, async (_, index) => {
          await withLock(
            client(index % 3),
            `/locks/${znodes}`,
            async (_signal, token) => {
              order.push(`in ${++inside}`);
              tokens.push(token);
              await new Promise((resolve) => setImmediate(resolve));
              inside--;
            },
            { znodes },
          );
        }),
      );
      assert.deepEqual(new Set(order), new Set(['in 1']));
      assert.deepEqual(
        tokens,
        tokens.toSorted((a, b) => (a < b ? -1 : 1)),
      );
    });

    it(`${znodes}: readers share a lock, writers do not`, async () => {
      let readers = 0;
      let readersMax = 0;
      let writers = 0;
      const read = async (): Promise<void> => {
        readersMax = Math.max(readersMax, ++readers);
        assert.equal(writers, 0);
        await new Promise((resolve) => setTimeout(resolve, 20));
        readers--;
      };
      const write = async (): Promise<void> => {
        assert.deepEqual([readers, ++writers], [0, 1]);
        await new Promise((resolve) => setTimeout(resolve, 5));
        writers--;
      };
      await Promise.all(
        Array.from({ length: 12 }, async (_, index) => {
          const zk = client(index % 3);
          if (index % 4 === 3) await withWriteLock(zk, `/rw/${znodes}`, write, { znodes });
          else await withReadLock(zk, `/rw/${znodes}`, read, { znodes });
        }),
      );
      assert.ok(readersMax > 1);
    });

    it(`${znodes}: the number of leases is limited`, async () => {
      let holders = 0;
      let most = 0;
      const work = async (): Promise<void> => {
        most = Math.max(most, ++holders);
        await waitFor('three holders', 30_000, () => most >= 3);
        await new Promise((resolve) => setTimeout(resolve, 60));
        holders--;
      };
      await Promise.all(
        Array.from({ length: 9 }, (_, index) =>
          withLease(client(index % 3), `/leases/${znodes}`, 3, work, { znodes }),
        ),
      );
      assert.equal(most, 3);
    });

    it(`${znodes}: a queue delivers each item once, in order`, async () => {
      const path = `/queue/${znodes}`;
      const first = take(client(1), path);
      for (const word of ['a', 'b', 'c']) await put(client(0), path, word, { znodes });
      const rest = [await take(client(1), path), await take(client(2), path)];
      const all = [await first, ...rest].map((data) => Buffer.from(data ?? []).toString());
      assert.deepEqual(all, ['a', 'b', 'c']);
    });
  }

  it('a client that stops waiting leaves the queue', async () => {
    await using held = await acquireLock(client(0), '/locks/busy');
    await assert.rejects(
      acquireLock(client(1), '/locks/busy', { signal: AbortSignal.timeout(50) }),
      {
        name: 'TimeoutError',
      },
    );
    assert.equal((await client(0).getChildren('/locks/busy')).children.length, 1);
    assert.equal(held.signal.aborted, false);
  });

  it('a client that loses a lock is notified', async () => {
    const zk = await connect(ensemble.connectString);
    const lost = withLock(zk, '/locks/lost', async (signal) => {
      const [name] = (await client(0).getChildren('/locks/lost')).children;
      const aborted = new Promise((resolve) => signal.addEventListener('abort', resolve));
      await client(0).delete(`/locks/lost/${name}`);
      await aborted;
    });
    await assert.rejects(lost, { name: 'HoldLostError', message: /its znode was deleted/ });
    const left = withLock(zk, '/locks/lost', async (signal) => {
      const aborted = new Promise((resolve) => signal.addEventListener('abort', resolve));
      zk.abandon();
      await aborted;
    });
    await assert.rejects(left, { name: 'HoldLostError' });
  });

  it('a client that renews its session keeps its watches and is a member again', async () => {
    const zk = await connect(ensemble.connectString, { renew: true });
    await join(zk, '/again', 'a');
    const changes: string[] = [];
    await zk.exists('/later', { watch: ({ type }) => changes.push(type) });
    const { sessionId: id, sessionPassword: password } = zk;
    const states: string[] = [];
    const renewed = new Promise<void>((resolve) => {
      zk.onState((state) => {
        states.push(state);
        if (state === 'CONNECTED') resolve();
      });
    });
    // End the session by taking it over from another client and closing it.
    const heir = await connect(ensemble.connectString, { session: { id, password } });
    await heir.close();
    await client(0).create('/later');
    await renewed;
    assert.deepEqual(states, ['CONNECTING', 'EXPIRED', 'CONNECTED']);
    assert.notEqual(zk.sessionId, id);
    for await (const found of members(client(1), '/again')) if (found.has('a')) break;
    await zk.sync();
    assert.deepEqual(changes, ['NodeCreated']);
    await zk.close();
  });

  it('candidates become leader one after another', async () => {
    const led: string[] = [];
    let first: readonly string[] = [];
    const run = async (index: number): Promise<void> => {
      await lead(
        client(index),
        '/election',
        async () => {
          led.push(String(index));
          first = await candidates(client(0), '/election');
          assert.equal(first[0], String(index));
        },
        { id: String(index) },
      );
    };
    await Promise.all([run(0), run(1), run(2)]);
    assert.deepEqual(led.toSorted(), ['0', '1', '2']);
  });

  it('a barrier blocks clients, and a double barrier releases them together', async () => {
    await setBarrier(client(0), '/barrier');
    let hasPassed = false;
    const pass = async (): Promise<void> => {
      await passBarrier(client(1), '/barrier');
      hasPassed = true;
    };
    const passing = pass();
    await client(1).sync();
    assert.equal(hasPassed, false);
    await liftBarrier(client(0), '/barrier');
    await passing;

    let present = 0;
    const seen = await Promise.all(
      [0, 1, 2].map(async (index) => {
        present++;
        return await together(client(index), '/party', 3, () => present);
      }),
    );
    assert.deepEqual(seen, [3, 3, 3]);
  });

  it('a counter counts every increment', async () => {
    for (const form of ['long', 'int', 'text'] as const) {
      const path = `/count/${form}`;
      await Promise.all(
        Array.from({ length: 15 }, (_, index) => count(client(index % 3), path, 2, { form })),
      );
      assert.equal(await count(client(0), path, 0, { form }), 30);
    }
  });

  it('a value is delivered immediately and after each change', async () => {
    const found: unknown[] = [];
    for await (const value of watchValue(client(0), '/limits', JSON.parse)) {
      found.push(value);
      if (found.length === 1) await client(1).create('/limits', '{"a":1}');
      else if (found.length === 2) await client(1).setData('/limits', '{"a":2}');
      else if (found.length === 3) await client(1).delete('/limits');
      else break;
    }
    assert.deepEqual(found, [null, { a: 1 }, { a: 2 }, null]);
  });

  it('a subtree is delivered immediately and after each change', async () => {
    const found: string[] = [];
    for await (const tree of watchTree(client(0), '/tree')) {
      found.push([...tree].map(([path, data]) => `${path}=${Buffer.from(data)}`).join());
      if (found.length === 1) await ensurePath(client(1), '/tree');
      else if (found.length === 2) await client(1).create('/tree/a', 'x');
      else if (found.length === 3) await client(1).setData('/tree/a', 'y');
      else if (found.length === 4) await client(1).delete('/tree/a');
      else break;
    }
    assert.deepEqual(found, ['', '/tree=', '/tree=,/tree/a=x', '/tree=,/tree/a=y', '/tree=']);
    assert.equal(await client(0).checkWatches('/tree'), false);
  });

  it('members join and leave, and services are discovered', async () => {
    const own = await join(client(0), '/workers', 'a', 'x');
    const found: string[] = [];
    for await (const all of members(client(1), '/workers')) {
      found.push([...all.keys()].join());
      if (found.length === 1) await join(client(2), '/workers', 'b');
      else if (found.length === 2) await own.release();
      else break;
    }
    assert.deepEqual(found, ['a', 'a,b', 'b']);

    await register(client(0), '/services', { name: 'mail', address: '10.0.0.7', port: 25 });
    for await (const services of discover(client(1), '/services', 'mail')) {
      assert.deepEqual(
        services.map(({ address, port }) => `${address}:${port}`),
        ['10.0.0.7:25'],
      );
      break;
    }
  });
});
