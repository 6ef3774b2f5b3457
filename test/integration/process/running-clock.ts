/**
 * A clock that does not advance while this process is suspended. Shared machines sometimes freeze
 * for seconds, which must not count as a pause or a timeout of the server under test.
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
