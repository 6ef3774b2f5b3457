/**
 * The contract tests that both the simulated disk and the file disk must pass. They use only the
 * requests, completions and reads of `log/disk`; the caller creates, drives and disposes of the
 * disk. Power failures can only be simulated, so `sim-disk.test.ts` tests those.
 */

import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import type { DiskDirectory, DiskReader, DiskRequest, ReadFile } from '#server/log/disk.js';

export interface DiskCompletion {
  readonly token: number;
  readonly error: string | null;
}

/** A disk under test, which starts with two empty directories. */
export interface DiskOnTrial {
  readonly reader: DiskReader;
  submit(request: DiskRequest): void;
  /** Waits for all submitted requests, and returns the completions since the last call. */
  settle(): Promise<DiskCompletion[]>;
  /** Simulates a process restart on the same directories, which replaces `reader`. */
  reopen(): Promise<void>;
  dispose(): Promise<void>;
}

type Wanted = DiskRequest extends infer Request
  ? Request extends DiskRequest
    ? Omit<Request, 'token'>
    : never
  : never;

class Trial {
  readonly disk: DiskOnTrial;
  #lastToken = 0;

  constructor(disk: DiskOnTrial) {
    this.disk = disk;
  }

  submit(wanted: Wanted): number {
    const token = ++this.#lastToken;
    this.disk.submit({ ...wanted, token } as DiskRequest);
    return token;
  }

  /** Submits one request and asserts that it succeeds. */
  async done(wanted: Wanted): Promise<void> {
    const token = this.submit(wanted);
    assert.deepEqual(await this.disk.settle(), [{ token, error: null }]);
  }

  /** Submits one request and asserts that it fails with a reason. */
  async refused(wanted: Wanted): Promise<void> {
    const token = this.submit(wanted);
    const completions = await this.disk.settle();
    assert.equal(completions.length, 1);
    assert.equal(completions[0]?.token, token);
    assert.ok((completions[0]?.error ?? '').length > 0, 'wanted a reason');
  }

  /** Submits a read of up to `count` bytes, and returns the completed request. */
  async read(
    directory: DiskDirectory,
    name: string,
    at: number,
    count: number,
    isUncached = false,
  ): Promise<ReadFile> {
    const target = new Uint8Array(count).fill(9);
    const token = ++this.#lastToken;
    const request: ReadFile = {
      kind: 'read',
      token,
      directory,
      name,
      position: at,
      target,
      isUncached,
      bytesRead: 0,
    };
    this.disk.submit(request);
    assert.deepEqual(await this.disk.settle(), [{ token, error: null }]);
    return request;
  }

  contents(directory: DiskDirectory, name: string): number[] {
    const size = this.disk.reader.sizeBytes(directory, name);
    assert.ok(size >= 0, `wanted a file "${name}"`);
    const target = new Uint8Array(size);
    assert.equal(this.disk.reader.read(directory, name, 0, target.subarray(0, size)), size);
    return [...target];
  }

  names(directory: DiskDirectory): string[] {
    return this.disk.reader.list(directory).sort();
  }
}

function bytes(...values: number[]): Uint8Array {
  return Uint8Array.from(values);
}

export function diskContract(name: string, makeDisk: () => Promise<DiskOnTrial>): void {
  describe(`${name} keeps the contract of a disk`, () => {
    let trial: Trial;
    beforeEach(async () => {
      trial = new Trial(await makeDisk());
    });
    afterEach(() => trial.disk.dispose());
    creates(() => trial);
    writes(() => trial);
    longerWrites(() => trial);
    cutsAndRefusals(() => trial);
    replaces(() => trial);
    removes(() => trial);
    orders(() => trial);
    reads(() => trial);
    askedReads(() => trial);
  });
}

