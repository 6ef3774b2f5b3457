/**
 * Audience: the clients that observe a network fault. Each member has a writer with a session of
 * 30 s, a Curator LeaderLatch, and a reader with a session of 5 s that holds a lock. The writers
 * also try to take the locks of the other members. Every client knows only its own member.
 */

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { connect, type ZooKeeperClient } from '@zabra/client';
import type { TestEnsemble } from '../../integration/process/ensemble.ts';
import { CACHE, ROOT, SHORT_LIVED_JVM } from '../../integration/process/server-process.ts';
import { waitFor } from '../../integration/process/wait-for.ts';

const JARS = join(CACHE, 'curator-5.9.0/lib/*');
const WRITER_SESSION_MS = 30_000;
const HOLDER_SESSION_MS = 5000;
const PAUSE_MS = 50;
const DEADLINE_MS = 90_000;

export interface Noticed {
  /** The longest time in which no member acknowledged a write. */
  readonly outageMs: number;
  /** The sids of the members whose writer was disconnected. */
  readonly writersLost: readonly number[];
  readonly latchesLost: readonly number[];
  readonly holdersLost: readonly number[];
  /** The longest time for which two clients both had reason to believe that they held one lock. */
  readonly overlapMs: number;
}

/** The two clients of one member, for one fault. */
class Seat {
  readonly acknowledgedMs: number[] = [];
  isWriterLost = false;
  /** When the holder learned that it may have lost its lock, and when another client took it. */
  doubtedMs: number = Number.POSITIVE_INFINITY;
  takenMs: number = Number.POSITIVE_INFINITY;
  readonly sid: number;
  readonly #lock: string;
  readonly #writer: ZooKeeperClient;
  readonly #holder: ZooKeeperClient;
  #isOpen = true;

  private constructor(sid: number, lock: string, writer: ZooKeeperClient, holder: ZooKeeperClient) {
    this.sid = sid;
    this.#lock = lock;
    this.#writer = writer;
    this.#holder = holder;
    writer.onState(() => {
      this.isWriterLost = true;
    });
    holder.onState(() => {
      this.doubtedMs = Math.min(this.doubtedMs, performance.now());
    });
  }

  static async open(sid: number, server: string): Promise<Seat> {
    const connectTimeoutMs = DEADLINE_MS;
    const [writer, holder] = await Promise.all([
      connect(server, { sessionTimeoutMs: WRITER_SESSION_MS, connectTimeoutMs, renew: true }),
      connect(server, { sessionTimeoutMs: HOLDER_SESSION_MS, connectTimeoutMs }),
    ]);
    const lock = `/lock-${holder.sessionId}`;
    await holder.create(lock, '', { ephemeral: true });
    return new Seat(sid, lock, writer, holder);
  }

  start(seats: readonly Seat[]): void {
    void this.#repeat(() => this.#holder.exists(this.#lock));
    void this.#repeat(async () => {
      await this.#writer.setData('/', '');
      this.acknowledgedMs.push(performance.now());
      for (const other of seats) {
        if (other === this || Number.isFinite(other.takenMs)) continue;
        if ((await this.#writer.exists(other.#lock)) !== null) continue;
        await this.#writer.create(other.#lock);
        other.takenMs = performance.now();
      }
    });
  }

  close(): void {
    this.#isOpen = false;
    this.#writer.abandon();
    this.#holder.abandon();
  }

  async #repeat(step: () => Promise<unknown>): Promise<void> {
    while (this.#isOpen) {
      await step().catch(() => undefined);
      await sleep(PAUSE_MS);
    }
  }
}

export class Audience {
  readonly #servers: readonly string[];
  readonly #java: ChildProcess;
  #lines: string[] = [];

  private constructor({ directory, connectString }: TestEnsemble) {
    this.#servers = connectString.split(',');
    const args = [...SHORT_LIVED_JVM, '-cp', `${directory}:${JARS}`, 'Latches', ...this.#servers];
    const java = spawn('java', args, { stdio: ['pipe', 'pipe', 'ignore'] });
    createInterface(java.stdout).on('line', (line) => this.#lines.push(line));
    this.#java = java;
  }

  /** Call once the ensemble serves. */
  static async open(ensemble: TestEnsemble): Promise<Audience> {
    const source = join(ROOT, 'test/system/network/Latches.java');
    await promisify(execFile)('javac', ['-d', ensemble.directory, '-cp', JARS, source]);
    return new Audience(ensemble);
  }

  /** Runs the fault, and observes until every member acknowledges writes again. */
  async observe(fault: () => Promise<void>): Promise<Noticed> {
    await this.#awaitLatches();
    this.#lines = [];
    const seats = await Promise.all(this.#servers.map((one, index) => Seat.open(index + 1, one)));
    try {
      for (const seat of seats) seat.start(seats);
      await awaitWrites(seats);
      await fault();
      await awaitWrites(seats);
      await this.#awaitLatches();
      return this.#noticed(seats);
    } finally {
      for (const seat of seats) seat.close();
    }
  }

  end(): void {
    this.#java.kill('SIGKILL');
  }

  async #awaitLatches(): Promise<void> {
    this.#lines = this.#lines.filter((line) => line !== 'held');
    this.#java.stdin?.write('\n');
    await waitFor('the latches', DEADLINE_MS, () => this.#lines.includes('held'));
  }

  #noticed(seats: readonly Seat[]): Noticed {
    const times = seats.flatMap((seat) => seat.acknowledgedMs).sort((a, b) => a - b);
    const sidsOf = (isSo: (seat: Seat) => boolean) => seats.filter(isSo).map(({ sid }) => sid);
    const overlapOf = ({ doubtedMs, takenMs }: Seat): number =>
      Math.min(doubtedMs, performance.now()) - takenMs;
    return {
      outageMs: Math.max(...times.map((ms, index) => ms - (times[index - 1] ?? ms))),
      writersLost: sidsOf((seat) => seat.isWriterLost),
      latchesLost: sidsOf((seat) => this.#lines.includes(`lost ${seat.sid}`)),
      holdersLost: sidsOf((seat) => Number.isFinite(seat.doubtedMs)),
      overlapMs: Math.max(0, ...seats.map(overlapOf)),
    };
  }
}

/** Waits for several more writes through each member. */
async function awaitWrites(seats: readonly Seat[]): Promise<void> {
  const wanted = seats.map(({ acknowledgedMs }) => acknowledgedMs.length + 10);
  await waitFor('writes through every member', DEADLINE_MS, () =>
    seats.every(({ acknowledgedMs }, index) => acknowledgedMs.length >= (wanted[index] ?? 0)),
  );
}
