/**
 * Recovery: incrementally rebuilds the in-memory state from the data directories. The steps are:
 *
 *   1 Complete any truncation or snapshot installation that was interrupted (`roll-forward`).
 *   2 Load the newest intact snapshot, or start from an empty state if no snapshot is expected.
 *   3 Replay the log from there (`replay`).
 *   4 Check that the recovered state has reached both the last acknowledged zxid and the zxid of
 *     the newest snapshot file.
 *   5 Repair the disk: truncate a partly written end of the log, remove leftover files, sync the
 *     files that were read, and update `zabra.watermark` and the epoch files.
 *
 * If the files are too damaged to recover from, recovery normally fails with a fatal error. The
 * exception is an ensemble member that is allowed to wait for a new copy of the data from the
 * leader. Such a member leaves its log and snapshots unchanged and starts with an empty state.
 * Recovery then reports the highest zxid that the damaged files may have contained
 * (`damage-survey`).
 *
 * The server must not vote in an election until the changes of step 5 are on stable storage,
 * because a vote promises that the server has all transactions up to the zxid in the vote.
 *
 * Based on storage-and-config.md 8 and quorum-protocol.md 4.3. Where Apache ZooKeeper would start
 * with possibly incomplete data, Zabra refuses to start.
 */

import { epochOf, ZXID_MAX, ZXID_NONE, zxidToHex } from '@zabra/protocol';
import { BaseLoader } from './base-loader.ts';
import { DamageSurvey, type HistoryDamage } from './damage-survey.ts';
import {
  correctedEpochs,
  type Epochs,
  plausibleEpochs,
  readEpochs,
  type SettledEpochs,
  settleEpochs,
} from './epoch-files.ts';
import { WATERMARK_FILE } from './file-names.ts';
import { isIntentDamaged, isOfThisDirectory, readIntent, whyIntentUnread } from './intent.ts';
import { readDiverged, readNewestLog } from './log-mark.ts';
import { type Loss, withRemedy } from './remedies.ts';
import { type RepairPlan, Repairs } from './repairs.ts';
import { Replay, type ReplayBounds } from './replay.ts';
import { RollForward } from './roll-forward.ts';
import type { ScrubFinding } from './scrub-pass.ts';
import type { StorageParts } from './storage-parts.ts';
import type { LogLevel, RecoverySink, RecoveryStep, StorageFailure } from './storage-types.ts';
import { whyStrayIsNeeded } from './stray-files.ts';
import {
  firstLoggedZxid,
  type NamedFile,
  plausibleSnapshots,
  readSignature,
  type Survey,
  segmentsFrom,
  surveyDirectories,
  whyLogLost,
  whyMixedUp,
  whyVoid,
} from './survey.ts';
import { readRestoredId } from './restore-mark.ts';
import { EPOCH_UNSTATED, readWatermark, type WatermarkSlot } from './watermark.ts';

/** The maximum number of snapshots to try, newest first, as in Apache. */
const SNAPSHOTS_TRIED_MAX = 100;
const EXIT_RECOVERY = 1;
const EXIT_DIRECTORIES = 3;

export interface Recovered {
  readonly lastZxid: number;
  /** ZXID_NONE if there is no snapshot. */
  readonly snapshotZxid: number;
  readonly newestSegmentZxid: number;
  readonly epochs: SettledEpochs;
  /** The number of entries replayed after the snapshot. */
  readonly entryCount: number;
  /** A snapshot was skipped because it is damaged. */
  readonly hasSkipped: boolean;
  /** Another server has appended to the log since Zabra ran, and took part in no election. */
  readonly isContinuedByOther: boolean;
  /** Snapshots written by Zabra that failed to load. */
  readonly findings: readonly ScrubFinding[];
  /** If not null, the state is empty and the files are awaiting repair. */
  readonly damage: HistoryDamage | null;
}

type Phase = 'begin' | 'survey' | 'load' | 'replay' | 'repair' | 'damage' | 'done' | 'failed';

