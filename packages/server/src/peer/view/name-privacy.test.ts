/** Tests that a report in progress hides the names that an ACL closes meanwhile. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { CreateMode, OpCode } from '@zabra/protocol';
import { setAclBody } from '../../ops/state-fixture.test-kit.ts';
import { WatchMode } from '../../tree/watch-mode.ts';
import { ReportFixture } from '../report-fixture.test-kit.ts';

const COUNT = 3000;
const CLOSED = [{ perms: 31, scheme: 'ip', id: '10.0.0.1' }];

for (const command of ['dump', 'watches', 'watches_by_path']) {
  for (const reader of ['public', 'privileged'] as const) {
    it(`${command} for a ${reader} reader, when the root is closed halfway`, () => {
      const fixture = new ReportFixture();
      const client = fixture.client();
      for (let index = 0; index < COUNT; index++) {
        const path = `/name-${index}`;
        client.create(1, path, new Uint8Array(0), CreateMode.EPHEMERAL);
        fixture.run();
        fixture.server.state.database.watches.add(path, client.connection.id, WatchMode.DATA);
      }
      client.replies();
      const pieces = fixture.commandPieces(command, reader);
      let before = '';
      while (!before.includes('/name-')) before += pieces.next().value;
      assert.equal(fixture.ask(client, OpCode.setACL, setAclBody('/', CLOSED)), 'OK');
      const countIn = (text: string): number => text.split('/name-').length - 1;
      assert.ok(countIn(before) < COUNT / 2);
      const rest = reader === 'public' ? 0 : COUNT - countIn(before);
      assert.equal(countIn([...pieces].join('')), rest);
    });
  }
}
