/** V8 options that make a server faster, at the cost of some tens of MiB. */

import v8 from 'node:v8';

export function tradeMemoryForSpeed(): void {
  // By default V8 lets a heap that does not grow accumulate about 8 MiB of garbage, including
  // buffers. The log's buffers then cause several full collections per second on a busy follower.
  v8.setFlagsFromString('--heap-growing-percent=200');
  // The tree's code consists of small accessors, which exhaust V8's default budget of 920 bytes.
  v8.setFlagsFromString('--max-inlined-bytecode-size-cumulative=3000');
}