export class Recovery {
  readonly #parts: StorageParts;
  /** Null in a process's first recovery, which reads the epochs from their files. */
  readonly #knownEpochs: SettledEpochs | null;
  readonly #sink: RecoverySink;
  #phase: Phase = 'begin';
  /** Requests of the current phase are in flight. */
  #isWaiting = false;
  #survey: Survey = { logNames: [], snapNames: [], segments: [], snapshots: [] };
  #slot: WatermarkSlot | null = null;
  #epochs: Epochs = { accepted: null, current: null, damage: null };
  #epochsOnDisk = this.#epochs;
  /** The zxid of a log file that is known to have been written, or ZXID_NONE. */
  #newestLogZxid = ZXID_NONE;
  /**
   * The committed zxid from a watermark that is invalid only because of its epoch. It still holds,
   * since committed transactions are never truncated.
   */
  #committedZxid = ZXID_NONE;
  #isContinuedByOther = false;
  /** Damage that hides where the history ended, found before anything was loaded. */
  #lostEnd: string | null = null;
  #damageSurvey: DamageSurvey | null = null;
  #newestPlausibleZxid = ZXID_NONE;
  #loader: BaseLoader | null = null;
  #findings: readonly ScrubFinding[] = [];
  /** Null if there is no snapshot. */
  #base: NamedFile | null = null;
  #replay: Replay | null = null;
  failure: StorageFailure | null = null;
  recovered: Recovered | null = null;

  constructor(parts: StorageParts, knownEpochs: SettledEpochs | null, sink: RecoverySink) {
    this.#parts = parts;
    this.#knownEpochs = knownEpochs;
    this.#sink = sink;
    parts.port.reader.errors.clear();
  }

  /** The snapshot that was loaded, once the whole history has been read; else ZXID_NONE. */
  get provenZxid(): number {
    return this.#phase === 'repair' ? (this.#base?.zxid ?? ZXID_NONE) : ZXID_NONE;
  }

