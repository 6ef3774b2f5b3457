/** Exercise: a repeated workload for one recipe, with its invariants. */

import type { User } from './recipe-world.ts';

export interface Exercise {
  readonly name: string;
  /** Runs one iteration, which may fail with the client's usual errors. */
  use(user: User): Promise<void>;
  /** Returns the invariant violations; called after all users have stopped. */
  faults(user: User): Promise<readonly string[]>;
}
