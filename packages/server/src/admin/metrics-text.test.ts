/** Tests `/metrics` with a namespace whose name contains Prometheus syntax characters. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Summary } from '../peer/context/summary.ts';
import type { MetricRow } from '../peer/view/metrics.ts';
import { MetricsText } from './metrics-text.ts';

test('a namespace cannot inject a label or a sample', async () => {
  const row: MetricRow = {
    name: 'read_per_namespace',
    help: 'Bytes',
    kind: 'summary',
    value: 0,
    summary: new Summary(),
    isDetailed: false,
    key: 'a",forged="1"} 1 \\',
  };
  const source = { metrics: () => [row], status: () => assert.fail('Not needed') };
  const lines = (await new MetricsText(source, 0, '3.9').read()).split('\n');
  assert.ok(lines.includes(String.raw`read_per_namespace_count{key="a\",forged=\"1\"} 1 \\"} 0`));
});
