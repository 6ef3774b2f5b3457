/**
 * Defines the settings of the periodic sweep that deletes unused containers and expired TTL znodes.
 */
export interface ReaperConfig {
  /** The time between the starts of two sweeps; at least 1. */
  readonly checkIntervalMs: number;
  /** At least 1. */
  readonly deletionsPerMinuteMax: number;
  /** A container that never had a child is deleted at this age; 0 keeps it. */
  readonly neverUsedMsMax: number;
}

/** The defaults of ZooKeeper 3.9. */
export const REAPER_DEFAULTS: ReaperConfig = {
  checkIntervalMs: 60_000,
  deletionsPerMinuteMax: 10_000,
  neverUsedMsMax: 0,
};
