/** Tests every method of our client against three Apache servers. */

import { after, before, describe } from 'node:test';
import { ClientFixture } from '../process/client-fixture.test-kit.ts';
import { sessionMethods } from '../process/client-sessions.test-kit.ts';
import { watchMethods } from '../process/client-watches.test-kit.ts';
import { znodeMethods } from '../process/client-znodes.test-kit.ts';

describe("our client against three of Apache's servers", { concurrency: 1 }, () => {
  let fixture: ClientFixture;
  before(async () => {
    fixture = await ClientFixture.start('apache-3.9.5');
  });
  after(() => fixture.end(false));
  znodeMethods(() => fixture);
  watchMethods(() => fixture);
  sessionMethods(() => fixture);
});
