/** Runs kazoo's own client tests with gevent and eventlet against our server. */

import { describe, it } from 'node:test';
import { KAZOO_HANDLERS } from '../third-party/kazoo-suite.ts';
import { assertAsRecorded } from '../third-party/suite.ts';

describe("kazoo's own tests over gevent and eventlet", () => {
  it('pass on Zabra if they pass on Apache', () => assertAsRecorded(KAZOO_HANDLERS));
});
