/**
 * A clock that does not advance while this process is suspended. Shared machines sometimes freeze
 * for seconds, which must not count as a pause or a timeout of the server under test.
 */

const EVERY_MS = 20;
/** The most time that is counted between two samples of the clock. */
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
