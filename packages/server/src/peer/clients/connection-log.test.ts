/** Optional logging of connections and four-letter words in ZooKeeper 3.4's format. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ServerFixture } from '../server-fixture.test-kit.ts';

const FACTORY = 'NIOServerCxn.Factory:0.0.0.0/0.0.0.0:2181';

/** Returns the log lines for one four-letter word connection and one session connection. */
function logged(connectionLog: boolean): string[] {
  const clientAddress = { host: '0.0.0.0', port: 2181 };
  const fixture = new ServerFixture({ connectionLog, clientAddress });
  const lines: string[] = [];
  const { ready } = fixture.server;
  const listen = ready.log.bind(ready);
  ready.log = (level, thread, source, message) => {
    lines.push(`${level} [${thread}:${source}] ${message}`);
    listen(level, thread, source, message);
  };
  const probe = fixture.connect('127.0.0.1', 50_000);
  probe.sendRaw(new TextEncoder().encode('ruok'));
  fixture.run();
  const client = fixture.connect('127.0.0.1', 50_001);
  client.handshake({ timeoutMs: 4000 });
  client.hangUp();
  fixture.run();
  return lines.filter((line) => /socket connection|Processing/.test(line));
}

describe('ConnectionLog', () => {
  it('logs connections and four-letter words when enabled', () => {
    const [accepted, asked, closed, ...others] = logged(true);
    const from = '/127.0.0.1:50000';
    const factory = `info [${FACTORY}:NIOServerCnxn`;
    assert.equal(accepted, `${factory}Factory] Accepted socket connection from ${from}`);
    assert.equal(asked, `${factory}] Processing ruok command from ${from}`);
    const none = '(no session established for client)';
    const thread = 'info [Thread-0:NIOServerCnxn]';
    assert.equal(closed, `${thread} Closed socket connection for client ${from} ${none}`);
    assert.match(others[0] ?? '', /Accepted socket connection from \/127\.0\.0\.1:50001$/);
    assert.match(others[1] ?? '', /\[Thread-1:.* \/127\.0\.0\.1:50001 which had sessionid 0x1/);
  });

  it('logs only four-letter words, at DEBUG, when disabled', () => {
    const line = `debug [${FACTORY}:NIOServerCnxn] Processing ruok command from /127.0.0.1:50000`;
    assert.deepEqual(logged(false), [line]);
  });
});