  step(bytesMax: number): RecoveryStep {
    if (this.#isWaiting) return 'wait';
    if (this.#phase === 'begin') this.#begin();
    else if (this.#phase === 'survey') this.#lookAround();
    else if (this.#phase === 'load') this.#stepLoad(bytesMax);
    else if (this.#phase === 'replay') this.#stepReplay(bytesMax);
    else if (this.#phase === 'damage') this.#stepDamage(bytesMax);
    if (this.#isWaiting) return 'wait';
    return this.#phase === 'done' || this.#phase === 'failed' ? this.#phase : 'more';
  }

  #begin(): void {
    const { port, options } = this.#parts;
    this.#survey = surveyDirectories(port.reader);
    const isSeparate = options.isLogDirectorySeparate;
    const lost = isSeparate ? whyLogLost(port.reader, this.#survey) : null;
    const mixedUp = isSeparate ? whyMixedUp(this.#survey) : null;
    const wrong = mixedUp ?? (options.awaitsRepair ? null : lost);
    if (wrong !== null) {
      this.#fail(wrong, EXIT_DIRECTORIES);
      return;
    }
    const unread = whyIntentUnread(port.reader);
    if (unread !== null && !(options.awaitsRepair && isIntentDamaged(port.reader))) {
      this.#fail(unread);
      return;
    }
    this.#lostEnd = (lost ?? unread)?.split('. ')[0] ?? null;
    const intent = readIntent(port.reader);
    const { logNames, snapNames } = this.#survey;
    this.#phase = 'survey';
    if (intent === null || lost !== null || !isOfThisDirectory(intent, logNames, snapNames)) return;
    this.#log('info', `Resuming an interrupted ${intent.kind} at zxid 0x${zxidToHex(intent.zxid)}`);
    this.#isWaiting = true;
    new RollForward(this.#parts, intent, () => {
      this.#isWaiting = false;
    }).resume();
  }

  #lookAround(): void {
    const { port, options } = this.#parts;
    this.#survey = surveyDirectories(port.reader);
    this.#readEpochs();
    this.#classifyWatermark();
    this.#correctEpochs();
    const { segments, snapshots } = this.#survey;
    if ([...segments, ...snapshots].some((file) => file.zxid === ZXID_MAX)) {
      this.#fail('Cannot use a data file: the zxid in its name has an epoch above 2097151');
      return;
    }
    const diverged = readDiverged(port.reader);
    if (this.#lostEnd !== null || diverged !== null) {
      if (this.#lostEnd !== null) this.#parts.watermark.outrunLostLog();
      this.#refuse(this.#lostEnd ?? `The history has diverged: ${diverged}`, 'diverged');
      return;
    }
    const plausible = plausibleSnapshots(port.reader, snapshots, SNAPSHOTS_TRIED_MAX);
    this.#newestPlausibleZxid = plausible[0]?.zxid ?? ZXID_NONE;
    if (plausible.length > 0) this.#beginLoad(plausible);
    else if (this.#firstLoggedZxid !== ZXID_NONE) this.#beginWithoutSnapshot();
    else if (snapshots.some(({ zxid }) => zxid > 0)) {
      this.#refuse('The local data is lost: all snapshots are damaged and there is no log entry');
    } else if (options.isEnsemble && this.#mayHaveHadHistory) {
      const { current, damage } = this.#epochs;
      const sign = damage ?? `currentEpoch is ${current}`;
      this.#refuse(`The local data is lost: there are no snapshots or log entries, but ${sign}`);
    } else this.#beginEmpty();
  }

  #readEpochs(): void {
    const known = this.#knownEpochs;
    this.#epochs =
      known === null ? readEpochs(this.#parts.port.reader) : { ...known, damage: null };
    this.#epochsOnDisk = this.#epochs;
  }

  #correctEpochs(): void {
    const slot = this.#slot;
    if (slot === null || this.#knownEpochs !== null) return;
    this.#epochs = correctedEpochs(this.#epochs, slot.acceptedEpochMax, slot.currentEpoch);
  }

  /** A server enters an epoch only with a snapshot on disk, even an empty one. */
  get #mayHaveHadHistory(): boolean {
    const { accepted, current, damage } = this.#epochs;
    return (current ?? 0) > 0 || (damage !== null && accepted !== 0);
  }

  #classifyWatermark(): void {
    const { port, options, watermark } = this.#parts;
    const aside = watermark.setUnreadAside();
    if (aside !== null) this.#log('warn', aside);
    const slot = readWatermark(port.reader);
    if (slot !== null) this.#epochs = plausibleEpochs(this.#epochs, slot.acceptedEpochMax);
    // A currentEpoch above acceptedEpoch is damage, not the work of another server.
    const { accepted, current } = this.#epochs;
    const acceptedEpoch = accepted ?? current ?? 0;
    const { segments } = this.#survey;
    const signature = readSignature(port.reader, segments, options.recordBytesMax);
    const reason = slot === null ? null : whyVoid(slot, signature, acceptedEpoch);
    this.#slot = reason === null ? slot : null;
    const restoredId = readRestoredId(port.reader, this.#survey);
    watermark.adopt(this.#slot, Math.max(acceptedEpoch, current ?? 0), restoredId);
    if (options.isEnsemble && slot !== null && reason !== null) {
      if (whyVoid(slot, signature, 0) === null) this.#committedZxid = slot.committedZxid;
      this.#isContinuedByOther =
        signature.segmentZxid > slot.segmentZxid && current === slot.currentEpoch;
    }
    // Apache and earlier releases may have truncated the log without removing the mark.
    if (options.isEnsemble && reason === null && slot?.isLegacy !== true)
      this.#newestLogZxid = readNewestLog(port.reader);
    if (reason !== null) {
      this.#log('warn', `Ignoring "${WATERMARK_FILE}", which does not match the log: ${reason}`);
    }
  }

  get #firstLoggedZxid(): number {
    const { port, options } = this.#parts;
    return firstLoggedZxid(port.reader, this.#survey.segments, options.recordBytesMax);
  }

  #beginWithoutSnapshot(): void {
    const isAsked = this.#parts.options.snapshotTrustEmpty;
    if (!isAsked && !this.#hasWholeLog) {
      const reason = 'No snapshot found, but there are log entries. Something is broken!';
      this.#refuse(reason, 'snapshots');
      return;
    }
    const why = isAsked ? 'as configured' : 'because the log starts at the first transaction';
    this.#log('warn', `No snapshot found: replaying the log from an empty state, ${why}`);
    this.#sink.begin();
    this.#startReplay(0, isAsked);
  }

  /**
   * Whether the log goes back to the beginning: either the snapshot of the initial state exists,
   * even if damaged, and precedes all log files, or the log contains the very first zxid.
   */
  get #hasWholeLog(): boolean {
    return this.#survey.snapshots.at(-1)?.zxid === 0 || this.#firstLoggedZxid === 1;
  }

  #beginEmpty(): void {
    const { dbAutocreate, initializeMarker } = this.#parts.options;
    const mayStart = dbAutocreate || initializeMarker;
    this.#log(
      'info',
      mayStart
        ? 'No existing data found: starting with an empty data tree'
        : 'No existing data found, and this server is not allowed to create an empty database',
    );
    this.#sink.begin();
    this.#startReplay(mayStart ? 0 : ZXID_NONE);
  }

  #beginLoad(plausible: readonly NamedFile[]): void {
    const { reader } = this.#parts.port;
    const log = (level: LogLevel, message: string) => this.#log(level, message);
    // Zabra's first snapshot precedes its first log file.
    const ownSinceZxid = this.#parts.watermark.ownSinceZxid - 1;
    this.#loader = new BaseLoader(reader, plausible, ownSinceZxid, this.#sink, log);
    this.#phase = 'load';
  }

  #stepLoad(bytesMax: number): void {
    const loader = this.#loader as BaseLoader;
    const result = loader.step(bytesMax);
    if (result === 'more') return;
    this.#loader = null;
    this.#findings = loader.findings;
    if (result === 'none') {
      if (this.#hasWholeLog) this.#beginWithoutSnapshot();
      else this.#refuse('All snapshots are damaged');
      return;
    }
    this.#base = loader.file;
    this.#startReplay(loader.file.zxid);
  }

  #startReplay(baseZxid: number, isFirstFree = false): void {
    const { port, options } = this.#parts;
    const segments = segmentsFrom(this.#survey.segments, baseZxid);
    const bounds: ReplayBounds = {
      baseZxid,
      syncedZxid: this.#slot?.syncedZxid ?? null,
      ownSinceZxid: this.#slot?.ownSinceZxid ?? ZXID_MAX,
      isFirstFree,
      checkpoint: this.#slot?.checkpoint ?? null,
      snapshotZxids: this.#survey.snapshots.map(({ zxid }) => zxid),
      hasOlder: segments.length < this.#survey.segments.length,
      zxidMax: ZXID_MAX,
      recordBytesMax: options.recordBytesMax,
    };
    this.#replay = new Replay(port.reader, segments, bounds, this.#sink);
    this.#phase = 'replay';
  }

  #stepReplay(bytesMax: number): void {
    const replay = this.#replay as Replay;
    const result = replay.step(bytesMax);
    if (result === 'more') return;
    if (replay.isOversized) {
      this.#fail(replay.refusal as string);
      return;
    }
    if (result === 'refused') {
      this.#refuse(replay.refusal as string, replay.isUnreproduced ? 'end' : 'damage');
      return;
    }
    if (replay.cut !== null && this.#parts.port.reader.errors.has(replay.cut.name)) {
      this.#refuse(`Cannot find the end of the log file "${replay.cut.name}" due to a read error`);
      return;
    }
    const stray = this.#whyStrayIsNeeded(replay.lastZxid);
    if (stray !== null) {
      this.#fail(stray);
      return;
    }
    const missing = this.#whatIsMissing(replay.lastZxid) ?? this.#whyOpenLogIsShort(replay);
    if (missing === null) this.#settleEpochs(replay);
    else this.#refuse(missing, 'end');
  }

  /** With a valid watermark, the end of the history is known, whatever other files there are. */
  #whyStrayIsNeeded(lastZxid: number): string | null {
    if (this.#slot !== null) return null;
    const { reader } = this.#parts.port;
    return whyStrayIsNeeded(reader, this.#survey, this.#base?.zxid ?? 0, lastZxid);
  }

  #whatIsMissing(lastZxid: number): string | null {
    const found = `The data on disk ends at zxid 0x${zxidToHex(lastZxid)}`;
    const syncedZxid = this.#slot?.syncedZxid ?? ZXID_NONE;
    if (lastZxid < syncedZxid) return `${found}, but 0x${zxidToHex(syncedZxid)} was acknowledged`;
    const committed = this.#committedZxid;
    if (lastZxid < committed) return `${found}, but 0x${zxidToHex(committed)} was committed`;
    const newest = this.#newestPlausibleZxid;
    if (lastZxid < newest) return `${found}, but there is a snapshot of 0x${zxidToHex(newest)}`;
    if (lastZxid >= this.#newestLogZxid) return null;
    return `${found}, but a log file began at 0x${zxidToHex(this.#newestLogZxid)}`;
  }

  /**
   * Detects entries missing from the open log file, even if a snapshot covers the watermark's zxid.
   * The file may also have lost later entries, which a member has acknowledged to its leader.
   */
  #whyOpenLogIsShort({ seenZxid, cut }: Replay): string | null {
    const slot = this.#slot;
    if (slot === null) {
      // The mark proves the watermark was lost, so a torn write cannot be told from other damage.
      const isOwn = this.#survey.segments.at(-1)?.zxid === this.#newestLogZxid;
      if (!isOwn || cut === null || cut.reason === null) return null;
      return `"${WATERMARK_FILE}" is lost, and the end of "${cut.name}" is damaged: ${cut.reason}`;
    }
    if (slot.isClosed) return null;
    if (this.#newestLogZxid !== slot.segmentZxid || slot.segmentZxid === ZXID_NONE) return null;
    const writtenZxid = Math.max(slot.syncedZxid, slot.segmentZxid);
    if (seenZxid >= writtenZxid) return null;
    const lost = `transaction 0x${zxidToHex(writtenZxid)} was written to it but is now missing`;
    return `The newest log file is truncated: ${lost}`;
  }

  /** A standalone server's zxids carry into later epochs, which no epoch file records. */
  #acceptedEpochMax(lastZxid: number): number | null {
    const slot = this.#slot;
    if (slot === null) return null;
    const wasStandalone = slot.origin.voters?.length === 0;
    return Math.max(slot.acceptedEpochMax, wasStandalone ? epochOf(lastZxid) : 0);
  }

  #settleEpochs(replay: Replay): void {
    const { isEnsemble } = this.#parts.options;
    const none = { accepted: 0, current: 0 };
    const settled = isEnsemble
      ? settleEpochs(this.#epochs, replay.lastZxid, this.#acceptedEpochMax(replay.lastZxid))
      : none;
    if (typeof settled === 'string') {
      this.#refuse(settled);
      return;
    }
    const { damage } = this.#epochs;
    if (damage !== null && isEnsemble) {
      const { accepted, current } = settled;
      this.#log('warn', `${damage}: using accepted epoch ${accepted}, current epoch ${current}`);
    }
    this.#repair(replay, settled);
  }

  #repair(replay: Replay, epochs: SettledEpochs): void {
    const { port, watermark, options } = this.#parts;
    const { cut, lastZxid } = replay;
    if (cut !== null && cut.reason !== null) {
      this.#log('warn', `Truncating "${cut.name}" to ${cut.bytes} bytes: ${cut.reason}`);
    }
    const plan: RepairPlan = {
      cut,
      lastZxid,
      // Without syncs, a file may have lost its end undetectably.
      isWhole: replay.isJoined && options.forceSync,
      snapshotName: this.#base?.name ?? null,
      segments: this.#survey.segments,
      hasEmptySegments: this.#base === null && replay.appliedCount === 0,
      epochs,
      epochsOnDisk: options.isEnsemble ? this.#epochsOnDisk : { ...epochs, damage: null },
      statedEpoch: options.isEnsemble ? epochs.current : EPOCH_UNSTATED,
      recordBytesMax: options.recordBytesMax,
    };
    this.#phase = 'repair';
    this.#isWaiting = true;
    const repairs = new Repairs(port, watermark, plan, () => {
      this.#isWaiting = false;
      this.#phase = 'done';
      this.recovered = {
        lastZxid,
        snapshotZxid: this.#base?.zxid ?? ZXID_NONE,
        newestSegmentZxid: repairs.newestSegmentZxid,
        epochs,
        entryCount: replay.appliedCount,
        hasSkipped: this.#base !== (this.#survey.snapshots[0] ?? null),
        isContinuedByOther: this.#isContinuedByOther,
        findings: this.#findings,
        damage: null,
      };
      this.#logOutcome(replay);
    });
    repairs.start();
  }

  #logOutcome({ lastZxid, appliedCount }: Replay): void {
    const base = this.#base === null ? 'an empty state' : `"${this.#base.name}"`;
    const end = `zxid 0x${zxidToHex(lastZxid)}`;
    this.#log('info', `Recovered to ${end} from ${base} and ${appliedCount} logged transactions`);
  }

