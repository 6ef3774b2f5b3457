/**
 * Defines the bodies of successful replies, which follow a ReplyHeader. Operations that are not
 * listed here have no reply body (client-protocol.md 4).
 *
 * Zabra's servers never write null strings or vectors in a reply body, because several clients
 * cannot decode them. A null string or vector from another server implementation is decoded as
 * empty. Znode data, in contrast, can be null and is decoded as null.
 */

import { acls, stat } from './fields.ts';
import { type Codec, data, int, record, text, texts, type ValueOf, vector } from './record.ts';

const pathResponse = record({ path: text });
export type PathResponse = ValueOf<typeof pathResponse>;
export const { read: readPathResponse, write: writePathResponse } = pathResponse;

export type CreateResponse = PathResponse;
export const { read: readCreateResponse, write: writeCreateResponse } = pathResponse;

export type SyncResponse = PathResponse;
export const { read: readSyncResponse, write: writeSyncResponse } = pathResponse;

/** The reply to create2, createContainer and createTTL. */
const create2Response = record({ path: text, stat });
export type Create2Response = ValueOf<typeof create2Response>;
export const { read: readCreate2Response, write: writeCreate2Response } = create2Response;

const statResponse = record({ stat });
export type StatResponse = ValueOf<typeof statResponse>;
export const { read: readStatResponse, write: writeStatResponse } = statResponse;

export type ExistsResponse = StatResponse;
export const { read: readExistsResponse, write: writeExistsResponse } = statResponse;

export type SetDataResponse = StatResponse;
export const { read: readSetDataResponse, write: writeSetDataResponse } = statResponse;

export type SetACLResponse = StatResponse;
export const { read: readSetACLResponse, write: writeSetACLResponse } = statResponse;

const getDataResponse = record({ data, stat });
export type GetDataResponse = ValueOf<typeof getDataResponse>;
export const { read: readGetDataResponse, write: writeGetDataResponse } = getDataResponse;

export type ReconfigResponse = GetDataResponse;
export const { read: readReconfigResponse, write: writeReconfigResponse } = getDataResponse;

const getAclResponse = record({ acl: acls, stat });
export type GetACLResponse = ValueOf<typeof getAclResponse>;
export const { read: readGetACLResponse, write: writeGetACLResponse } = getAclResponse;

const getChildrenResponse = record({ children: texts });
export type GetChildrenResponse = ValueOf<typeof getChildrenResponse>;
export const { read: readGetChildrenResponse, write: writeGetChildrenResponse } =
  getChildrenResponse;

const getChildren2Response = record({ children: texts, stat });
export type GetChildren2Response = ValueOf<typeof getChildren2Response>;
export const { read: readGetChildren2Response, write: writeGetChildren2Response } =
  getChildren2Response;

const getAllChildrenNumberResponse = record({ totalNumber: int });
export type GetAllChildrenNumberResponse = ValueOf<typeof getAllChildrenNumberResponse>;
export const { read: readGetAllChildrenNumberResponse, write: writeGetAllChildrenNumberResponse } =
  getAllChildrenNumberResponse;

const getEphemeralsResponse = record({ ephemerals: texts });
export type GetEphemeralsResponse = ValueOf<typeof getEphemeralsResponse>;
export const { read: readGetEphemeralsResponse, write: writeGetEphemeralsResponse } =
  getEphemeralsResponse;

export interface ClientInfo {
  readonly authScheme: string;
  readonly user: string;
}

const clientInfo: Codec<ClientInfo> = record({ authScheme: text, user: text });
export const { read: readClientInfo, write: writeClientInfo } = clientInfo;

const whoAmIResponse = record({ clientInfo: vector(clientInfo) });
export type WhoAmIResponse = ValueOf<typeof whoAmIResponse>;
export const { read: readWhoAmIResponse, write: writeWhoAmIResponse } = whoAmIResponse;

/** Success of addWatch (err 0), and a failed operation inside a multi. */
const errorResponse = record({ err: int });
export type ErrorResponse = ValueOf<typeof errorResponse>;
export const { read: readErrorResponse, write: writeErrorResponse } = errorResponse;
