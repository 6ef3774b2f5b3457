/**
 * Simulates an I/O thread between a server's state machine and the sockets of its clients
 * (`io/threads`). Everything that passes through it keeps its order, but is delayed. The thread can
 * stall while the state machine runs. Like the real one, it holds output whose lease has ended.
 */

import { type Output, takeOutput } from '../../peer/api/ready.ts';
import type { Planned } from './sim-clock.ts';
import { IGNORING_OWNER, type Endpoint, type SimWorld } from './sim-net.ts';

/** The thread has the clock and the pace of its process. */
interface ThreadWorld extends SimWorld {
  readonly watch: { nowMs(): number; wallMs(): number };
  readonly pace: () => Readonly<Record<'turnUsMax' | 'pauseOneIn' | 'pauseUsMax', number>>;
}

/** The reports of the thread about one socket. */
export interface SocketEvents {
  /** Output is held until the next flush. */
  onOverdue(): void;
  /** The socket has taken output, or has been closed as the output asked. */
  onFlushed(isClosed: boolean): void;
}

export class SimIoThread {
  readonly #world: ThreadWorld;
  readonly #jobs: (() => void)[] = [];
  readonly #held = new WeakMap<Endpoint, Uint8Array[]>();
  readonly #closed = new WeakSet<Endpoint>();
  #run: Planned | null = null;
  #stalledUntilUs = 0;

  constructor(world: ThreadWorld) {
    this.#world = world;
  }

  /** Runs the job in the thread's next iteration. */
  pass(job: () => void): void {
    this.#jobs.push(job);
    if (this.#run !== null) return;
    const { prng, clock } = this.#world;
    const { turnUsMax, pauseOneIn, pauseUsMax } = this.#world.pace();
    if (pauseOneIn > 0 && prng.chance(1, pauseOneIn)) this.stall(prng.below(pauseUsMax));
    this.#plan(clock.nowUs + 1 + prng.below(turnUsMax));
  }

  /** Takes the output and its flags now, and applies them to the socket later. */
  flush(output: Output, endpoint: Endpoint, events: SocketEvents): void {
    const { destroy, pauseReading, sendByMs = Infinity, sendByWallMs = Infinity } = output;
    const { watch } = this.#world;
    const maySend = output.isWithheld !== true && !destroy;
    const bytes = maySend && output.bytes.position > 0 ? takeOutput(output) : null;
    const closes = maySend && output.closeAfterFlush;
    // From here on, the main thread discards the connection's input.
    if ((destroy || closes) && endpoint.owner !== null) endpoint.owner = IGNORING_OWNER;
    this.pass(() => {
      if (this.#closed.has(endpoint)) return;
      const held = [...(this.#held.get(endpoint) ?? []), ...(bytes === null ? [] : [bytes])];
      const hasLapsed = watch.nowMs() >= sendByMs || watch.wallMs() >= sendByWallMs;
      const isOverdue = held.length > 0 && hasLapsed;
      if (maySend && isOverdue) events.onOverdue();
      const isSent = maySend && !isOverdue;
      for (const chunk of isSent ? held.splice(0) : []) endpoint.send(chunk);
      this.#held.set(endpoint, held);
      if (destroy) endpoint.destroy();
      else if (closes && isSent) endpoint.endGently();
      else endpoint.stopReading(pauseReading);
      if (destroy || (closes && isSent)) this.#closed.add(endpoint);
      events.onFlushed(this.#closed.has(endpoint));
    });
  }

  stall(us: number): void {
    this.#stalledUntilUs = Math.max(this.#stalledUntilUs, this.#world.clock.nowUs + us);
  }

  /** A planned stop waits for the thread. */
  finish(): void {
    for (const job of this.#jobs.splice(0)) job();
  }

  /** The process has ended. */
  end(): void {
    this.#world.clock.cancel(this.#run);
    this.#jobs.length = 0;
  }

  #plan(atUs: number): void {
    const { clock } = this.#world;
    this.#run = clock.at(atUs, () => {
      this.#run = null;
      if (clock.nowUs < this.#stalledUntilUs) this.#plan(this.#stalledUntilUs);
      else this.finish();
    });
  }
}
