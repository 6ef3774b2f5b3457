/**
 * Tests every recipe against every event of the contract, before and after each of its requests, in
 * simulated time. Without ZABRA_NIGHT, each event is injected into only every fifth request.
 */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { type Cast, CHROOT, ContractCase } from './contract-case.ts';
import { EVENTS } from './contract-events.ts';
import { SCENARIOS } from './contract-scenarios.ts';
import { RecipeWorld } from './recipe-world.ts';

const SEED = Number(process.env['ZABRA_SEED'] ?? 1);
const STRIDE = process.env['ZABRA_NIGHT'] === '1' ? 1 : 5;

async function castIn(world: RecipeWorld): Promise<Cast> {
  world.drill.start();
  world.drill.settle();
  const [peer, admin] = [world.user({ chroot: CHROOT }), world.user({ chroot: CHROOT })];
  await world.finish('the chroot', 10_000, admin.zk.create('/'));
  return { world, peer, admin };
}

for (const [name, scenario] of Object.entries(SCENARIOS)) {
  it(`${name} keeps the contract`, async (t) => {
    const world = new RecipeWorld(SEED);
    let count = 0;
    await world.within(async () => {
      const cast = await castIn(world);
      for (const [index, event] of EVENTS.entries()) {
        const strike = (number: number): Promise<boolean> =>
          new ContractCase(cast, event).run(name, scenario, number).catch((cause: Error) => {
            throw new Error(`${event.name} request ${number}: ${cause.message}`, { cause });
          });
        const first = (SEED + index) % STRIDE;
        let number = first;
        for (; await strike(number); number += STRIDE) count++;
        if (number > first) continue;
        assert.ok(await strike(0), `${event.name} never struck`);
        count++;
      }
    });
    t.diagnostic(`${count} cases`);
  });
}
