/**
 * Builds replies that need no access to the data tree, such as the replies to pings, authentication
 * requests and refused requests. Each reply is sent as soon as the earlier replies on its
 * connection have been sent.
 */

import { ErrorCode } from '@zabra/protocol';
import { partCountOf } from '../../ops/demand.ts';
import type { PeerCode } from '../../ops/base/peer-operations.ts';
import type { OpRequest } from '../../ops/base/request.ts';
import type { ServerContext } from '../context/server-context.ts';
import { type ClientConnection, PendingRequest } from './client-connection.ts';

type Server = Pick<ServerContext, 'nowMs' | 'state'>;

export const NO_BODY = new Uint8Array(0);
/** The zxid of auth and sasl replies, which have no transaction. */
export const ZXID_OF_AUTH = 0;

export class CannedReplies {
  readonly #server: Server;

  constructor(server: Server) {
    this.#server = server;
  }

  of(
    connection: ClientConnection,
    request: OpRequest,
    code: PendingRequest['err'],
  ): PendingRequest {
    const canned = new PendingRequest(connection, 'canned', request, NO_BODY, this.#server.nowMs());
    canned.err = code;
    return canned;
  }

  ofAuth(
    connection: ClientConnection,
    request: OpRequest,
    code: PeerCode,
    closes: boolean,
  ): PendingRequest {
    const canned = this.of(connection, request, code);
    canned.replyZxid = ZXID_OF_AUTH;
    canned.closes = closes;
    return canned;
  }

  /** Rejects a write for lack of memory or disk. It has no transaction, so retries use no disk. */
  refusal(connection: ClientConnection, request: OpRequest): PendingRequest {
    const canned = this.of(connection, request, ErrorCode.SYSTEMERROR);
    canned.partCount = partCountOf(this.#server.state.database, request);
    return canned;
  }
}