function creates(trial: () => Trial): void {
  it('create writes the given bytes, then zeros up to the preallocated size', async () => {
    const preallocateBytes = 16;
    await trial().done({
      kind: 'create',
      directory: 'log',
      name: 'log.1',
      preallocateBytes,
      bytes: bytes(1, 2, 3),
    });
    assert.deepEqual(trial().contents('log', 'log.1'), [1, 2, 3, ...Array(13).fill(0)]);
    assert.deepEqual(trial().names('snap'), []);
  });

  it('create without preallocation makes a file as long as its bytes', async () => {
    const made = { kind: 'create', directory: 'snap', name: 'a', preallocateBytes: 0 } as const;
    await trial().done({ ...made, bytes: bytes(1, 2, 3) });
    assert.deepEqual(trial().contents('snap', 'a'), [1, 2, 3]);
    await trial().done({ ...made, name: 'b', bytes: bytes() });
    assert.deepEqual(trial().contents('snap', 'b'), []);
  });

  it('create completely replaces an existing file of the same name', async () => {
    const made = { kind: 'create', directory: 'log', name: 'log.1' } as const;
    await trial().done({ ...made, preallocateBytes: 8, bytes: bytes(9, 9, 9, 9, 9) });
    await trial().done({ ...made, preallocateBytes: 4, bytes: bytes(1) });
    assert.deepEqual(trial().contents('log', 'log.1'), [1, 0, 0, 0]);
  });
}

const WRITE = { kind: 'write', directory: 'log', name: 'log.1', sync: true } as const;

async function withFile(trial: Trial, preallocateBytes: number): Promise<Trial> {
  const created = { kind: 'create', directory: 'log', name: 'log.1', preallocateBytes } as const;
  await trial.done({ ...created, bytes: bytes(7) });
  return trial;
}

function writes(trial: () => Trial): void {
  it('write stores its buffers consecutively at the given position', async () => {
    const t = await withFile(trial(), 8);
    await t.done({
      ...WRITE,
      position: 2,
      growToBytes: 0,
      pieces: [bytes(1, 2), bytes(), bytes(3)],
    });
    assert.deepEqual(t.contents('log', 'log.1'), [7, 0, 1, 2, 3, 0, 0, 0]);
  });
}

function longerWrites(trial: () => Trial): void {
  it('write first extends the file with zeros', async () => {
    const t = await withFile(trial(), 4);
    await t.done({ ...WRITE, position: 3, growToBytes: 8, pieces: [bytes(1, 2)] });
    assert.deepEqual(t.contents('log', 'log.1'), [7, 0, 0, 1, 2, 0, 0, 0]);
  });

  it('write beyond the end extends the file as needed', async () => {
    const t = await withFile(trial(), 0);
    await t.done({ ...WRITE, position: 3, growToBytes: 0, pieces: [bytes(1, 2)] });
    assert.deepEqual(t.contents('log', 'log.1'), [7, 0, 0, 1, 2]);
  });

  it('write without sync is visible once it has completed, and sync completes', async () => {
    const t = await withFile(trial(), 0);
    await t.done({ ...WRITE, sync: false, position: 1, growToBytes: 0, pieces: [bytes(1)] });
    assert.deepEqual(t.contents('log', 'log.1'), [7, 1]);
    await t.done({ kind: 'sync', directory: 'log', name: 'log.1' });
    assert.deepEqual(t.contents('log', 'log.1'), [7, 1]);
  });
}

function cutsAndRefusals(trial: () => Trial): void {
  it('truncate shortens the file, and a later write leaves zeros in the gap', async () => {
    const t = await withFile(trial(), 0);
    await t.done({ ...WRITE, position: 1, growToBytes: 0, pieces: [bytes(1, 2, 3, 4)] });
    await t.done({ kind: 'truncate', directory: 'log', name: 'log.1', bytes: 2 });
    assert.deepEqual(t.contents('log', 'log.1'), [7, 1]);
    await t.done({ ...WRITE, position: 4, growToBytes: 0, pieces: [bytes(5)] });
    assert.deepEqual(t.contents('log', 'log.1'), [7, 1, 0, 0, 5]);
  });

  it('write, truncate, sync and finish fail with a reason when there is no file', async () => {
    const absent = { directory: 'log', name: 'absent' } as const;
    await trial().refused({
      ...absent,
      kind: 'write',
      position: 0,
      pieces: [bytes(1)],
      sync: true,
      growToBytes: 0,
    });
    await trial().refused({ ...absent, kind: 'truncate', bytes: 0 });
    await trial().refused({ ...absent, kind: 'sync' });
    await trial().refused({ ...absent, kind: 'finish', to: 'other' });
    assert.deepEqual(trial().names('log'), []);
  });
}

