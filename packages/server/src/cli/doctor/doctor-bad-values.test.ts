/** Tests that the doctor returns findings for any configuration and never throws. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KEYS } from '../../config/server-keys.ts';
import { codesOf, DoctorFixture, sentenceOf } from './doctor.test-kit.ts';

/** Without a client port, the doctor neither binds nor queries any port. */
const HTTPS = ['admin.serverPort=8080', 'admin.forceHttps=true'];
const NAMES_A_PORT = /^(?:clientPort|secureClientPort|zabra\.healthPort)$/;

test('no value of any key makes the doctor throw', async (t) => {
  const fixture = new DoctorFixture(null);
  t.after(() => fixture.dispose());
  fixture.write('broken.xml', '<configuration><appender');
  for (const { key, property } of Object.values(KEYS)) {
    if (NAMES_A_PORT.test(key ?? '')) continue;
    for (const value of ['', 'true', `${fixture.root}/broken.xml`]) {
      fixture.configure(...HTTPS, key === null ? '' : `${key}=${value}`);
      const flags = key === null ? [`-D${property}=${value}`] : [];
      const report = await fixture.examine({ flags });
      assert.notDeepEqual(codesOf(report), [], `${key ?? property}=${value}`);
    }
  }
});

test('an admin port without a keystore is a warning', async (t) => {
  const fixture = new DoctorFixture(null);
  t.after(() => fixture.dispose());
  fixture.configure(...HTTPS);
  const report = await fixture.examine();
  assert.equal(sentenceOf(report, 'CONFIG-REFUSED'), '');
  assert.ok(report.findings.list.some(({ sentence }) => /port stays closed/.test(sentence)));
});
