/**
 * Preloaded into a server that runs under Valgrind: slows the server's clocks and timers about as
 * much as Valgrind slows its code, so that periodic work keeps its usual share.
 */

const FACTOR = 20;

const realNow = performance.now.bind(performance);
performance.now = () => realNow() / FACTOR;
// A wall clock that ran faster would look like a suspended host, which ends every lease.
const startMs = Date.now();
Date.now = () => Math.floor(startMs + performance.now());

for (const name of ['setTimeout', 'setInterval'] as const) {
  const real = globalThis[name];
  const slowed = (run: () => void, ms = 0, ...args: []): unknown => real(run, ms * FACTOR, ...args);
  Object.assign(globalThis, { [name]: slowed });
}
