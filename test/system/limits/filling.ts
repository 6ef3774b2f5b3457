/** Fills an ensemble until it refuses, and empties it again. */

import assert from 'node:assert/strict';
import { connect, type ZooKeeperClient, type ZooKeeperError } from '@zabra/client';
import { askWord } from '../../integration/process/four-letter-word.ts';
import type { ServerProcess } from '../../integration/process/server-process.ts';

const BATCH_BYTES = 500_000;
const BATCH_COUNT_MAX = 1000;
const WRITERS = 4;

export function connectTo({ clientPort }: ServerProcess): Promise<ZooKeeperClient> {
  return connect(`127.0.0.1:${clientPort}`, { sessionTimeoutMs: 40_000 });
}

export async function gaugeOf({ clientPort }: ServerProcess, name: string): Promise<number> {
  const found = new RegExp(`^zk_${name}\t(.*)$`, 'm').exec(await askWord(clientPort, 'mntr'));
  return Number(found?.[1]);
}

/** False if the request was refused for lack of space. */
export async function isAccepted(request: Promise<unknown>): Promise<boolean> {
  try {
    await request;
    return true;
  } catch (error) {
    const { code, op } = error as ZooKeeperError;
    const isRead = /^(exists|get|addWatch|multiRead)/.test(op);
    assert.equal(code, isRead ? 'OPERATIONTIMEOUT' : 'SYSTEMERROR', String(error));
    assert.doesNotMatch(String(error), /operation 1 of/);
    return false;
  }
}

/** Batches of znodes below one parent each, so that no child list is large. */
export class Filling {
  readonly #root: string;
  readonly #data: Uint8Array;
  readonly #isEphemeral: boolean;
  readonly #batchCount: number;
  readonly #batches: number[] = [];
  #nextBatch = 0;

  constructor(root: string, dataBytes: number, isEphemeral = false) {
    this.#isEphemeral = isEphemeral;
    this.#root = root;
    this.#data = new Uint8Array(dataBytes).fill(1);
    this.#batchCount = Math.max(1, Math.min(BATCH_COUNT_MAX, Math.floor(BATCH_BYTES / dataBytes)));
  }

  get count(): number {
    return this.#batches.length * this.#batchCount;
  }

  async fill(client: ZooKeeperClient): Promise<void> {
    const write = async (): Promise<void> => {
      for (;;) {
        const batch = this.#nextBatch++;
        const paths = [this.#parent(batch), ...this.#children(batch)];
        const ops = paths.map((path, index) => {
          const child = { data: this.#data, ephemeral: this.#isEphemeral };
          return { op: 'create' as const, path, ...(index === 0 ? {} : child) };
        });
        if (!(await isAccepted(client.multi(ops)))) return;
        this.#batches.push(batch);
      }
    };
    await Promise.all(Array.from({ length: WRITERS }, write));
  }

  /** With `keepsEvery` = n, every nth znode is kept, which fragments the memory. */
  async delete(client: ZooKeeperClient, keepsEvery = 0): Promise<void> {
    const erase = async (): Promise<void> => {
      for (let batch = this.#batches.pop(); batch !== undefined; batch = this.#batches.pop()) {
        const children = this.#children(batch);
        const paths =
          keepsEvery === 0
            ? [...children, this.#parent(batch)]
            : children.filter((_, index) => index % keepsEvery !== 0);
        await client.multi(paths.map((path) => ({ op: 'delete' as const, path })));
      }
    };
    await Promise.all(Array.from({ length: WRITERS }, erase));
  }

  #parent(batch: number): string {
    return `${this.#root}-${batch}`;
  }

  #children(batch: number): string[] {
    const parent = this.#parent(batch);
    return Array.from({ length: this.#batchCount }, (_, index) => `${parent}/${index}`);
  }
}

/** Sets watches on long paths until one is refused; returns how many were set. */
export async function fillWithWatches(client: ZooKeeperClient, pathBytes: number): Promise<number> {
  const prefix = '/'.padEnd(pathBytes, 'w');
  const watch = (): void => undefined;
  let count = 0;
  const setWatches = async (): Promise<void> => {
    while (await isAccepted(client.exists(`${prefix}${count++}`, { watch })));
  };
  await Promise.all(Array.from({ length: 100 }, setWatches));
  return count - 100;
}
