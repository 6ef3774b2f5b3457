/** Tests the statistics against a real pause of the event loop. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { collectDefaultMetrics, Registry } from 'prom-client';
import { NEVER_MS, replaceEventLoopLag } from './event-loop-lag.ts';

it("reports a pause under prom-client's name, without the interval of the samples", async () => {
  const register = new Registry();
  collectDefaultMetrics({ register, eventLoopMonitoringPrecision: NEVER_MS });
  const update = replaceEventLoopLag(register);
  // The first sample only starts the measurement.
  await sleep(300);
  const startMs = performance.now();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600);
  await sleep(1);
  const pausedSeconds = (performance.now() - startMs) / 1000;
  update();
  const text = await register.metrics();
  const seconds = Number(/^nodejs_eventloop_lag_max_seconds (.*)$/m.exec(text)?.[1]);
  assert.ok(seconds >= 0.34 && seconds <= pausedSeconds * 1.01, `${seconds} of ${pausedSeconds}`);
});
