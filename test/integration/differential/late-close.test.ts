/**
 * Apache may answer a ping between a fatal request and the close of the connection. Tests that the
 * comparison does not depend on when that close arrives, and still fails if it never does.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { describe, it } from 'node:test';
import { ErrorCode, JuteWriter, REPLY_HEADER_BYTES, writeReplyHeader } from '@zabra/protocol';
import { compareRun, type Mismatch } from './comparison.ts';
import { connectStep, type Program } from './program.ts';
import { ServerPair } from './server-pair.ts';

const UNKNOWN = { xid: 1, opcode: 5000, fields: [], cut: 0 };
const PROGRAM: Program = [
  connectStep(0, { kind: 'new', label: 's1' }, 0),
  { kind: 'batch', parts: [{ slot: 0, requests: [UNKNOWN] }], pieces: 1 },
];
const CLOSE_DELAY_MS = 500;

describe('a reference server that answers the ping behind a fatal request', () => {
  it('agrees with Zabra if it closes the connection afterwards', async () => {
    const mismatch = await compare((client) => setTimeout(() => client.end(), CLOSE_DELAY_MS));
    assert.equal(mismatch, null);
  });

  it('differs from Zabra if it keeps the connection open', async () => {
    const mismatch = await compare(() => {});
    assert.equal(mismatch?.ours, 'closed');
  });
});

/** Runs the program with a proxy in front of the reference server. */
async function compare(onRefused: (client: Socket) => void): Promise<Mismatch | null> {
  const pair = await ServerPair.start({ peer: '3.9.5', realKind: 'zabra', realExtra: [] });
  const proxy = createServer((client) => relay(client, pair.ports.real, onRefused));
  try {
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    const ports = { ...pair.ports, real: (proxy.address() as AddressInfo).port };
    return (await compareRun(PROGRAM, '/late-', { ports, hidden: pair.hidden }, '3.9.5')).mismatch;
  } finally {
    proxy.close();
    await pair.end();
  }
}

/** Refuses the unknown request itself, so that the server goes on to answer the ping. */
function relay(client: Socket, port: number, onRefused: (client: Socket) => void): void {
  const server = connect({ port, host: '127.0.0.1' });
  client.on('error', () => {}).on('close', () => server.destroy());
  server.on('error', () => {}).pipe(client);
  client.on('data', (frame: Buffer) => {
    if (frame.readInt32BE(8) !== UNKNOWN.opcode) {
      server.write(frame);
      return;
    }
    const reply = new JuteWriter(20);
    reply.int(REPLY_HEADER_BYTES);
    writeReplyHeader(reply, { xid: UNKNOWN.xid, zxid: -1, err: ErrorCode.UNIMPLEMENTED });
    client.write(reply.toBytes());
    onRefused(client);
  });
}