  #refuse(fault: string, loss: Loss = 'damage'): void {
    const { port, options } = this.#parts;
    const errors = [...port.reader.errors].map(([name, error]) => `; "${name}": ${error}`);
    const reason = fault + errors.join('');
    if (!options.awaitsRepair) {
      this.#fail(withRemedy(reason, loss, options.isEnsemble));
      return;
    }
    const evidence = {
      survey: this.#survey,
      slot: this.#slot,
      epochs: this.#epochs,
      writtenZxid: Math.max(this.#newestLogZxid, this.#committedZxid),
      isEndLost: this.#lostEnd !== null || this.#replay?.isLastEntryCorrupt === true,
    };
    this.#damageSurvey = new DamageSurvey(port.reader, reason, evidence, options.recordBytesMax);
    this.#sink.begin();
    this.#phase = 'damage';
  }

  #stepDamage(bytesMax: number): void {
    const damage = (this.#damageSurvey as DamageSurvey).step(bytesMax);
    if (damage === null) return;
    const nothing = { snapshotZxid: ZXID_NONE, newestSegmentZxid: ZXID_NONE, entryCount: 0 };
    this.recovered = {
      ...nothing,
      lastZxid: 0,
      epochs: damage.epochs,
      hasSkipped: false,
      isContinuedByOther: false,
      findings: [],
      damage,
    };
    this.#phase = 'done';
  }

  #fail(message: string, code = EXIT_RECOVERY): void {
    this.failure = { code, message };
    this.#phase = 'failed';
  }

  #log(level: LogLevel, message: string): void {
    this.#parts.log(level, 'Recovery', message);
  }
}
