/**
 * Audit: checks an idle server. Its state must match the transactions on its disk, and nothing may
 * remain of the fuzzed clients after they have left.
 */

import type { Fixture } from './fixture.ts';
import { expectThat } from './finding.ts';
import { HealthySessions } from './healthy.ts';
import { Ledger } from './ledger.ts';

/** The janitor's session and the healthy sessions. */
const OWN_SESSIONS = 1 + HealthySessions.count.sessions;

export class Audit {
  readonly ledger = new Ledger();
  readonly #fixture: Fixture;

  constructor(fixture: Fixture) {
    this.#fixture = fixture;
  }

  expectExplained(): void {
    const { lastProcessedZxid, digest, digestMismatchCount, sessionCount } =
      this.#fixture.peer.status();
    for (const { bytes } of this.#fixture.tap.take(lastProcessedZxid)) this.ledger.apply(bytes);
    const wanted = this.ledger.digest();
    expectThat(digest === wanted, () => `The tree has digest ${digest}, wanted ${wanted}`);
    expectThat(digestMismatchCount === 0, () => 'The server finds its own digests wrong');
    const sessions = this.ledger.sessions.size;
    expectThat(
      sessionCount === sessions,
      () => `The server has ${sessionCount} sessions, wanted ${sessions}`,
    );
  }

  expectNothingLeft(): void {
    const status = this.#fixture.peer.status();
    const { connectionCount, outstandingRequestCount } = status;
    const rows = new Map(this.#fixture.peer.metrics().map(({ name, value }) => [name, value]));
    const found = {
      sessions: status.sessionCount + status.localSessionCount,
      connections: connectionCount,
      outstanding: outstandingRequestCount,
      watches: rows.get('watch_count'),
      ephemerals: rows.get('ephemerals_count'),
    };
    const wanted = {
      sessions: OWN_SESSIONS,
      connections: OWN_SESSIONS,
      outstanding: 0,
      watches: HealthySessions.count.watches,
      ephemerals: 0,
    };
    const [says, should] = [JSON.stringify(found), JSON.stringify(wanted)];
    expectThat(says === should, () => `When all is over there are ${says}, wanted ${should}`);
  }
}
