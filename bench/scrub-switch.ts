/**
 * Preloaded into the servers of the scrub benchmark: two signals pause and resume the scrub, so
 * that the same processes and files can be measured with and without it.
 */

import { Scrub } from '#server/log/scrub.js';

export const PAUSE_SIGNAL = 'SIGURG';
export const RESUME_SIGNAL = 'SIGWINCH';

let isPaused = false;
process.on(PAUSE_SIGNAL, () => {
  isPaused = true;
});
process.on(RESUME_SIGNAL, () => {
  isPaused = false;
});

const { tick } = Scrub.prototype;
Scrub.prototype.tick = function (this: Scrub, ...args): boolean {
  return !isPaused && tick.apply(this, args);
};
