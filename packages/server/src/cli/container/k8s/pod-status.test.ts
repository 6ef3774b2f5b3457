/** Tests the membership check of `zabra k8s status`. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { membershipFaults } from './pod-status.ts';

const member = (ordinal: number, sid: number | null = ordinal + 1) => {
  return { sid, host: `zk-${ordinal}.zk-hs.default.svc`, port: 2181 };
};
const PODS = 'zk-0.zk-hs:2181,zk-1.zk-hs:2181';

test('a pod that is missing from the configuration is a fault', () => {
  assert.deepEqual(membershipFaults(PODS, [member(0), member(1)]), []);
  assert.match(membershipFaults(PODS, [member(0)]).join(), /^The pod zk-1 is not a member/);
});

test('a missing configuration is a fault for several pods, but not for a standalone pod', () => {
  assert.match(membershipFaults(PODS, [member(0, null), member(1, null)]).join(), /^Cannot check/);
  assert.deepEqual(membershipFaults('zk-0.zk-hs:2181', [member(0, null)]), []);
});
