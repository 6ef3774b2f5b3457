/**
 * Tests which address of a host wins, with scripted sockets and time. No attempt is canceled for
 * being slow.
 */

import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { test } from 'node:test';
import { AddressRace } from './address-race.ts';

/** Delay in ms before an address accepts or refuses. A `dead` address never responds. */
interface Script {
  readonly accepts?: number;
  readonly refuses?: number;
}

const dead: Script = {};

interface Row {
  readonly name: string;
  readonly addresses: readonly Script[];
  readonly withinMs?: number;
  /** `winner at ms`, or the errors if no address connects. */
  readonly outcome: string;
  /** Start time of each attempt, in ms. */
  readonly begun: readonly number[];
}

const ROWS: readonly Row[] = [
  {
    name: 'one address has all the time',
    addresses: [{ accepts: 9000 }],
    outcome: '0 at 9000',
    begun: [0],
  },
  {
    name: 'the first of several slow ones wins, and is not given up for the others',
    addresses: [{ accepts: 900 }, { accepts: 900 }, { accepts: 900 }],
    outcome: '0 at 900',
    begun: [0, 250, 500],
  },
  {
    name: 'a slow one in the middle of dead ones is reached',
    addresses: [dead, { accepts: 2000 }, dead],
    outcome: '1 at 2250',
    begun: [0, 250, 500],
  },
  {
    name: 'behind one that refuses comes the next at once',
    addresses: [{ refuses: 10 }, { refuses: 10 }, { accepts: 10 }],
    outcome: '2 at 30',
    begun: [0, 10, 20],
  },
  {
    name: 'a later one that is faster wins',
    addresses: [{ accepts: 900 }, { accepts: 20 }],
    outcome: '1 at 270',
    begun: [0, 250],
  },
  {
    name: 'when there is little time all are begun in the first half of it',
    addresses: [dead, dead, dead, dead, { accepts: 150 }],
    withinMs: 400,
    outcome: '4 at 310',
    begun: [0, 40, 80, 120, 160],
  },
  {
    name: 'all reasons are told when none is left',
    addresses: [{ refuses: 300 }, { refuses: 10 }],
    outcome: 'refused by 1, refused by 0',
    begun: [0, 250],
  },
];

class ScriptedSocket extends EventEmitter {
  readonly address: string;
  isOpen = true;

  constructor(address: string, { accepts, refuses }: Script) {
    super();
    this.address = address;
    if (accepts !== undefined) setTimeout(() => this.emit('connect'), accepts);
    if (refuses !== undefined) setTimeout(() => this.#refuse(), refuses);
  }

  destroy(): void {
    this.isOpen = false;
  }

  #refuse(): void {
    this.isOpen = false;
    this.emit('error', new Error(`refused by ${this.address}`));
  }
}

for (const { name, addresses, withinMs = 10_000, outcome, begun } of ROWS) {
  test(`AddressRace: ${name}`, (t) => {
    t.mock.timers.enable({ apis: ['setTimeout'] });
    let nowMs = 0;
    const begunMs: number[] = [];
    const sockets: ScriptedSocket[] = [];
    const outcomes: string[] = [];
    const open = (address: string): Socket => {
      begunMs.push(nowMs);
      const socket = new ScriptedSocket(address, addresses[Number(address)] ?? dead);
      sockets.push(socket);
      return socket as unknown as Socket;
    };
    const onDialed = (socket: Socket | null, reason: string): void => {
      const winner = sockets.find((one) => (one as unknown) === socket);
      outcomes.push(winner === undefined ? reason : `${winner.address} at ${nowMs}`);
    };
    const found = addresses.map((_, index) => ({ address: String(index), family: 4 }));
    const race = new AddressRace(found, withinMs, open, onDialed);
    while (nowMs < withinMs) {
      nowMs += 10;
      t.mock.timers.tick(10);
    }
    race.cancel();
    assert.deepEqual(outcomes, [outcome]);
    assert.deepEqual(begunMs, begun);
    const left = sockets.filter(({ isOpen }) => isOpen).map(({ address }) => address);
    assert.deepEqual(left, outcome.includes(' at ') ? [outcome.charAt(0)] : []);
  });
}
