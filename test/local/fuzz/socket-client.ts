/**
 * SocketClient: a fuzzed plain or TLS connection to a real server. It writes its input in the given
 * chunks, and its `Conversation` validates the replies.
 */

import { connect as connectPlain, type Socket } from 'node:net';
import { connect as connectSecure } from 'node:tls';
import { FrameReader } from '@zabra/protocol';
import type { Delivery } from './cells.ts';
import { Conversation } from './conversation.ts';
import { expectThat } from './finding.ts';

export type Transport = 'plain' | 'unified TLS' | 'secure port' | 'rubbish for TLS';

export const TRANSPORTS: readonly Transport[] = [
  'plain',
  'unified TLS',
  'secure port',
  'rubbish for TLS',
];

export interface SocketTarget {
  readonly plainPort: number;
  readonly securePort: number;
  readonly ca: string;
  readonly frameBytesMax: number;
}

const REPLY_BYTES_MAX = 0x7fffffff;

export class SocketClient {
  readonly transport: Transport;
  /** Null where the server expects TLS and gets something else. */
  readonly conversation: Conversation | null;
  isOver: boolean;
  /** The first byte written, or -1 if there is none yet. */
  firstByte = -1;
  /** The first finding of its conversation. */
  failure: unknown = null;
  readonly #socket: Socket;
  #isOurs = false;
  /** Replies may be tens of megabytes, so buffered data must not be copied repeatedly. */
  readonly #frames: FrameReader;

  private constructor(socket: Socket, transport: Transport, frameBytesMax: number) {
    this.transport = transport;
    const isJudged = transport !== 'rubbish for TLS';
    const rules = { frameBytesMax, mayAlwaysClose: false };
    this.conversation = isJudged ? new Conversation(rules) : null;
    this.isOver = false;
    this.#socket = socket;
    this.#frames = new FrameReader(REPLY_BYTES_MAX, {
      onFrame: (buffer, start, end) => {
        this.conversation?.onFrame(buffer.slice(start, end));
        return true;
      },
      onFrameError: (fault, length) => {
        expectThat(false, () => `The server sends a frame of ${length} bytes: ${fault}`);
      },
    });
    socket.on('data', (chunk: Buffer) => this.#attempt(() => this.#receive(chunk)));
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.isOver = true;
      this.#attempt(() => this.conversation?.onClosed(!this.#isOurs));
    });
  }

  static async open(target: SocketTarget, transport: Transport): Promise<SocketClient> {
    const { plainPort, securePort, ca, frameBytesMax } = target;
    const isSecure = transport === 'unified TLS' || transport === 'secure port';
    const onPlainPort = transport === 'plain' || transport === 'unified TLS';
    const options = { host: '127.0.0.1', port: onPlainPort ? plainPort : securePort };
    const socket = isSecure ? connectSecure({ ...options, ca }) : connectPlain(options);
    socket.setNoDelay(true);
    await new Promise<void>((resolve, reject) => {
      socket.once(isSecure ? 'secureConnect' : 'connect', resolve);
      socket.once('error', reject);
    });
    return new SocketClient(socket, transport, frameBytesMax);
  }

  write(bytes: Uint8Array, delivery: Delivery | null): void {
    if (this.isOver || bytes.length === 0) return;
    if (this.firstByte < 0) this.firstByte = bytes[0] as number;
    // What comes after a request that ends the connection may or may not be read.
    this.conversation?.onSent(bytes, delivery);
    this.#socket.write(bytes);
  }

  end(): void {
    this.#isOurs = true;
    this.#socket.destroy();
  }

  #attempt(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.failure ??= error;
      this.#socket.destroy();
    }
  }

  #receive(chunk: Buffer): void {
    if (this.conversation === null || this.conversation.isWord) return;
    this.#frames.push(chunk, 0, chunk.length);
  }
}
