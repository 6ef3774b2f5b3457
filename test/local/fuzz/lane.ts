/**
 * A lane runs many batches against one server of one kind and checks its memory periodically. The
 * batches derive from its seed, so a lane is reproducible byte for byte. It stops at the first
 * finding.
 */

import { Prng } from '@zabra/protocol';
import type { Cells } from './cells.ts';
import type { Batch } from './input.ts';
import { type Sample, usedBytes } from './memory.ts';
import { drawBatch, warmUpBatch } from './program.ts';
import { ServerUnderTest } from './run-batch.ts';
import type { ServerKind } from './servers.ts';

const KILO = 1024;
/** The time limit for a turn; a longer one means that one client's input stalls all others. */
const TURN_MS_MAX = 1000;
/** How many times a slow turn is retried. */
const SLOW_TRIES = 3;
/** This many slow turns are a finding, even if none can be reproduced. */
const SLOW_MAX = 3;
/** The number of recent batches that are replayed to reproduce a slow turn. */
const RECENT_BATCHES = 4;
const EVENTS_SHOWN = 12;

export interface LaneOptions {
  readonly kind: ServerKind;
  readonly seed: number;
  readonly count: number;
  /** The index of the last batch to run; -1 runs until the input count is reached. */
  readonly until: number;
  /** The number of memory samples; 0 disables sampling. */
  readonly sampleCount: number;
  readonly onBatch: (index: number, seed: number) => void;
}

export interface LaneFailure {
  readonly message: string;
  /** The number of batches that the lane ran before the failing one. */
  readonly batchIndex: number;
  readonly batchSeed: number;
  /** The newest lines of the server's log. */
  readonly events: readonly string[];
}

export interface LaneResult {
  readonly cells: Cells;
  readonly inputs: number;
  readonly mutated: number;
  readonly connections: number;
  readonly transactions: number;
  /** Transactions that record a refusal. */
  readonly refusals: number;
  /** The number of replies to the healthy sessions, all verified. */
  readonly healthyAnswers: number;
  readonly batches: number;
  readonly longestTurnMs: number;
  /** The peak RSS of the whole process. */
  readonly rssBytesMax: number;
  readonly samples: readonly Sample[];
  readonly failure: LaneFailure | null;
}

/** The seeds of a lane's batches, one after another. */
export function* batchSeeds(seed: number): Generator<number> {
  const prng = new Prng(seed);
  for (;;) yield prng.uint32();
}

export async function runLane(options: LaneOptions): Promise<LaneResult> {
  const { kind, seed, count, until, sampleCount, onBatch } = options;
  const server = new ServerUnderTest(kind);
  const slowness = new Slowness(kind);
  const samples: Sample[] = [];
  const everyInputs = sampleCount === 0 ? Number.POSITIVE_INFINITY : count / sampleCount;
  let failure: LaneFailure | null = null;
  let batches = 0;
  if (sampleCount > 0) server.run(warmUpBatch(kind));
  for (const batchSeed of batchSeeds(seed)) {
    if (until < 0 ? server.connections.inputCount >= count : batches > until) break;
    onBatch(batches, batchSeed);
    const batch = drawBatch(batchSeed, kind);
    const message =
      attempt(server, batch) ??
      slowness.evaluate(batch, server.longestTurnMs) ??
      (await server.reports.expectPrometheus().then(() => null, messageOf));
    if (message !== null) {
      const events = server.fixture.events.slice(-EVENTS_SHOWN).map((event) => event.message);
      failure = { message, batchIndex: batches, batchSeed, events };
      break;
    }
    batches++;
    if (server.connections.inputCount >= everyInputs * (samples.length + 1)) {
      const bytes = usedBytes(server.fixture.diskBytes);
      samples.push({ inputs: server.connections.inputCount, bytes });
    }
  }
  return {
    cells: server.connections.cells,
    inputs: server.connections.inputCount,
    mutated: server.mutatedCount,
    connections: server.connections.connectionCount,
    transactions: server.audit.ledger.txnCount,
    refusals: server.audit.ledger.errorCount,
    healthyAnswers: server.healthy.answeredCount,
    batches,
    longestTurnMs: slowness.longestTurnMs,
    rssBytesMax: process.resourceUsage().maxRSS * KILO,
    samples,
    failure,
  };
}

/** Why a fresh server fails these batches; null when it does not. */
export function failureOf(kind: ServerKind, batches: readonly Batch[]): string | null {
  let longestTurnMs = Number.POSITIVE_INFINITY;
  for (let tries = 0; tries < SLOW_TRIES && longestTurnMs > TURN_MS_MAX; tries++) {
    const server = new ServerUnderTest(kind);
    let turnMs = 0;
    for (const batch of batches) {
      const message = attempt(server, batch);
      if (message !== null) return message;
      turnMs = Math.max(turnMs, server.longestTurnMs);
    }
    longestTurnMs = Math.min(longestTurnMs, turnMs);
  }
  if (longestTurnMs <= TURN_MS_MAX) return null;
  return `A turn takes ${longestTurnMs} ms, wanted at most ${TURN_MS_MAX}`;
}

/** Runs a batch and returns the failure message, or null on success. */
function attempt(server: ServerUnderTest, batch: Batch): string | null {
  try {
    server.run(batch);
    return null;
  } catch (error) {
    return messageOf(error);
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}

/**
 * Tracks slow turns. One that recurs on a new server is a finding. One that does not may be caused
 * by the machine or by the server's accumulated state, so only a few are tolerated.
 */
class Slowness {
  longestTurnMs = 0;
  readonly #kind: ServerKind;
  #recent: readonly Batch[] = [];
  #count = 0;

  constructor(kind: ServerKind) {
    this.#kind = kind;
  }

  evaluate(batch: Batch, turnMs: number): string | null {
    this.#recent = [...this.#recent.slice(1 - RECENT_BATCHES), batch];
    this.longestTurnMs = Math.max(this.longestTurnMs, turnMs);
    if (turnMs <= TURN_MS_MAX) return null;
    const again = failureOf(this.#kind, this.#recent);
    if (again !== null) return again;
    this.#count++;
    if (this.#count < SLOW_MAX) return null;
    return `${this.#count} turns took more than ${TURN_MS_MAX} ms, the last one ${turnMs}`;
  }
}
