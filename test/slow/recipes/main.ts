/** `main.js FIRST-SEED COUNT`: many seeds of the recipes. Ends with "N passed, N failed". */

import { exercisesFor } from './exercises-for.ts';
import { runRecipes } from './recipe-drill.ts';

const [, , first = '1', count = '100'] = process.argv;
let failed = 0;
for (let index = 0; index < Number(count); index++) {
  const seed = Number(first) + index;
  try {
    await runRecipes(seed, exercisesFor(seed));
  } catch (error) {
    failed++;
    console.log(`seed ${seed}:`, error);
  }
}
console.log(`${Number(count) - failed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
