/**
 * DigestMd5: implements the server side of one DIGEST-MD5 exchange (RFC 2831). ZooKeeper clients
 * use the realm and server name `zk-sasl-md5`, the service `zookeeper`, and the quality of
 * protection `auth` (client-protocol.md 13.6). Servers use the same exchange with each other, with
 * different names (quorum-protocol.md 16).
 *
 *   client  anything (usually empty)
 *   server  realm="zk-sasl-md5",nonce="...",charset=utf-8,algorithm=md5-sess
 *   client  charset=utf-8,username="...",realm="...",nonce="...",nc=00000001,cnonce="...",
 *           digest-uri="zookeeper/zk-sasl-md5",response=...,qop=auth
 *   server  rspauth=...
 *
 * An exchange allows one attempt. After it has succeeded or failed, any further token is rejected.
 *
 * SASL lets the sender ask to act as another user, by giving an authorization ID. As in Apache
 * ZooKeeper, this request is never granted. A client that makes it is still identified by its own
 * user name. An ensemble member that makes it fails authentication.
 */

import {
  base64,
  DigestResponse,
  type Directives,
  parseDirectives,
  utf8Encode,
} from '@zabra/protocol';
import type { SaslUsers } from './sasl-users.ts';

export type Passwords = Pick<SaslUsers, 'passwordOf'>;
import type { Hashes } from '../base/state-options.ts';

/** The names of the service. Both sides hash them, so they must agree. */
export interface DigestService {
  readonly realm: string;
  readonly digestUri: string;
  /** Whether the authorization id must equal the user. */
  readonly isAuthzidChecked: boolean;
}

export const CLIENT_SERVICE: DigestService = {
  realm: 'zk-sasl-md5',
  digestUri: 'zookeeper/zk-sasl-md5',
  isAuthzidChecked: false,
};
export const QUORUM_SERVICE: DigestService = {
  realm: 'zk-quorum-sasl-md5',
  digestUri: 'zookeeper-quorum/zk-quorum-sasl-md5',
  isAuthzidChecked: true,
};
const NONCE_BYTES = 30;
const NONCE_COUNT = '00000001';
const QOP = 'auth';

type Stage = 'opening' | 'challenged' | 'done' | 'failed';

export class DigestMd5 {
  readonly #users: Passwords;
  readonly #hashes: Hashes;
  readonly #service: DigestService;
  #stage: Stage = 'opening';
  #nonce = '';
  /** Empty unless the exchange has succeeded. */
  userName = '';

  constructor(users: Passwords, hashes: Hashes, service = CLIENT_SERVICE) {
    this.#users = users;
    this.#hashes = hashes;
    this.#service = service;
  }

  get isDone(): boolean {
    return this.#stage === 'done';
  }

  /** Returns the reply to a client's token, or null if the exchange has failed. */
  answer(token: Uint8Array): Uint8Array | null {
    if (this.#stage === 'opening') {
      this.#stage = 'challenged';
      return this.#challenge();
    }
    const answer = this.#stage === 'challenged' ? this.#evaluate(token) : null;
    this.#stage = answer === null ? 'failed' : 'done';
    return answer;
  }

  #challenge(): Uint8Array {
    this.#nonce = base64(this.#hashes.randomBytes(NONCE_BYTES));
    const nonce = `nonce="${this.#nonce}"`;
    return utf8Encode(`realm="${this.#service.realm}",${nonce},charset=utf-8,algorithm=md5-sess`);
  }

  #evaluate(token: Uint8Array): Uint8Array | null {
    const directives = parseDirectives(token);
    if (directives === null || !this.#isAcceptable(directives)) return null;
    const { values, isUtf8 } = directives;
    const userName = values.get('username') ?? '';
    const password = this.#users.passwordOf(userName);
    if (userName === '' || password === null) return null;
    const given = {
      userName,
      realm: this.#service.realm,
      nonce: this.#nonce,
      cnonce: values.get('cnonce') ?? '',
      nonceCount: values.get('nc') ?? NONCE_COUNT,
      qop: QOP,
      digestUri: values.get('digest-uri') ?? '',
      authzid: values.get('authzid') ?? null,
      isUtf8,
    };
    const response = new DigestResponse(given, password, this.#hashes.md5);
    if (!isSameText(response.ofClient, values.get('response') ?? '')) return null;
    this.userName = userName;
    return utf8Encode(`rspauth=${response.ofServer}`);
  }

  /** Checks the directives that do not depend on the user or the password. */
  #isAcceptable({ values }: Directives): boolean {
    const { realm, digestUri, isAuthzidChecked } = this.#service;
    const userName = values.get('username');
    return (
      values.get('realm') === realm &&
      values.get('nonce') === this.#nonce &&
      Number.parseInt(values.get('nc') ?? NONCE_COUNT, 16) === 1 &&
      (values.get('qop') ?? QOP) === QOP &&
      values.has('cnonce') &&
      values.get('digest-uri')?.toLowerCase() === digestUri &&
      (!isAuthzidChecked || (values.get('authzid') ?? userName) === userName)
    );
  }
}

/** Compares in constant time. */
function isSameText(a: string, b: string): boolean {
  let difference = a.length ^ b.length;
  for (let index = 0; index < a.length; index++) {
    difference |= a.charCodeAt(index) ^ b.charCodeAt(index % Math.max(1, b.length));
  }
  return difference === 0;
}
