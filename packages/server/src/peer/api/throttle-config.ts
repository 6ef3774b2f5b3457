/** Defines the settings for throttling connections and requests (client-protocol.md 17). */

export interface ConnectionThrottleConfig {
  /** The size of the token bucket; 0 disables throttling. */
  readonly tokensMax: number;
  /** The bucket gains `fillTokens` tokens every `fillMs`, which is at least 1. */
  readonly fillMs: number;
  readonly fillTokens: number;
  /** Minimum time between changes of the drop probability; -1 disables random drops. */
  readonly freezeMs: number;
  /** The steps by which the drop probability increases and decreases. */
  readonly dropIncrease: number;
  readonly dropDecrease: number;
  /** The drop probability decreases while at most this fraction of the bucket is missing. */
  readonly decreaseRatio: number;
  /** Each session costs its weight in tokens, and the bucket is scaled accordingly. */
  readonly isWeighted: boolean;
  readonly newWeight: number;
  /** The weight of a local session. */
  readonly localWeight: number;
  readonly renewWeight: number;
}

export interface ThrottleConfig {
  /** Requests above this size count as large; -1 disables the check. */
  readonly largeRequestBytes: number;
  /** Limit on the total size of large requests in progress. */
  readonly largeRequestBytesMax: number;
  /** Above this many requests in progress, further ones wait; 0 is no limit. */
  readonly requestsMax: number;
  /** A stale request that waits is dropped and its connection closed. */
  readonly dropsStale: boolean;
  readonly isStaleWhenClosed: boolean;
  /** A request that waited longer than its session's timeout counts as stale. */
  readonly isStaleWhenLate: boolean;
  /** A request that waited longer is refused with THROTTLEDOP; 0 disables this. */
  readonly waitMsMax: number;
  readonly connections: ConnectionThrottleConfig;
}

/** ZooKeeper's defaults: nothing is throttled. */
export const NO_THROTTLE: ThrottleConfig = {
  largeRequestBytes: -1,
  largeRequestBytesMax: 100 * 1024 * 1024,
  requestsMax: 0,
  dropsStale: true,
  isStaleWhenClosed: true,
  isStaleWhenLate: false,
  waitMsMax: 0,
  connections: {
    tokensMax: 0,
    fillMs: 1,
    fillTokens: 1,
    freezeMs: -1,
    dropIncrease: 0.02,
    dropDecrease: 0.002,
    decreaseRatio: 0,
    isWeighted: false,
    newWeight: 3,
    localWeight: 1,
    renewWeight: 2,
  },
};
