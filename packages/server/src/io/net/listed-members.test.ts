/** Tests what opens the member ports to every host. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { it } from 'node:test';
import { ListedMembers } from './listed-members.ts';
import { MemberCard } from './member-card.ts';

for (const [who, closeCount, isOpen] of [
  ['a member that was killed while it read a card', 1, false],
  ['a member that reads no cards', 2, true],
] as const) {
  it(`${who} ${isOpen ? 'opens' : 'does not open'} the ports`, {
    timeout: 60_000,
  }, async (test) => {
    const home = fs.mkdtempSync(path.join(os.tmpdir(), 'zabra-cards-'));
    const card = new MemberCard(path.join(home, 'key'));
    const answered = Promise.withResolvers<void>();
    const warned = Promise.withResolvers<void>();
    let [count, hasWarned] = [0, false];
    const member = net.createServer((socket) => {
      socket.once('data', () => {
        if (++count <= closeCount) return void socket.destroy();
        socket.end(card.reply(true));
        socket.once('close', () => answered.resolve());
      });
    });
    test.after(() => {
      member.close();
      fs.rmSync(home, { recursive: true });
    });
    await once(member.listen(0, '127.0.0.1'), 'listening');
    const { port } = member.address() as net.AddressInfo;
    const warn = (): void => {
      hasWarned = true;
      warned.resolve();
    };
    const members = () => [{ host: '127.0.0.1', port, isOwn: false }];
    new ListedMembers({ card, members, warn }).introduce();
    await Promise.race([answered.promise, warned.promise]);
    assert.equal(hasWarned, isOpen);
  });
}
