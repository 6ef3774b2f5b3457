/**
 * Defines the small records that belong to no single operation: the request and reply headers, the
 * watcher event, the auth packet and the SASL token. See client-protocol.md 3.
 */

import { data, int, record, text, textOrNull, type ValueOf, zxid } from './record.ts';

const requestHeader = record({ xid: int, type: int });
export type RequestHeader = ValueOf<typeof requestHeader>;
export const { read: readRequestHeader, write: writeRequestHeader } = requestHeader;

const replyHeader = record({ xid: int, zxid, err: int });
export type ReplyHeader = ValueOf<typeof replyHeader>;
export const { read: readReplyHeader, write: writeReplyHeader } = replyHeader;

const watcherEvent = record({
  /** One of `EventType`. */
  type: int,
  /** One of `KeeperState`. */
  state: int,
  path: text,
});
export type WatcherEvent = ValueOf<typeof watcherEvent>;
export const { read: readWatcherEvent, write: writeWatcherEvent } = watcherEvent;

const authPacket = record({
  /** Servers ignore it; clients send 0. */
  type: int,
  scheme: textOrNull,
  auth: data,
});
export type AuthPacket = ValueOf<typeof authPacket>;
export const { read: readAuthPacket, write: writeAuthPacket } = authPacket;

/** Body of GetSASLRequest and of SetSASLResponse. */
const saslToken = record({ token: data });
export type SaslToken = ValueOf<typeof saslToken>;
export const { read: readSaslToken, write: writeSaslToken } = saslToken;
export const { read: readGetSASLRequest, write: writeGetSASLRequest } = saslToken;
export const { read: readSetSASLResponse, write: writeSetSASLResponse } = saslToken;
