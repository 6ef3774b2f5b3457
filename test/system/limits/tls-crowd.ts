/** Thousands of minimal TLS clients, which send prepared requests and never reconnect. */

import fs from 'node:fs';
import { dirname } from 'node:path';
import tls from 'node:tls';
import { JuteWriter, OpCode, Xid } from '@zabra/protocol';
import { Authority, CN, writePem } from '#server/io/tls/certificates.test-kit.js';
import type { ServerProcess } from '../../integration/process/server-process.ts';

const SESSION_MS = 40_000;
const ADDRESS_COUNT = 50;

/** A frame with the given integers and length-prefixed buffers, followed by a false flag. */
export function frameOf(...fields: readonly (number | Uint8Array)[]): Uint8Array {
  const w = new JuteWriter();
  w.reserve(4);
  for (const field of fields) {
    w.int(typeof field === 'number' ? field : field.length);
    if (typeof field !== 'number') w.raw(field, 0, field.length);
  }
  w.bool(false);
  w.patchInt(0, w.position - 4);
  return w.toBytes();
}

export class TlsCrowd {
  readonly #authority = new Authority();
  readonly #pem = this.#authority.issue({ subject: [[CN, 'test']], ips: ['127.0.0.1'] });
  readonly #sockets = new Set<tls.TLSSocket>();
  readonly #pings = setInterval(() => {
    for (const socket of this.#sockets) socket.write(frameOf(Xid.PING, OpCode.ping));
  }, SESSION_MS / 3);

  /** Makes the server's client port accept TLS too, from its next start. */
  configure({ configFile }: ServerProcess): void {
    const lines = [
      'client.portUnification=true',
      `ssl.keyStore.location=${writePem(dirname(configFile), 'server.pem', this.#pem)}`,
      `ssl.trustStore.location=${writePem(dirname(configFile), 'ca.pem', this.#authority.pem)}`,
    ];
    fs.appendFileSync(configFile, `${lines.join('\n')}\n`);
  }

  /** Opens `count` connections at once. Returns how many of them got a session. */
  join({ clientPort: port }: ServerProcess, count: number): Promise<number> {
    const [key, ca] = [this.#pem, this.#authority.pem];
    const secureContext = tls.createSecureContext({ key, cert: key, ca });
    const sockets = Array.from({ length: count }, (_, n) => {
      const localAddress = `127.0.1.${1 + (n % ADDRESS_COUNT)}`;
      const options = { host: '127.0.0.1', port, localAddress, secureContext };
      const socket = tls.connect(options).on('error', () => socket.destroy());
      // With small records, the server pauses a socket before it has seen much of its input.
      if (n % 4 > 0) socket.setMaxSendFragment(4096);
      this.#sockets.add(socket);
      return socket.on('close', () => this.#sockets.delete(socket));
    });
    return exchange(sockets, frameOf(0, 0, 0, SESSION_MS, 0, 0, new Uint8Array(16)), 40);
  }

  /** Sends the request on every connection. Returns how many received `replyBytes` or more. */
  ask(request: Uint8Array, replyBytes: number): Promise<number> {
    return exchange([...this.#sockets], request, replyBytes);
  }

  close(): void {
    clearInterval(this.#pings);
    for (const socket of this.#sockets) socket.destroy();
  }
}

async function exchange(sockets: tls.TLSSocket[], request: Uint8Array, replyBytes: number) {
  const isAnswered = (socket: tls.TLSSocket) =>
    new Promise<boolean>((resolve) => {
      const endBytes = socket.bytesRead + replyBytes;
      socket.on('data', () => socket.bytesRead >= endBytes && resolve(true));
      socket.on('close', () => resolve(false)).write(request);
      setTimeout(() => resolve(false), 2 * SESSION_MS).unref();
    });
  return (await Promise.all(sockets.map(isAnswered))).filter(Boolean).length;
}
