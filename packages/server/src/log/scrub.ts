/**
 * Scrub: checks the data files of a running server in the background, at a limited rate, to find
 * damage before a restart needs the files (ADR 31). It repairs damage from the in-memory state:
 *
 * 1. Write a snapshot. This comes first because the server survives a failed snapshot, whereas any
 *    other failed write stops it.
 * 2. Rewrite any damaged metadata files, and start a new transaction log file.
 * 3. If transactions arrived during step 1, write another snapshot, so that a restart does not need
 *    the old log files.
 * 4. Rename the damaged files to take them out of use. This comes last so that the damage is found
 *    again if the server crashes during the repair.
 */

import { ZXID_MAX, ZXID_NONE } from '@zabra/protocol';
import type { SettledEpochs } from './epoch-files.ts';
import { snapshotName } from './file-names.ts';
import { type FileLocation, filesToSetAside } from './scrub-aside.ts';
import { type ScrubFinding, ScrubPass } from './scrub-pass.ts';
import { damagedSideFiles } from './scrub-side-files.ts';
import { asideName, nextRepairNumber, trimAside } from './set-aside.ts';
import type { StorageParts } from './storage-parts.ts';

/** The longest delay of the first pass. It is delayed because the disk is busy after startup. */
const FIRST_PASS_MS = 60_000;
/** Unused read budget accumulates for at most this long. */
const BURST_MS = 50;

export interface ScrubStats {
  /** The number of passes that read all the files they had planned to. */
  passCount: number;
  /** Why the last pass was incomplete, or null. */
  error: string | null;
  /** Faults found since the start of the process. */
  faultCount: number;
  repairCount: number;
}

export class Scrub {
  readonly stats: ScrubStats = { passCount: 0, error: null, faultCount: 0, repairCount: 0 };
  readonly #parts: StorageParts;
  #pass: ScrubPass | null = null;
  /** -1 before the first tick. */
  #nextPassMs = -1;
  #olderBelowZxid: number = ZXID_MAX;
  /** The pass may read while its cost is below this. */
  #allowedBytes = 0;
  #tickMs = 0;
  /** The findings that are awaiting repair. */
  #findings: readonly ScrubFinding[] = [];
  /** Findings from recovery, which the next tick processes. */
  #reported: readonly ScrubFinding[] = [];
  /** The repair needs a snapshot of at least this zxid. */
  #neededZxid: number = ZXID_NONE;
  /** Whether the log has been rolled, so that later entries go to a new file. */
  #isRolled = false;
  #areSideFilesRestored = false;
  /** The zxid of the repair's snapshot, once it is written. */
  #writtenZxid: number = ZXID_NONE;
  /** The files left to rename. This is done one at a time, so that log writes can interleave. */
  #aside: { readonly repair: number; readonly files: FileLocation[] } | null = null;
  #isSettingAside = false;

  constructor(parts: StorageParts) {
    this.#parts = parts;
  }

  /** Damage was found and is not repaired yet. */
  get isRepairing(): boolean {
    return this.#findings.length > 0;
  }

  /** Files are being renamed or removed. */
  get isBusy(): boolean {
    return this.#isSettingAside;
  }

  /** Whether a snapshot at this zxid would complete the repair. */
  wantsSnapshotOf(zxid: number): boolean {
    return this.isRepairing && this.#writtenZxid === ZXID_NONE && zxid >= this.#neededZxid;
  }

