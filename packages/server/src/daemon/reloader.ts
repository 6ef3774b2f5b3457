/**
 * Reads a running server's files again (ADR 69). It applies them on request, and watches them so
 * that the metrics show whether they differ from the running settings.
 */

import fs from 'node:fs';
import { AssertionError } from '@zabra/protocol';
import { planReload, type ReloadPlan } from '../config/reload-plan.ts';
import type { ServerSettings } from '../config/settings.ts';
import { type ReloadReport, stateOf } from '../peer/api/commands.ts';

export interface SettingsSource {
  /** Throws if the files are invalid. Writes nothing. */
  read(): ServerSettings;
  /** The files that `read` depends on, besides those that the settings name. */
  readonly files: readonly string[];
  /** Whether a change of the files is applied without a request. */
  isAutomatic(): boolean;
}

export interface ReloadTarget {
  /** Applies all of the settings, or throws and applies none. Returns the closed connections. */
  apply(settings: ServerSettings): number;
  onState(state: number): void;
  /** The files have changed, and the source wants that applied. */
  onUnasked(): void;
  log(level: 'info' | 'warn', message: string): void;
}

const WATCH_MS = 2000;

export class Reloader {
  #running: ServerSettings;
  readonly #source: SettingsSource;
  readonly #target: ReloadTarget;
  readonly #watched = new Set<string>();

  constructor(running: ServerSettings, source: SettingsSource, target: ReloadTarget) {
    this.#running = running;
    this.#source = source;
    this.#target = target;
  }

  start(): void {
    this.#watch([...this.#source.files, ...this.#running.sourceFiles]);
    // The files may have changed while the server was starting.
    setTimeout(() => this.#onFileChanged(), WATCH_MS).unref();
  }

  reload(isPreview: boolean): ReloadReport {
    const report = this.#attempt(isPreview);
    this.#target.onState(stateOf(report, isPreview));
    if (!isPreview) this.#log(report);
    return report;
  }

  #attempt(isPreview: boolean): ReloadReport {
    try {
      const { settings, changes, deferred } = this.#plan();
      if (isPreview) return { error: null, changes, deferred, closedCount: 0 };
      const closedCount = this.#target.apply(settings);
      this.#running = settings;
      return { error: null, changes, deferred, closedCount };
    } catch (error) {
      if (error instanceof AssertionError) throw error;
      return { error: (error as Error).message, changes: [], deferred: [], closedCount: 0 };
    }
  }

  #plan(): ReloadPlan {
    const read = this.#source.read();
    this.#watch(read.sourceFiles);
    return planReload(this.#running, read);
  }

  #watch(files: readonly string[]): void {
    for (const file of new Set(files).difference(this.#watched)) {
      this.#watched.add(file);
      fs.watchFile(file, { persistent: false, interval: WATCH_MS }, () => this.#onFileChanged());
    }
  }

  #onFileChanged(): void {
    const { error, changes } = this.reload(true);
    const isNews = error !== null || changes.length > 0;
    if (isNews && this.#source.isAutomatic()) this.#target.onUnasked();
  }

  #log({ error, changes, deferred, closedCount }: ReloadReport): void {
    const { log } = this.#target;
    if (error !== null) return log('warn', `Cannot reload, so nothing has changed: ${error}`);
    log(
      'info',
      `Reloaded the settings: ${changes.length === 0 ? 'no change' : changes.join('; ')}`,
    );
    if (closedCount > 0) log('info', `Closed ${closedCount} connections whose logins have changed`);
    if (deferred.length > 0) log('warn', `These changes need a restart: ${deferred.join(', ')}`);
  }
}
