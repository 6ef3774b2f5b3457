/** Tests every method of the client against three Zabra servers. */

import { after, before, describe } from 'node:test';
import { ClientFixture } from './client-fixture.test-kit.ts';
import { sessionMethods } from './client-sessions.test-kit.ts';
import { watchMethods } from './client-watches.test-kit.ts';
import { znodeMethods } from './client-znodes.test-kit.ts';

describe('the client against three servers', { concurrency: 1 }, () => {
  let fixture: ClientFixture;
  before(async () => {
    fixture = await ClientFixture.start('zabra');
  });
  after(() => fixture.end(false));
  znodeMethods(() => fixture);
  watchMethods(() => fixture);
  sessionMethods(() => fixture);
});
