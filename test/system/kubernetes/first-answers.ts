/**
 * FirstAnswers: records, by the host's clocks, when the server at each new pod address first
 * answered `ruok` and when its container started. Addresses come from the nodes' leases, so they
 * are known before the API server has them.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { connect, isIPv4 } from 'node:net';
import { join } from 'node:path';
import { Container } from './containers.ts';
import type { Pod } from './pods.ts';

const CLIENT_PORT = 2181;
const EVERY_MS = 20;

export class FirstAnswers {
  readonly #leases: string;
  /** The time of the first answer in seconds since boot, by address; -1 while still polling. */
  readonly #answered = new Map<string, number>();
  #timer: NodeJS.Timeout | null = null;

  constructor(lab: string) {
    this.#leases = join(lab, 'leases/pods');
  }

  begin(): void {
    this.#timer = setInterval(() => this.#look(), EVERY_MS);
  }

  end(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
  }

  /** From the start of the pod's first process to its first `imok`. */
  afterStartMs(pod: Pod): number {
    const answered = this.#answered.get(pod.status.podIP ?? '') ?? -1;
    if (answered < 0) throw new Error(`${pod.metadata.name} has not answered`);
    return (answered - new Container(pod).startedAt()) * 1000;
  }

  #look(): void {
    if (!existsSync(this.#leases)) return;
    for (const address of readdirSync(this.#leases).filter(isIPv4)) {
      if (this.#answered.has(address)) continue;
      this.#answered.set(address, -1);
      this.#ask(address);
    }
  }

  /** Polls with `ruok` for as long as the address is leased. */
  #ask(address: string): void {
    let text = '';
    const socket = connect(CLIENT_PORT, address, () => socket.write('ruok'));
    socket.setTimeout(1000, () => socket.destroy());
    socket.on('data', (chunk) => {
      text += chunk.toString();
    });
    // An error is followed by a close event, which handles it.
    socket.on('error', () => {});
    socket.on('close', () => {
      if (text === 'imok') this.#answered.set(address, uptime());
      else if (this.#timer === null || !existsSync(join(this.#leases, address))) {
        this.#answered.delete(address);
      } else setTimeout(() => this.#ask(address), EVERY_MS);
    });
  }
}

function uptime(): number {
  return Number(readFileSync('/proc/uptime', 'utf8').split(' ')[0]);
}
