/** Tests the truststore for x509 logins at the AdminServer while its file changes. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { it } from 'node:test';
import { writePem } from './certificates.test-kit.ts';
import { LastGoodTrust } from './last-good-trust.ts';
import { directory, ours, SETTINGS, theirs, useSeats } from './tls-fixture.test-kit.ts';

useSeats();

it('keeps the last intact truststore, also one that no login has used', (test) => {
  const watch = test.mock.method(fs, 'watchFile', () => {});
  const write = (text: string): string => writePem(directory, 'trust.pem', text);
  const warnings: string[] = [];
  const settings = { ...SETTINGS, trustFile: write(ours.pem) };
  const trust = new LastGoodTrust(settings, (warning) => warnings.push(warning));
  write('');
  assert.equal(trust.anchors(), ours.pem);
  write(theirs.pem);
  const onChange = watch.mock.calls[0]?.arguments.at(-1) as () => void;
  onChange();
  for (const text of ['', ours.pem + theirs.pem.slice(0, -100), ours.pem + theirs.pem.slice(1)]) {
    write(text);
    assert.equal(trust.anchors(), theirs.pem);
  }
  assert.equal(warnings.length, 4);
  write(ours.pem);
  assert.equal(trust.anchors(), ours.pem);
});

it('trusts no peer until the truststore has loaded successfully once', () => {
  const settings = { ...SETTINGS, trustFile: writePem(directory, 'empty.pem', '') };
  const trust = new LastGoodTrust(settings, () => {});
  assert.throws(() => trust.anchors(), /no certificate/);
  trust.close();
});
