/**
 * A clock that stands still while this process does. Machines that are shared stand still for
 * seconds at times: that is nobody's pause, and no silence of the server that is asked.
 */

const EVERY_MS = 20;
/** What passes between two looks counts up to this. */
const STEP_MS_MAX = 100;

let lookedMs = performance.now();
let ranMs = 0;

setInterval(() => {
  ranMs = runningMs();
  lookedMs = performance.now();
}, EVERY_MS).unref();

/** For how long this process has run, ms. */
export function runningMs(): number {
  return ranMs + Math.min(performance.now() - lookedMs, STEP_MS_MAX);
}
