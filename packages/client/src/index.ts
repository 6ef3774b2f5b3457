/**
 * This is the entry point of the client package. It exports `connect`, the client, its errors and
 * the recipes. The session state machine, which performs no I/O, has the separate entry point
 * `@zabra/client/session`.
 */

export {
  type Acl,
  type ClientInfo,
  CREATOR_ALL_ACL,
  OPEN_ACL_UNSAFE,
  Perms,
  READ_ACL_UNSAFE,
} from '@zabra/protocol';
export * from './client/client.ts';
export type * from './client/client-options.ts';
export { connect, open } from './client/connect.ts';
export {
  ConnectionLossError,
  type ErrorOutcome,
  isZooKeeperError,
  SessionExpiredError,
  ZooKeeperError,
  type ZooKeeperErrorCode,
} from './client/errors.ts';
export type { KeeperFace } from './client/keeper-face.ts';
export type * from './client/operations.ts';
export type { Stat, WatchEvent, WatchEventType } from './client/public-records.ts';
export { WatchStream } from './client/watch-stream.ts';
export {
  type Claim,
  claim,
  type EnqueueOptions,
  enqueue,
  withItem,
} from './recipes/acked-queue.ts';
export * from './recipes/barriers.ts';
export type { TreeChange } from './recipes/cache.ts';
export * from './recipes/counter.ts';
export * from './recipes/delete-recursive.ts';
export * from './recipes/double-barrier.ts';
export * from './recipes/election.ts';
export * from './recipes/groups.ts';
export { type Hold, HoldLostError } from './recipes/hold.ts';
export {
  acquireLock,
  type LockOptions,
  type LockWork,
  type PlaceOptions,
  tryLock,
  withLock,
  withReadLock,
  withWriteLock,
  type Znodes,
} from './recipes/lock.ts';
export type { Membership } from './recipes/membership.ts';
export { type AclOptions, type EnsurePathOptions, ensurePath } from './recipes/paths.ts';
export * from './recipes/queue.ts';
export * from './recipes/retry.ts';
export * from './recipes/semaphore.ts';
export * from './recipes/services.ts';
export * from './recipes/tree.ts';
export { getJson, getText, setJson, setText, updateJson, watchValue } from './recipes/values.ts';
export type { SessionState } from './session/session-ready.ts';