function replaces(trial: () => Trial): void {
  it('replace creates a small file, then updates it, and leaves no other file', async () => {
    const replace = { kind: 'replace', directory: 'snap', name: 'currentEpoch' } as const;
    await trial().done({ ...replace, bytes: bytes(49, 50) });
    assert.deepEqual(trial().contents('snap', 'currentEpoch'), [49, 50]);
    await trial().done({ ...replace, bytes: bytes(51) });
    assert.deepEqual(trial().contents('snap', 'currentEpoch'), [51]);
    assert.deepEqual(trial().names('snap'), ['currentEpoch']);
  });

  it('finish renames a file written in parts, replacing any file of that name', async () => {
    const create = { kind: 'create', directory: 'snap', preallocateBytes: 0 } as const;
    await trial().done({ ...create, name: 'snapshot.5', bytes: bytes(9, 9, 9, 9) });
    await trial().done({ ...create, name: 'part', bytes: bytes(1) });
    await trial().done({
      kind: 'write',
      directory: 'snap',
      name: 'part',
      position: 1,
      pieces: [bytes(2)],
      sync: false,
      growToBytes: 0,
    });
    await trial().done({ kind: 'finish', directory: 'snap', name: 'part', to: 'snapshot.5' });
    assert.deepEqual(trial().names('snap'), ['snapshot.5']);
    assert.deepEqual(trial().contents('snap', 'snapshot.5'), [1, 2]);
  });
}

function removes(trial: () => Trial): void {
  it('remove deletes the named files and ignores missing ones', async () => {
    const create = { kind: 'create', directory: 'log', preallocateBytes: 0 } as const;
    for (const name of ['a', 'b', 'c']) await trial().done({ ...create, name, bytes: bytes(1) });
    await trial().done({ kind: 'remove', directory: 'log', names: ['a', 'absent', 'c'] });
    assert.deepEqual(trial().names('log'), ['b']);
    assert.equal(trial().disk.reader.sizeBytes('log', 'a'), -1);
    await trial().done({ kind: 'remove', directory: 'log', names: [] });
  });
}

function orders(trial: () => Trial): void {
  it('completes the requests of one directory in the order of submission', async () => {
    const tokens = [
      trial().submit({
        kind: 'create',
        directory: 'log',
        name: 'log.1',
        preallocateBytes: 64,
        bytes: bytes(1),
      }),
    ];
    for (let position = 1; position < 32; position++) {
      const write = { kind: 'write', directory: 'log', name: 'log.1', growToBytes: 0 } as const;
      const sync = position % 3 === 0;
      const pieces = [bytes(position, position)];
      tokens.push(trial().submit({ ...write, position, pieces, sync }));
    }
    const completions = await trial().disk.settle();
    assert.deepEqual(
      completions,
      tokens.map((token) => ({ token, error: null })),
    );
    const expected = [...Array(32).keys()].slice(1);
    assert.deepEqual(trial().contents('log', 'log.1').slice(0, 33), [1, ...expected, 31]);
  });

  it('completes requests of both directories, each in its own order', async () => {
    const created = { kind: 'create', preallocateBytes: 0 } as const;
    const byDirectory = { log: [] as number[], snap: [] as number[] };
    for (let index = 0; index < 12; index++) {
      const directory = index % 3 === 0 ? 'snap' : 'log';
      const request = { ...created, directory, name: `f${index}`, bytes: bytes(index) } as const;
      byDirectory[directory].push(trial().submit(request));
    }
    const completions = await trial().disk.settle();
    const arrived = completions.map(({ token }) => token);
    for (const tokens of [byDirectory.log, byDirectory.snap]) {
      assert.deepEqual(
        arrived.filter((token) => tokens.includes(token)),
        tokens,
      );
    }
    assert.equal(arrived.length, 12);
  });

  it('preserves all completed requests across a process restart', async () => {
    const created = { directory: 'log', name: 'log.1', preallocateBytes: 4 } as const;
    await trial().done({ ...created, kind: 'create', bytes: bytes(1, 2) });
    await trial().done({ kind: 'replace', directory: 'snap', name: 'e', bytes: bytes(5) });
    await trial().disk.reopen();
    assert.deepEqual(trial().contents('log', 'log.1'), [1, 2, 0, 0]);
    assert.deepEqual(trial().contents('snap', 'e'), [5]);
    await trial().done({ kind: 'remove', directory: 'log', names: ['log.1'] });
    assert.deepEqual(trial().names('log'), []);
  });
}

