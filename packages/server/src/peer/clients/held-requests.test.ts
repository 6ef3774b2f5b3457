/** Tests that held requests keep each session's order, and that sessions share the bytes. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Prng } from '@zabra/protocol';
import { HeldRequests } from './held-requests.ts';

const of = (sessionLo: number, number = 0) => ({ sessionHi: 1, sessionLo, number });
type Request = ReturnType<typeof of>;

it('returns every request once, in the order of its session', () => {
  const prng = new Prng(1);
  const held = new HeldRequests<Request>();
  const expected: number[][] = Array.from({ length: 8 }, () => []);
  for (let number = 0; number < 20_000 || held.length > 0; number++) {
    const session = prng.uint32() % 16;
    if (session < 8 && number < 20_000) {
      expected[session]?.push(number);
      held.push(of(session, number), 2 ** (prng.uint32() % 20) - 1);
    } else if (held.length > 0) {
      const next = held.shift() as Request;
      assert.equal(next.number, expected[next.sessionLo]?.shift());
    }
    if (session % 3 === 0) held.peek();
  }
  assert.deepEqual(expected.flat(), []);
});

for (const isBurst of [true, false]) {
  it(`lets a small write pass large ones sent ${isBurst ? 'together' : 'in turn'}`, () => {
    const held = new HeldRequests<Request>();
    const waits: number[] = [];
    held.push(of(0, 0), 100);
    for (let step = 0; step < 2000; step++) {
      if (isBurst ? held.length === 1 : step === 0) {
        for (let session = 1; session <= 50; session++) held.push(of(session), 1e6);
      }
      const { sessionLo, number } = held.shift() as Request;
      held.peek();
      if (sessionLo === 0) waits.push(step - number);
      if (sessionLo === 0 || !isBurst) held.push(of(sessionLo, step), sessionLo === 0 ? 100 : 1e6);
    }
    assert.ok(waits.length > 600 && Math.max(...waits) <= 4, `waited for ${Math.max(...waits)}`);
  });
}

it('does not starve a large write', () => {
  const held = new HeldRequests<Request>();
  held.push(of(0), 1000);
  let count = 0;
  do held.push(of(++count), 100);
  while (held.shift()?.sessionLo !== 0 && count < 1000);
  assert.ok(count < 50, `${count} small writes went first`);
});
