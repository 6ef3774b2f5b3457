/**
 * Encodes and decodes the connect request and the connect response, which start a session and are
 * sent without a header. The final readOnly byte is optional, and is represented as null when
 * absent. Clients older than 3.4 and several libraries omit the byte. A server's response includes
 * the byte only if the request included it. See client-protocol.md 2.
 */

import { type Codec, data, int, record, type ValueOf, zxid } from './record.ts';

const readOnly: Codec<boolean | null> = {
  bytesMin: 0,
  read: (r) => (r.remaining() > 0 ? r.bool() : null),
  write: (w, value) => {
    if (value !== null) w.bool(value);
  },
};

const session = {
  /** A request with 0, 0 asks for a new session. */
  sessionHi: int,
  sessionLo: int,
  password: data,
  readOnly,
};

const connectRequest = record({
  protocolVersion: int,
  lastZxidSeen: zxid,
  timeoutMs: int,
  ...session,
});
export type ConnectRequest = ValueOf<typeof connectRequest>;
export const { read: readConnectRequest, write: writeConnectRequest } = connectRequest;

/** A rejection has timeoutMs 0, session 0 and an all-zero password. */
const connectResponse = record({ protocolVersion: int, timeoutMs: int, ...session });
export type ConnectResponse = ValueOf<typeof connectResponse>;
export const { read: readConnectResponse, write: writeConnectResponse } = connectResponse;
