/** A crowd is a workload whose clients work together, and the connections that it is made of. */

import { connect, type Socket } from 'node:net';
import { connect as connectTls, createSecureContext, type SecureContext } from 'node:tls';
import { JuteWriter, OpCode, Xid } from '@zabra/protocol';

/** The standalone server or the leader. */
export interface Target {
  readonly port: number;
  /** For four-letter words. */
  readonly plainPort: number;
  /** The certificate to trust if `port` uses TLS. */
  readonly ca: string | undefined;
}

export interface Work {
  readonly replies: number;
  readonly errors: number;
  readonly latencies: readonly number[];
}

export interface Crowd {
  /** Works for about this long, or for one round if that takes longer. */
  run(ms: number): Promise<Work>;
  close(): void;
}

/** A context for each connection would cost the client more than the handshake. */
const contexts = new Map<string, SecureContext>();

export function dial({ port, ca }: Target): Socket {
  const address = { port, host: '127.0.0.1' };
  if (ca === undefined) return connect(address).setNoDelay();
  const secureContext = contexts.get(ca) ?? createSecureContext({ ca });
  contexts.set(ca, secureContext);
  return connectTls({ ...address, secureContext }).setNoDelay();
}

export function frameOf(xid: number, opcode: number, body?: (w: JuteWriter) => void): Uint8Array {
  const w = new JuteWriter(64);
  w.int(0);
  w.int(xid);
  w.int(opcode);
  body?.(w);
  w.patchInt(0, w.position - 4);
  return w.toBytes();
}

export function readOf(path: string, watches: boolean): Uint8Array {
  return frameOf(1, OpCode.getData, (w) => {
    w.string(path);
    w.bool(watches);
  });
}

/** Keeps the sessions alive while other systems are measured. */
export function pingRegularly(sockets: () => Iterable<Socket>): NodeJS.Timeout {
  const ping = frameOf(Xid.PING, OpCode.ping);
  return setInterval(() => {
    for (const socket of sockets()) socket.write(ping);
  }, 13_000);
}
