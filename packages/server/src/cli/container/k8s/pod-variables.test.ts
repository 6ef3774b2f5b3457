/** Tests that a pod applies, refuses or reports each variable of another image. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseProperties } from '../../../config/properties-file.ts';
import { ignoredVariables, withVariableLines } from './pod-variables.ts';

const BASE = 'dataDir=/data\nmaxClientCnxns=60';

test('ZOO_CFG_ variables add and override keys', () => {
  const text = withVariableLines(BASE, {
    ZOO_CFG_enforce_auth_enabled: 'true',
    ZOO_CFG_EXTRA: 'maxClientCnxns=5 dataDir=/data',
  });
  assert.deepEqual(Object.fromEntries(parseProperties(text)), {
    dataDir: '/data',
    maxClientCnxns: '5',
    'enforce.auth.enabled': 'true',
  });
  assert.equal(withVariableLines(BASE, { ZOO_TLS_CLIENT_ENABLE: 'false' }), BASE);
});

test('variables that move the data or configure TLS are refused', () => {
  for (const [name, value, message] of [
    ['ZOO_CFG_dataDir', '/other', /changes dataDir/],
    ['ZOO_CFG_EXTRA', 'dataLogDir=/log', /changes dataLogDir/],
    ['ZOO_TLS_QUORUM_ENABLE', 'yes', /ZOO_TLS_QUORUM_ENABLE has no effect/],
    ['ZOO_TLS_CLIENT_AUTH', 'need', /ZOO_TLS_CLIENT_AUTH has no effect/],
  ] as const) {
    assert.throws(() => withVariableLines(BASE, { [name]: value }), message);
  }
});

test('ignored variables are reported, except Kubernetes service variables', () => {
  const environment = { ZOO_MAX_CNXNS: '5', ZOO_SNAPCOUNT: '', ZOO_SERVICE_HOST: '10.0.0.1' };
  assert.deepEqual(ignoredVariables(environment), ['ZOO_MAX_CNXNS']);
});
