/**
 * Defines the bodies of client requests, which follow a RequestHeader. Requests that have the same
 * fields share one definition, which is exported under the name of each request. A null path,
 * buffer or ACL list is decoded as null. The code of each operation decides whether null is an
 * error. See client-protocol.md 3. The body of a multi is in `multi.ts`.
 */

import { aclsOrNull } from './fields.ts';
import { bool, data, int, long, record, textOrNull, texts, type ValueOf, zxid } from './record.ts';

/** For getEphemerals, the path is a prefix. */
const pathRequest = record({ path: textOrNull });
export type PathRequest = ValueOf<typeof pathRequest>;
export const { read: readPathRequest, write: writePathRequest } = pathRequest;

export type GetACLRequest = PathRequest;
export const { read: readGetACLRequest, write: writeGetACLRequest } = pathRequest;

export type SyncRequest = PathRequest;
export const { read: readSyncRequest, write: writeSyncRequest } = pathRequest;

export type GetAllChildrenNumberRequest = PathRequest;
export const { read: readGetAllChildrenNumberRequest, write: writeGetAllChildrenNumberRequest } =
  pathRequest;

export type GetEphemeralsRequest = PathRequest;
export const { read: readGetEphemeralsRequest, write: writeGetEphemeralsRequest } = pathRequest;

export type DeleteContainerRequest = PathRequest;
export const { read: readDeleteContainerRequest, write: writeDeleteContainerRequest } = pathRequest;

const pathWatchRequest = record({ path: textOrNull, watch: bool });
export type PathWatchRequest = ValueOf<typeof pathWatchRequest>;
export const { read: readPathWatchRequest, write: writePathWatchRequest } = pathWatchRequest;

export type ExistsRequest = PathWatchRequest;
export const { read: readExistsRequest, write: writeExistsRequest } = pathWatchRequest;

export type GetDataRequest = PathWatchRequest;
export const { read: readGetDataRequest, write: writeGetDataRequest } = pathWatchRequest;

export type GetChildrenRequest = PathWatchRequest;
export const { read: readGetChildrenRequest, write: writeGetChildrenRequest } = pathWatchRequest;

export type GetChildren2Request = PathWatchRequest;
export const { read: readGetChildren2Request, write: writeGetChildren2Request } = pathWatchRequest;

/** Version -1 matches any. */
const pathVersionRequest = record({ path: textOrNull, version: int });
export type PathVersionRequest = ValueOf<typeof pathVersionRequest>;
export const { read: readPathVersionRequest, write: writePathVersionRequest } = pathVersionRequest;

export type DeleteRequest = PathVersionRequest;
export const { read: readDeleteRequest, write: writeDeleteRequest } = pathVersionRequest;

export type CheckVersionRequest = PathVersionRequest;
export const { read: readCheckVersionRequest, write: writeCheckVersionRequest } =
  pathVersionRequest;

/** Type is one of `WatcherType`. */
const pathTypeRequest = record({ path: textOrNull, type: int });
export type PathTypeRequest = ValueOf<typeof pathTypeRequest>;
export const { read: readPathTypeRequest, write: writePathTypeRequest } = pathTypeRequest;

export type CheckWatchesRequest = PathTypeRequest;
export const { read: readCheckWatchesRequest, write: writeCheckWatchesRequest } = pathTypeRequest;

export type RemoveWatchesRequest = PathTypeRequest;
export const { read: readRemoveWatchesRequest, write: writeRemoveWatchesRequest } = pathTypeRequest;

const createFields = {
  path: textOrNull,
  data,
  acl: aclsOrNull,
  /** One of `CreateMode`; other values occur and are errors. */
  flags: int,
};
const createRequest = record(createFields);
export type CreateRequest = ValueOf<typeof createRequest>;
export const { read: readCreateRequest, write: writeCreateRequest } = createRequest;

const createTtlRequest = record({ ...createFields, ttlMs: long });
export type CreateTTLRequest = ValueOf<typeof createTtlRequest>;
export const { read: readCreateTTLRequest, write: writeCreateTTLRequest } = createTtlRequest;

const setDataRequest = record({ path: textOrNull, data, version: int });
export type SetDataRequest = ValueOf<typeof setDataRequest>;
export const { read: readSetDataRequest, write: writeSetDataRequest } = setDataRequest;

/** The expected version is that of the ACL, the aversion. */
const setAclRequest = record({ path: textOrNull, acl: aclsOrNull, version: int });
export type SetACLRequest = ValueOf<typeof setAclRequest>;
export const { read: readSetACLRequest, write: writeSetACLRequest } = setAclRequest;

/** Mode is one of `AddWatchMode`. */
const addWatchRequest = record({ path: textOrNull, mode: int });
export type AddWatchRequest = ValueOf<typeof addWatchRequest>;
export const { read: readAddWatchRequest, write: writeAddWatchRequest } = addWatchRequest;

const watchLists = {
  relativeZxid: zxid,
  dataWatches: texts,
  existWatches: texts,
  childWatches: texts,
};
const setWatches = record(watchLists);
export type SetWatches = ValueOf<typeof setWatches>;
export const { read: readSetWatches, write: writeSetWatches } = setWatches;

const setWatches2 = record({
  ...watchLists,
  persistentWatches: texts,
  persistentRecursiveWatches: texts,
});
export type SetWatches2 = ValueOf<typeof setWatches2>;
export const { read: readSetWatches2, write: writeSetWatches2 } = setWatches2;

const reconfigRequest = record({
  joiningServers: textOrNull,
  leavingServers: textOrNull,
  /** Any non-null value, even an empty one, requests a full replacement. */
  newMembers: textOrNull,
  /** Expected version of the current configuration, or -1. */
  curConfigId: long,
});
export type ReconfigRequest = ValueOf<typeof reconfigRequest>;
export const { read: readReconfigRequest, write: writeReconfigRequest } = reconfigRequest;