  onSnapshot(zxid: number): void {
    if (!this.wantsSnapshotOf(zxid)) return;
    if (!this.#isRolled) {
      this.#isRolled = true;
      this.#neededZxid = this.#parts.txnLog.lastLoggedZxid;
      this.#parts.txnLog.roll();
    }
    if (zxid >= this.#neededZxid) this.#writtenZxid = zxid;
  }

  /** Starts the next pass now, because another component has found damage. */
  hurry(findings: readonly ScrubFinding[] = []): void {
    this.#reported = [...this.#reported, ...findings];
    this.#nextPassMs = 0;
    this.#olderBelowZxid = ZXID_MAX;
  }

  /** Restarts the pass, because the files are about to change. */
  restart(): void {
    if (this.#pass !== null || this.isRepairing) this.#nextPassMs = 0;
    this.#pass = null;
    this.#findings = [];
    this.#reported = [];
  }

  /** Call once per turn while serving. Returns true if it should be called again soon. */
  tick(nowMs: number, snapshotZxid: number, epochs: SettledEpochs | null): boolean {
    const { scrubIntervalMs } = this.#parts.options;
    if (scrubIntervalMs <= 0 || snapshotZxid === ZXID_NONE) return false;
    if (this.#nextPassMs < 0) this.#nextPassMs = nowMs + Math.min(scrubIntervalMs, FIRST_PASS_MS);
    if (this.#reported.length > 0 && !this.isRepairing) this.#onFindings(this.#reported);
    try {
      if (this.isRepairing) return this.#continueRepair(epochs);
      return this.#read(nowMs, snapshotZxid, epochs);
    } catch (error) {
      // A directory or a small file cannot be read. The server itself may not need it.
      if (!(error instanceof Error && 'code' in error)) throw error;
      this.#pass = null;
      this.#findings = [];
      this.#isSettingAside = false;
      this.#nextPassMs = nowMs + scrubIntervalMs;
      this.#onUnread(error.message);
      return false;
    }
  }

  #read(nowMs: number, snapshotZxid: number, epochs: SettledEpochs | null): boolean {
    const { scrubIntervalMs, scrubBytesPerSecond } = this.#parts.options;
    if (this.#pass === null) {
      if (nowMs < this.#nextPassMs) return false;
      if (this.#findsSideDamage(epochs)) return true;
      this.#pass = new ScrubPass(this.#parts, snapshotZxid, this.#olderBelowZxid);
      this.#allowedBytes = 0;
      this.#tickMs = nowMs;
    }
    const pass = this.#pass;
    const bytesIn = (ms: number): number => (ms * scrubBytesPerSecond) / 1000;
    const earned = this.#allowedBytes + bytesIn(nowMs - this.#tickMs);
    this.#allowedBytes = Math.min(earned, pass.costBytes + bytesIn(BURST_MS));
    this.#tickMs = nowMs;
    const step = pass.step(pass.costBytes <= this.#allowedBytes);
    if (step !== 'done') return step === 'more';
    this.#nextPassMs = nowMs + scrubIntervalMs;
    this.#endPass(pass, snapshotZxid);
    return false;
  }

  #findsSideDamage(epochs: SettledEpochs | null): boolean {
    const findings = damagedSideFiles(this.#parts, epochs).map(({ name }): ScrubFinding => {
      return { directory: 'snap', name: null, message: `"${name}" is damaged or missing` };
    });
    if (findings.length > 0) this.#onFindings(findings);
    return findings.length > 0;
  }

  #onUnread(error: string): void {
    this.stats.error = error;
    this.#parts.log('warn', 'Scrub', `Cannot check all data files for damage: ${error}`);
  }

  #endPass(pass: ScrubPass, snapshotZxid: number): void {
    this.#pass = null;
    this.#olderBelowZxid = pass.resumeZxid;
    this.stats.error = null;
    if (pass.error !== null) this.#onUnread(pass.error);
    const findings = [...pass.findings];
    const isLogDamaged = findings.some(({ directory }) => directory === 'log');
    const missing = isLogDamaged ? null : pass.missingAt(snapshotZxid);
    if (missing !== null) findings.push(missing);
    if (findings.length > 0) this.#onFindings(findings);
    else if (pass.error === null) this.stats.passCount++;
  }

  #onFindings(findings: readonly ScrubFinding[]): void {
    const { log } = this.#parts;
    this.#reported = [];
    for (const { message } of findings) log('error', 'Scrub', `${message}. Writing a new snapshot`);
    this.stats.faultCount += findings.length;
    this.#findings = findings;
    this.#neededZxid = this.#parts.txnLog.lastLoggedZxid;
    this.#isRolled = false;
    this.#areSideFilesRestored = false;
    this.#writtenZxid = ZXID_NONE;
    this.#aside = null;
  }

  #continueRepair(epochs: SettledEpochs | null): boolean {
    const { port, txnLog } = this.#parts;
    if (this.#isRolled && !this.#areSideFilesRestored) {
      this.#areSideFilesRestored = true;
      for (const { restore } of damagedSideFiles(this.#parts, epochs)) restore();
    }
    const isReady = this.#writtenZxid !== ZXID_NONE && txnLog.syncedZxid >= this.#neededZxid;
    if (!isReady || this.#isSettingAside) return false;
    this.#aside ??= {
      repair: nextRepairNumber(port.reader),
      files: filesToSetAside(port.reader, this.#findings, this.#neededZxid, this.#writtenZxid),
    };
    const { repair, files } = this.#aside;
    const file = files.shift();
    const next = (): void => {
      if (files.length === 0 && this.isRepairing) this.#finishRepair(repair);
      else this.#isSettingAside = false;
    };
    this.#isSettingAside = true;
    if (file === undefined) next();
    // The file is gone or is a dangling symlink, which recovery could not open.
    else if (port.reader.sizeBytes(file.directory, file.name) < 0) {
      port.remove(file.directory, [file.name], next);
    } else port.finish(file.directory, file.name, asideName(repair, file.name), next);
    return false;
  }

  #finishRepair(repair: number): void {
    const { port, watermark } = this.#parts;
    // Unless a new log file was started, the history ends with the snapshot.
    const isClosed = watermark.fields.segmentZxid <= this.#neededZxid;
    watermark.rewrite({ isClosed }, () => {
      port.syncNames('snap', () => trimAside(port, () => this.#onRepaired(repair)));
    });
  }

  #onRepaired(repair: number): void {
    const isAnyAside = nextRepairNumber(this.#parts.port.reader) > repair;
    const kept = isAnyAside ? `. The replaced files are kept as "${asideName(repair, '*')}"` : '';
    const snapshot = snapshotName(this.#writtenZxid);
    this.#parts.log('warn', 'Scrub', `Repaired: recovery now starts from "${snapshot}"${kept}`);
    this.#isSettingAside = false;
    this.#findings = [];
    this.stats.repairCount++;
  }
}
