/**
 * Runs programs that use recipes while servers crash, hosts are partitioned and connections break.
 * Each recipe must keep its guarantees, and all programs must make progress once the faults stop.
 */

import assert from 'node:assert/strict';
import { HoldLostError, isZooKeeperError } from '@zabra/client';
import type { Exercise } from './exercise.ts';
import { RecipeWorld, type User } from './recipe-world.ts';

const USERS = 4;
const TROUBLES = 5;
const BETWEEN_MS_MAX = 1000;
/** Long enough for sessions from the fault phase to expire. */
const SETTLE_MS = 3000;
const CALM_MS = 3000;
const AFTER_FAILURE_MS = 10;

/** Runs one seed, and throws if a recipe violates a guarantee. */
export async function runRecipes(seed: number, exercises: readonly Exercise[]): Promise<void> {
  const world = new RecipeWorld(seed);
  const { drill, prng } = world;
  await world.within(async () => {
    drill.start();
    const users = Array.from({ length: USERS }, () => world.user());
    const pairs = exercises.flatMap((exercise) =>
      users.map((user) => new Practice(exercise, user)),
    );
    const done = Promise.all(pairs.map((practice) => practice.goOn()));
    // The promise is awaited at the end.
    done.catch(() => {});

    for (let count = 0; count < TROUBLES; count++) {
      await world.run(prng.below(BETWEEN_MS_MAX));
      await world.trouble();
    }
    drill.heal();
    drill.start();
    await world.run(SETTLE_MS);
    const before = pairs.map(({ count }) => count);
    await world.run(CALM_MS);
    const stuck = pairs.filter(({ count }, index) => count === before[index]);
    for (const practice of pairs) practice.isOver = true;
    await world.run(CALM_MS);
    const faults = Promise.all(exercises.map((one) => one.faults(users[0] as User)));
    await world.run(CALM_MS);
    assert.deepEqual([...stuck.map(String), ...(await faults).flat()], [], `seed ${seed}`);
    const closed = Promise.all(users.map(({ zk }) => zk.close()));
    await world.run(CALM_MS);
    await closed;
    await done;
  });
}

/** One user running one exercise repeatedly. */
class Practice {
  count = 0;
  isOver = false;
  readonly #exercise: Exercise;
  readonly #user: User;

  constructor(exercise: Exercise, user: User) {
    this.#exercise = exercise;
    this.#user = user;
  }

  async goOn(): Promise<void> {
    while (!this.isOver) {
      try {
        await this.#exercise.use(this.#user);
        this.count++;
      } catch (error) {
        if (!isZooKeeperError(error) && !(error instanceof HoldLostError)) throw error;
        await passes(AFTER_FAILURE_MS);
      }
    }
  }

  toString(): string {
    return `${this.#user.name} is stuck with ${this.#exercise.name} after ${this.count}`;
  }
}

export const passes = (ms: number): Promise<void> =>
  new Promise((resolve) => {
    setTimeout(resolve, ms);
  });
