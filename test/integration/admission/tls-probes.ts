/**
 * Presents a certificate to each kind of port and speaks just enough of its protocol to see whether
 * the server answers. The probe itself accepts any server and any key strength.
 */

import { once } from 'node:events';
import net from 'node:net';
import { setTimeout } from 'node:timers/promises';
import tls from 'node:tls';
import { JuteReader, JuteWriter, OpCode, writeConnectRequest } from '@zabra/protocol';
import { followerInfo, initOf } from '../process/bad-peer.ts';
import type { Outcome } from './suite.ts';

/** A key with its chain as PEM; `none` is TLS without a certificate; `plain` is no TLS. */
export type Credential = string;

const ANSWER_MS_MAX = 60_000;
const ASK_AGAIN_MS = 500;
export const LENIENT = { rejectUnauthorized: false, ciphers: 'DEFAULT:@SECLEVEL=0' } as const;

export function dial(port: number, credential: Credential): net.Socket {
  const place = { host: '127.0.0.1', port };
  if (credential === 'plain') return net.connect(place);
  const own = credential === 'none' ? {} : { key: credential, cert: credential };
  return tls.connect({ ...place, ...LENIENT, ...own });
}

/** Collects bytes until `read` returns an outcome. A closed connection is a refusal. */
function outcomeOf(socket: net.Socket, read: (bytes: Buffer) => Outcome | null): Promise<Outcome> {
  return new Promise<Outcome>((resolve, reject) => {
    let bytes = Buffer.alloc(0);
    socket.setTimeout(ANSWER_MS_MAX, () => reject(new Error('No answer and no refusal')));
    socket.on('data', (chunk: Buffer) => {
      bytes = Buffer.concat([bytes, chunk]);
      const outcome = read(bytes);
      if (outcome !== null) resolve(outcome);
    });
    socket.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ECONNREFUSED') reject(error);
    });
    socket.on('close', () => resolve('refused'));
  }).finally(() => socket.destroy());
}

function frame(write: (w: JuteWriter) => void): Uint8Array {
  const w = new JuteWriter();
  w.int(0);
  write(w);
  w.patchInt(0, w.position - 4);
  return w.toBytes();
}

/** Returns the complete frames. A TLS alert in reply to plaintext does not parse as a frame. */
function framesIn(bytes: Buffer): Buffer[] {
  const end = bytes.length < 4 ? Number.POSITIVE_INFINITY : 4 + bytes.readUInt32BE(0);
  return end > bytes.length ? [] : [bytes.subarray(4, end), ...framesIn(bytes.subarray(end))];
}

/** Opens a session and asks `whoAmI`. */
export function probeClient(port: number, credential: Credential): Promise<Outcome> {
  const socket = dial(port, credential);
  const session = { sessionHi: 0, sessionLo: 0, password: new Uint8Array(16) };
  const terms = { protocolVersion: 0, lastZxidSeen: 0, timeoutMs: 30_000, readOnly: false };
  socket.write(frame((w) => writeConnectRequest(w, { ...terms, ...session })));
  socket.once('data', () =>
    socket.write(frame((w) => [1, OpCode.whoAmI].forEach((n) => w.int(n)))),
  );
  return outcomeOf(socket, (bytes) => {
    const [, reply] = framesIn(bytes);
    if (reply === undefined) return null;
    // Skip the xid, the zxid and the error code.
    const r = new JuteReader().reset(reply, 16, reply.length);
    const ids = Array.from({ length: r.int() }, () => `${r.string()}:${r.string()}`);
    const names = ids.filter((id) => id.startsWith('x509:'));
    return names.length === 0 ? 'admitted' : `admitted as ${names.join(', ')}`;
  });
}

/** Sends FOLLOWERINFO as server `sid`. The probe is admitted if the leader sends LEADERINFO. */
export function probeQuorum(port: number, sid: number, credential: Credential): Promise<Outcome> {
  const socket = dial(port, credential);
  socket.write(followerInfo(sid, 0));
  return outcomeOf(socket, ([first]) => (first === 0 ? 'admitted' : null));
}

/** Sends a vote as server `sid`. The probe is admitted if the server replies with its vote. */
export function probeElection(port: number, sid: number, credential: Credential): Promise<Outcome> {
  const socket = dial(port, credential);
  const vote = frame((w) => {
    // LOOKING, the candidate, its zxid, the round, its epoch, the version of the message.
    w.int(0);
    for (const value of [sid, 0, 1, 0]) w.long(0, value);
    w.int(1);
  });
  socket.write(Buffer.concat([initOf(sid), vote]));
  return outcomeOf(socket, (bytes) => (framesIn(bytes).length > 0 ? 'admitted' : null));
}

/**
 * Listens with this certificate and makes the server connect. Receiving INIT means admission.
 *
 * A server that is asked to dial back drops the connection that it holds, which would look like a
 * refusal. The handshake therefore starts only after the server has handled every such request.
 */
export async function probeDialing(
  port: number,
  credential: Credential,
  provoke: () => net.Socket,
): Promise<Outcome> {
  const sockets: net.Socket[] = [];
  const listener = net.createServer({ pauseOnConnect: true }, (socket) => {
    sockets.push(socket.on('error', () => {}));
  });
  await once(listener.listen(port, '127.0.0.1'), 'listening');
  try {
    const dialed = once(listener, 'connection');
    const untilMs = performance.now() + ANSWER_MS_MAX;
    while (sockets.length === 0) {
      if (performance.now() > untilMs) throw new Error('The server did not dial');
      await outcomeOf(provoke(), () => null);
      await Promise.race([dialed, setTimeout(ASK_AGAIN_MS)]);
    }
    return await new Promise<Outcome>((resolve, reject) => {
      const expiry = setTimeout(ANSWER_MS_MAX, null, { ref: false });
      void expiry.then(() => reject(new Error('The handshake did not end')));
      tls
        .createServer({ ...LENIENT, key: credential, cert: credential })
        .on('tlsClientError', () => resolve('refused'))
        .on('secureConnection', (socket) => resolve(outcomeOf(socket, () => 'admitted')))
        .emit('connection', sockets.at(-1));
    });
  } finally {
    for (const socket of sockets) socket.destroy();
    await once(listener.close(), 'close');
  }
}

/** Requests a command. HTTP status 200 means that the probe is admitted. */
export function probeAdmin(
  port: number,
  credential: Credential,
  request: string,
  headers: readonly string[],
): Promise<Outcome> {
  const socket = dial(port, credential);
  const lines = [`${request} HTTP/1.1`, 'Host: 127.0.0.1', 'Content-Length: 0', ...headers];
  socket.write(`${lines.join('\r\n')}\r\n\r\n`);
  return outcomeOf(socket, (bytes) => {
    const [, status] = /^HTTP\/1\.1 (\d{3})/.exec(bytes.toString('latin1')) ?? [];
    if (status === '200') return 'admitted';
    if (status === '401' || status === '403') return 'refused';
    if (status !== undefined) throw new Error(`Unexpected status ${status}: ${bytes}`);
    return null;
  });
}