function reads(trial: () => Trial): void {
  it('reads from a file position into a buffer offset, up to the end of the file', async () => {
    const created = { kind: 'create', directory: 'log', name: 'log.1' } as const;
    await trial().done({ ...created, preallocateBytes: 0, bytes: bytes(1, 2, 3, 4, 5) });
    const { reader } = trial().disk;
    const target = new Uint8Array(6).fill(9);
    assert.equal(reader.read('log', 'log.1', 1, target.subarray(2, 2 + 2)), 2);
    assert.deepEqual([...target], [9, 9, 2, 3, 9, 9]);
    assert.equal(reader.read('log', 'log.1', 3, target.subarray(0, 6)), 2);
    assert.deepEqual([...target], [4, 5, 2, 3, 9, 9]);
    assert.equal(reader.read('log', 'log.1', 5, target.subarray(0, 6)), 0);
    assert.equal(reader.read('log', 'log.1', 50, target.subarray(0, 6)), 0);
  });

  it('reports size -1 for a missing file, and lists file names in any order', async () => {
    assert.equal(trial().disk.reader.sizeBytes('log', 'absent'), -1);
    assert.deepEqual(trial().names('log'), []);
    const create = { kind: 'create', directory: 'log', preallocateBytes: 0 } as const;
    await trial().done({ ...create, name: 'b', bytes: bytes() });
    await trial().done({ ...create, name: 'a', bytes: bytes() });
    assert.deepEqual(trial().names('log'), ['a', 'b']);
  });
}

function askedReads(trial: () => Trial): void {
  it('reads the requested range, up to the end of the file', async () => {
    const created = { kind: 'create', directory: 'log', name: 'log.1' } as const;
    await trial().done({ ...created, preallocateBytes: 0, bytes: bytes(1, 2, 3, 4, 5) });
    const rows: [at: number, count: number, target: number[], bytesRead: number][] = [
      [0, 5, [1, 2, 3, 4, 5], 5],
      [1, 2, [2, 3], 2],
      [3, 6, [4, 5, 9, 9, 9, 9], 2],
      [5, 2, [9, 9], 0],
      [50, 2, [9, 9], 0],
    ];
    for (const [at, count, wanted, bytesRead] of rows) {
      const request = await trial().read('log', 'log.1', at, count);
      assert.deepEqual([...request.target], wanted);
      assert.equal(request.bytesRead, bytesRead);
    }
  });

  it('reads the data of completed writes', async () => {
    const created = { kind: 'create', directory: 'log', name: 'log.1' } as const;
    await trial().done({ ...created, preallocateBytes: 4096, bytes: bytes(1) });
    const write = { kind: 'write', directory: 'log', name: 'log.1', growToBytes: 0 } as const;
    const found = async () => [...(await trial().read('log', 'log.1', 0, 6)).target];
    await trial().done({ ...write, position: 1, pieces: [bytes(2), bytes(3)], sync: true });
    assert.deepEqual(await found(), [1, 2, 3, 0, 0, 0]);
    await trial().done({ ...write, position: 3, pieces: [bytes(4)], sync: true });
    assert.deepEqual(await found(), [1, 2, 3, 4, 0, 0]);
    await trial().done({ ...write, position: 4, pieces: [bytes(5)], sync: false });
    assert.deepEqual(await found(), [1, 2, 3, 4, 5, 0]);
    await trial().done({ ...write, position: 5, pieces: [bytes(6)], sync: true });
    assert.deepEqual(await found(), [1, 2, 3, 4, 5, 6]);
  });

  it('reads the same data when bypassing the page cache, up to the end of the file', async () => {
    const created = { kind: 'create', directory: 'log', name: 'log.1' } as const;
    await trial().done({ ...created, preallocateBytes: 5000, bytes: bytes(1, 2) });
    const first = await trial().read('log', 'log.1', 0, 4096, true);
    assert.deepEqual([first.bytesRead, ...first.target.subarray(0, 3)], [4096, 1, 2, 0]);
    assert.equal((await trial().read('log', 'log.1', 4096, 4096, true)).bytesRead, 904);
    assert.equal((await trial().read('log', 'log.1', 8192, 4096, true)).bytesRead, 0);
  });

  it('fails to read a missing file, and continues with later requests', async () => {
    const target = new Uint8Array(4);
    const absent = { kind: 'read', directory: 'log', name: 'log.9', position: 0 } as const;
    await trial().refused({ ...absent, target, isUncached: false, bytesRead: 0 });
    const created = { kind: 'create', directory: 'log', name: 'log.1' } as const;
    await trial().done({ ...created, preallocateBytes: 0, bytes: bytes(1, 2) });
    assert.deepEqual([...(await trial().read('log', 'log.1', 0, 2)).target], [1, 2]);
  });
}
