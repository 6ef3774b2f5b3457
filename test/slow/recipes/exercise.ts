/** Exercise: a repeated workload for one recipe, with its invariants. */

import type { User } from './recipe-world.ts';

export interface Exercise {
  readonly name: string;
  /** Once through. It may fail as calls of the client do. */
  use(user: User): Promise<void>;
  /** What is wrong, once nobody uses it any more. */
  faults(user: User): Promise<readonly string[]>;
}
