/**
 * DamageDrill: a simulated three-member ensemble for tests that damage data files and check how the
 * members react. The members start with data from four epochs: one log file per epoch, and a
 * snapshot after each of the first two epochs.
 */

import assert from 'node:assert/strict';
import { epochOf, ZXID_NONE } from '@zabra/protocol';
import type { DiskDirectory } from '../log/disk.ts';
import { encodeEpoch } from '../log/epoch-files.ts';
import { INTENT_FILE, zxidOfSegmentName, zxidOfSnapshotName } from '../log/file-names.ts';
import { type DiskFile, SECTOR_BYTES } from '../log/in-memory/disk-file.ts';
import { encodeIntent } from '../log/intent.ts';
import { readWatermark } from '../log/watermark.ts';
import type { Peer } from '../peer/peer.ts';
import { durableReader, logBytesUpTo } from './checkers/durable-history.ts';
import { type DamageKind, damageFile } from './damage-kinds.ts';
import { Drill } from './drill.test-kit.ts';
import type { Plan } from './world/plan.ts';

const EPOCHS = 4;
const WRITES = 12;
/** Longer than a session's timeout, so that nothing is written afterwards. */
const QUIET_MS = 2500;
const SLOT_BYTES = 4096;

export const FILE_KINDS = [
  'newest log',
  'last log of an epoch',
  'log before the snapshot',
  'newest snapshot',
  'older snapshot',
  'acceptedEpoch',
  'currentEpoch',
  'zabra.watermark',
  'zabra.newest-log',
  'zabra.log-elsewhere',
  'zabra.intent',
] as const;

export type FileKind = (typeof FILE_KINDS)[number];

export class DamageDrill extends Drill {
  readonly #paths: string[] = [];

  constructor(plan: Partial<Plan> = {}) {
    super({ preAllocBytes: 4096, isLogSeparate: true, ...plan });
    for (let epoch = 1; epoch <= EPOCHS; epoch++) {
      if (epoch > 1) this.killAll();
      this.start();
      this.settle();
      this.writeSome();
      if (epoch <= 2) for (const sid of this.sids) this.snapshot(sid);
    }
    this.run(QUIET_MS);
    this.forget();
  }

  get sids(): number[] {
    return this.ensemble.servers.map(({ sid }) => sid);
  }

  peer(sid: number): Peer {
    return this.server(sid).machine as Peer;
  }

  metric(sid: number, name: string): number {
    const row = this.peer(sid)
      .metrics()
      .find((one) => one.name === name);
    assert.ok(row !== undefined, name);
    return row.value;
  }

  isServing(sid: number): boolean {
    return this.server(sid).machine?.status().serving === true;
  }

  killAll(): void {
    for (const server of this.ensemble.servers) server.kill();
  }

  /** Creates znodes through the leader. `expectEverything` checks for them later. */
  writeSome(): void {
    const path = `/batch${this.#paths.length}`;
    assert.ok(this.write(this.leader(), WRITES, path), this.state());
    this.#paths.push(`${path}-${WRITES - 1}`);
    this.settle();
  }

  snapshot(sid: number): void {
    let isDone = false;
    this.peer(sid).admin.takeSnapshot(() => {
      isDone = true;
    });
    this.waitFor('a snapshot', () => isDone);
  }

  /** Asserts that every serving member has every acknowledged write. */
  expectEverything(): void {
    for (const sid of this.sids.filter((one) => this.isServing(one))) {
      const { nodes } = this.peer(sid).state.database.tree;
      for (const path of this.#paths) assert.notEqual(nodes.find(path), 0, `${sid} lacks ${path}`);
    }
  }

  /** Lists the file names that a server process would see. */
  namesIn(sid: number, directory: DiskDirectory): string[] {
    const { disk } = this.server(sid);
    const isThere = (name: string) => disk.file(directory, name)?.damage?.isDeleted !== true;
    return [...disk.durableFiles(directory).keys()].filter(isThere);
  }

  /** Damages the middle of a file's contents, and returns the file. */
  damage(sid: number, what: FileKind, kind: DamageKind): DiskFile {
    if (what === 'zabra.intent') this.#leaveIntent(sid);
    const { disk } = this.server(sid);
    const name = this.#nameOf(sid, what);
    const file = disk.file('log', name) ?? disk.file('snap', name);
    assert.ok(file !== null, `${sid} has no ${what}`);
    const usedBytes = zxidOfSegmentName(name) < 0 ? file.sizeBytes : logBytesUpTo(file, Infinity);
    const slotIndex = readWatermark(durableReader(disk))?.slotIndex ?? 0;
    const middle = Math.floor((usedBytes - 1) / 2);
    const position = what === 'zabra.watermark' ? slotIndex * SLOT_BYTES + 30 : middle;
    const stray = disk.file('log', this.#nameOf(sid, 'newest log'))?.content() ?? new Uint8Array();
    const start = position < SECTOR_BYTES ? SECTOR_BYTES : 0;
    damageFile(file, { kind, position, bit: 0, stray: stray.slice(start) });
    this.ensemble.checkers.durability.onDamaged(sid);
    return file;
  }

  /** Overwrites an epoch file of a stopped member. */
  writeEpoch(sid: number, name: 'acceptedEpoch' | 'currentEpoch', epoch: number): void {
    const bytes = encodeEpoch(epoch);
    this.server(sid).disk.submit({ kind: 'replace', directory: 'snap', name, bytes, token: 0 });
    this.run(10);
  }

  #nameOf(sid: number, what: FileKind): string {
    const sorted = (directory: DiskDirectory, zxidOf: (name: string) => number): string[] =>
      [...this.server(sid).disk.durableFiles(directory).keys()]
        .filter((name) => zxidOf(name) !== ZXID_NONE)
        .sort((a, b) => zxidOf(a) - zxidOf(b));
    const [logs, snapshots] = [
      sorted('log', zxidOfSegmentName),
      sorted('snap', zxidOfSnapshotName),
    ];
    const names: Partial<Record<FileKind, string | undefined>> = {
      'newest log': logs.at(-1),
      'last log of an epoch': logs.find((name) => epochOf(zxidOfSegmentName(name)) === EPOCHS - 1),
      'log before the snapshot': logs[0],
      'newest snapshot': snapshots.at(-1),
      'older snapshot': snapshots.at(-2),
    };
    return names[what] ?? what;
  }

  /** Leaves an intent file, as after a crash during a truncation that removes nothing. */
  #leaveIntent(sid: number): void {
    const { disk } = this.server(sid);
    const newest = this.#nameOf(sid, 'newest log');
    const bytes = encodeIntent({
      kind: 'truncate',
      zxid: this.ensemble.checkers.durability.history(sid).lastZxid,
      keptSegmentZxid: zxidOfSegmentName(newest),
      keptBytes: logBytesUpTo(disk.file('log', newest) as DiskFile, Infinity),
      isWatermarked: true,
      segmentNames: this.namesIn(sid, 'log').filter((name) => zxidOfSegmentName(name) >= 0),
      snapshotNames: this.namesIn(sid, 'snap').filter((name) => zxidOfSnapshotName(name) >= 0),
      keptZxid: ZXID_NONE,
      repairNumber: 0,
      historyId: -1,
    });
    disk.submit({ kind: 'replace', directory: 'snap', name: INTENT_FILE, bytes, token: 0 });
    this.run(10);
  }
}
