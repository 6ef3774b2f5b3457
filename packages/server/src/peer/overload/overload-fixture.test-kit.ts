/**
 * Provides a standalone server for tests of low memory and disk space. The test sets how much of
 * each is free. The file also has helpers that build requests.
 */

import assert from 'node:assert/strict';
import {
  CreateMode,
  JuteReader,
  type JuteWriter,
  OPEN_ACL_UNSAFE,
  OpCode,
  writeCreateRequest,
} from '@zabra/protocol';
import type { PeerConfig } from '../api/peer-config.ts';
import type { FixtureClient } from '../fixture-client.test-kit.ts';
import { ServerFixture } from '../server-fixture.test-kit.ts';

export const MIB = 2 ** 20;
export const GIB = 2 ** 30;
export const REFUSED = 'SYSTEMERROR';
export const READ_REFUSED = 'OPERATIONTIMEOUT';

export type Op = readonly [opcode: number, write: (w: JuteWriter) => void];

export const create = (path: string, bytes = 1, flags: number = CreateMode.PERSISTENT): Op => [
  OpCode.create,
  (w) => writeCreateRequest(w, { path, data: new Uint8Array(bytes), acl: OPEN_ACL_UNSAFE, flags }),
];
export const versioned = (opcode: number, path: string, bytes = -1): Op => [
  opcode,
  (w) => {
    w.string(path);
    if (bytes >= 0) w.bytes(new Uint8Array(bytes));
    w.int(-1);
  },
];
export const set = (path: string, bytes: number): Op => versioned(OpCode.setData, path, bytes);
export const erase = (path: string): Op => versioned(OpCode.delete, path);
export const exists = (path: string, watch: boolean): Op => [
  OpCode.exists,
  (w) => {
    w.string(path);
    w.bool(watch);
  },
];
export const children = (path: string): Op => [OpCode.getChildren, exists(path, false)[1]];
export const multi = (...parts: readonly Op[]): Op => [
  OpCode.multi,
  (w) => {
    for (const [opcode, write] of [...parts, [-1, () => undefined] as Op]) {
      w.int(opcode);
      w.bool(opcode === -1);
      w.int(-1);
      write(w);
    }
  },
];

export class OverloadFixture extends ServerFixture {
  readonly user = this.client(40_000);
  #xid = 0;

  constructor(changes: Partial<PeerConfig> = {}) {
    super(changes);
    for (const op of [create('/small', 10), create('/large', 10_000)]) this.ask(op);
  }

  /** Sends a request and returns its result. For a multi, returns that of the first operation. */
  ask([opcode, write]: Op, client: FixtureClient = this.user): string {
    client.request(++this.#xid, opcode, write);
    this.run();
    const reply = client.replies().find(({ xid }) => xid === this.#xid) ?? assert.fail('no reply');
    if (opcode !== OpCode.multi) return reply.err;
    const r = new JuteReader().reset(reply.body, 0, reply.body.length);
    const isError = r.int() === OpCode.error;
    r.bool();
    return isError ? ({ [-1]: REFUSED }[r.int()] ?? 'FAILED') : reply.err;
  }

  setFree(freeBytes: number): void {
    const space = { freeBytes, sizeBytes: 50 * GIB };
    this.server.overload.disk.onSpaces({ log: space, snap: space, isShared: true }, 0);
    this.pass(200);
  }

  setLimit(limitBytes: number, ceilingBytes = limitBytes): void {
    this.server.overload.ledger.limit = { limitBytes, source: '', ceilingBytes };
    this.pass(200);
  }

  /** Returns how many were accepted. */
  repeat(opOf: (index: number) => Op, client: FixtureClient = this.user): number {
    for (let index = 0; index < 100_000; index++) {
      if ([REFUSED, READ_REFUSED].includes(this.ask(opOf(index), client))) return index;
    }
    return assert.fail('nothing was refused');
  }
}
