/** Tests that descriptors are reserved for files, and that clients are refused before members. */

import assert from 'node:assert/strict';
import type net from 'node:net';
import { describe, it } from 'node:test';
import type { LogEvent } from '../../peer/api/ready.ts';
import { SocketGate } from './socket-gate.ts';

const ROWS: readonly (readonly [string, number, number, 'client' | 'member', boolean])[] = [
  ['one of many', 1024, 500, 'client', true],
  ['the last for a client', 1024, 975, 'client', true],
  ['one too many', 1024, 976, 'client', false],
  ['a member behind the clients', 1024, 976, 'member', true],
  ['a member too many', 1024, 992, 'member', false],
  ['the last where there are few', 60, 39, 'client', true],
  ['one too many where there are few', 60, 40, 'client', false],
  ['any where no limit is known', -1, 5000, 'client', true],
  ['one whose number is not known', 1024, -1, 'client', true],
];

function socketOf(fd: number): { socket: net.Socket; isClosed: () => boolean } {
  let isClosed = false;
  const socket = { _handle: { fd }, destroy: () => (isClosed = true) };
  return { socket: socket as unknown as net.Socket, isClosed: () => isClosed };
}

describe('SocketGate', () => {
  for (const [what, countMax, fd, whose, isAdmitted] of ROWS) {
    it(`${isAdmitted ? 'lets in' : 'turns away'} ${what}`, () => {
      const events: LogEvent[] = [];
      const gate = new SocketGate(countMax, (more) => events.push(...more));
      const { socket, isClosed } = socketOf(fd);
      assert.equal(gate.admits(socket, whose), isAdmitted);
      assert.equal(isClosed(), !isAdmitted);
      assert.equal(events.length, isAdmitted ? 0 : 1);
    });
  }

  it('reports a flood once', () => {
    const events: LogEvent[] = [];
    const gate = new SocketGate(100, (more) => events.push(...more));
    for (let fd = 90; fd < 100; fd++) gate.admits(socketOf(fd).socket, 'client');
    assert.deepEqual(
      events.map(({ message }) => message.split('.')[0]),
      [
        'Refused a connection: 67 of 100 open files are in use, and the rest are reserved for ' +
          'logs and snapshots',
      ],
    );
  });
});
